package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Ports;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.tools.balsactl.BalsaCtlRun;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data and backups of every released version open completely. Each archive in {@code releases} was
 * made by a release, which also recorded its own answers about the data: {@code make.sh} there.
 */
class ReleasedDataTest extends OwnDirectory {
  private static final Path RELEASES = Path.of("src/test/resources/releases");
  private static final Pattern COMMAND = Pattern.compile("^\\$ ", Pattern.MULTILINE);

  /** The first format of snapshots, that of archived logs, and the latest release. */
  private static final Pattern BACKUPS_IN_THE_GATE = Pattern.compile("238e671|468d72b|55b16dd78");

  /** The first release of each format, and the latest one. */
  private static final Pattern DATA_IN_THE_GATE =
      Pattern.compile(
          "238e671|468d72b|797d0fc0-|(182f6760|e90f83c6|b1e29114)-self|c6b4bd7a3-restored|55b16dd78");

  /** Addresses, what a restart changes, and a field that etcdctl 3.4 does not print. */
  private static final Pattern CHANGING =
      Pattern.compile(
          "127\\.0\\.0\\.1:\\d+|\"raft_term\":\\d+|remaining\\(\\d+s\\)|,\"hash_revision\":\\d+");

  /** What a restored cluster has of its own. */
  private static final Pattern IDENTITY = Pattern.compile("\"(cluster|member)_id\":\\d+");

  /** As in etcd, the hash covers the record of a recovery's jump, but not after a restore. */
  private boolean hashesJump;

  /** Each archive with each of its parts, except for whole clusters. */
  static List<Arguments> everything() throws IOException {
    List<Arguments> all = new ArrayList<>();
    try (DirectoryStream<Path> releases = Files.newDirectoryStream(RELEASES, "*.zip")) {
      for (Path release : releases) {
        try (FileSystem archive = FileSystems.newFileSystem(release);
            DirectoryStream<Path> parts = Files.newDirectoryStream(archive.getPath("/"))) {
          for (Path part : parts) {
            boolean wanted =
                isChosen(release, part.endsWith("data") ? DATA_IN_THE_GATE : BACKUPS_IN_THE_GATE);
            if (wanted && !part.toString().endsWith(".txt") && !part.endsWith("cluster")) {
              all.add(Arguments.of(release, part.getFileName().toString()));
            }
          }
        }
      }
    }
    return all;
  }

  static List<Path> clusters() throws IOException {
    try (Stream<Path> releases = Files.list(RELEASES)) {
      return releases
          .filter(release -> release.toString().endsWith("-self-managing.zip"))
          .filter(release -> isChosen(release, DATA_IN_THE_GATE))
          .toList();
    }
  }

  private static boolean isChosen(Path release, Pattern inTheGate) {
    return Boolean.getBoolean("test.all.variants")
        || inTheGate.matcher(release.getFileName().toString()).lookingAt();
  }

  @ParameterizedTest
  @MethodSource("everything")
  void dataOfEveryReleaseOpensCompletely(Path release, String part) throws IOException {
    unpack(release, part);
    hashesJump = release.toString().endsWith("-restored.zip");
    Path written = directory.resolve(part);
    Path restored = directory.resolve("restored");
    switch (part) {
      case "data" -> assertSameAnswers(written, false);
      case "snapshot.db" -> {
        UtlRun.ok("snapshot restore --bump-revision=0", written, "--data-dir", restored);
        assertSameAnswers(restored, true);
        assertMemberRestoresTheSame(release, written, restored);
      }
      default -> {
        List<Object> command =
            new ArrayList<>(List.of("snapshot restore --bump-revision=0 --backup-dir", written));
        command.addAll(List.of("--data-dir", restored));
        if (Files.exists(directory.resolve("identity.txt"))) {
          command.addAll(List.of("--identity", directory.resolve("identity.txt"), "--unencrypted"));
        }
        UtlRun.ok(command.toArray());
        assertSameAnswers(restored, true);
        assertMemberRestoresTheSame(release, written, restored);
      }
    }
  }

  /** A member always raises the revision, so the recorded answers about history do not apply. */
  private void assertMemberRestoresTheSame(Path release, Path backup, Path restoredByTool)
      throws IOException {
    if (!isChosen(release, Pattern.compile("55b16dd78-encrypted"))) {
      return;
    }
    SingleServer member =
        SingleServer.onFreePort(directory.resolve("started"))
            .set(BackupSettings.RESTORE_FROM, backup.toString());
    if (Files.exists(directory.resolve("identity.txt"))) {
      member
          .set(BackupSettings.IDENTITY, directory.resolve("identity.txt").toString())
          .set(BackupSettings.RESTORE_UNENCRYPTED, true);
    }
    String expected = keysOf(SingleServer.onFreePort(restoredByTool));
    assertTrue(expected.lines().count() > 10, expected);
    assertEquals(expected, keysOf(member));
  }

  private static String keysOf(SingleServer server) throws IOException {
    try (BalsaServer balsa = server.listenForPeers(Ports.url(Ports.free())).start()) {
      return send("127.0.0.1:" + balsa.clientPort(), "get --from-key !");
    }
  }

  @ParameterizedTest
  @MethodSource("clusters")
  void theDirectoriesOfASelfManagingClusterOpenCompletely(Path release) throws IOException {
    unpack(release, "cluster");
    assertSameAnswersOfCluster(directory.resolve("cluster"));
  }

  /** Unpacks one part of an archive, with the answers and keys. */
  private void unpack(Path release, String part) throws IOException {
    try (FileSystem archive = FileSystems.newFileSystem(release);
        Stream<Path> entries = Files.walk(archive.getPath("/"))) {
      for (Path entry : entries.toList()) {
        String name = entry.toString().substring(1);
        if (name.endsWith(".txt") || name.equals(part) || name.startsWith(part + "/")) {
          Files.copy(entry, directory.resolve(name));
        }
      }
    }
  }

  private void assertSameAnswers(Path data, boolean restored) throws IOException {
    SingleServer config = SingleServer.onFreePort(data).listenForPeers(Ports.url(Ports.free()));
    Path key = directory.resolve("data-key.txt");
    if (!restored && Files.exists(key)) {
      config.set(EncryptionSettings.KEY_FILE, key.toString());
    }
    try (BalsaServer balsa = config.start()) {
      assertSameAnswers("127.0.0.1:" + balsa.clientPort(), restored, restored);
    }
  }

  /** The members start at other ports, and have to find each other. */
  private void assertSameAnswersOfCluster(Path cluster) throws IOException {
    int[] ports = Ports.free(4);
    String[] join =
        Arrays.stream(ports).mapToObj(port -> "127.0.0.1:" + port).toArray(String[]::new);
    List<EmbeddedBalsa> members = new ArrayList<>();
    try {
      for (int i = 0; i < ports.length; i++) {
        members.add(
            EmbeddedBalsa.builder()
                .name("m" + i)
                .zone("zone-" + i % 3)
                .directory(cluster.resolve("m" + i))
                .join(join)
                .flag("listen-peer-urls", Ports.url(ports[i]))
                .clientPort(Ports.free())
                .startAsync());
      }
      members.forEach(member -> member.ready().join());
      String endpoint = URI.create(members.get(0).endpoints().get(0)).getAuthority();
      assertSameAnswers(endpoint, false, true);
      String status = send(endpoint, "cluster status");
      assertTrue(status.contains("3 configured") && status.contains("Automation:  on"), status);
    } finally {
      members.parallelStream().forEach(EmbeddedBalsa::close);
    }
  }

  private void assertSameAnswers(String endpoint, boolean restored, boolean otherMembers)
      throws IOException {
    List<Executable> comparisons = new ArrayList<>();
    String recorded = Files.readString(directory.resolve("answers.txt"));
    for (String response : COMMAND.splitAsStream(recorded).toList()) {
      String command = response.lines().findFirst().orElse("");
      if (command.isEmpty()
          || (otherMembers && command.startsWith("member "))
          || (restored && hashesJump && command.startsWith("endpoint hashkv"))) {
        continue;
      }
      String actual = command + "\n" + send(endpoint, command);
      comparisons.add(
          () -> assertEquals(comparable(response, restored), comparable(actual, restored)));
    }
    assertAll(comparisons);
  }

  private static String send(String endpoint, String command) {
    List<String> words = new ArrayList<>(List.of("--endpoints", endpoint, "--user", "root:root"));
    words.addAll(List.of(command.split(" ")));
    Output output = BalsaCtlRun.run(new byte[0], words.toArray(String[]::new));
    return output.out() + output.err();
  }

  /** In any order: that of leases is not a promise. */
  private static List<String> comparable(String response, boolean restored) {
    String same = CHANGING.matcher(response).replaceAll("");
    String text = restored ? IDENTITY.matcher(same).replaceAll("") : same;
    return text.lines().sorted().toList();
  }
}
