package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MemberInfo;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.storage.directory.StartProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Causes each problem of a start on real files, and does what its message says. */
@Timeout(90)
class StartRemediesTest extends OwnDirectory {

  private final Path data = directory.resolve("data");
  private final Path log = directory.resolve("log");
  private final Path aside = directory.resolve("aside");
  private final Path backup = directory.resolve("backup.db");
  private final int[] ports = Ports.free(4);

  /** The flags of each start; a later one replaces an earlier one. */
  private final List<String> flags = new ArrayList<>(List.of("--name=a", "--data-dir=" + data));

  private BalsaServer start(int slot, List<String> more) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--listen-client-urls=" + Ports.url(ports[2 + slot]),
                "--advertise-client-urls=" + Ports.url(ports[2 + slot]),
                "--listen-peer-urls=" + Ports.url(ports[slot]),
                "--initial-advertise-peer-urls=" + Ports.url(ports[slot]),
                "--strict-reconfig-check=false",
                "--unsafe-no-fsync"));
    all.addAll(more);
    return BalsaServer.start(CommandLine.parse(all, Map.of()).config());
  }

  private BalsaServer start(String... more) throws IOException {
    return start(0, Stream.concat(flags.stream(), Stream.of(more)).toList());
  }

  private static BalsaClient clientOf(BalsaServer server) {
    return BalsaClient.builder().endpoints(server.endpoint()).build();
  }

  /** Runs the member, writes a key, and saves a backup. */
  private void write(String value, int times) throws IOException {
    try (BalsaServer server = start();
        BalsaClient client = clientOf(server)) {
      for (int i = 0; i < times; i++) {
        client.kv().put("key", value).await();
      }
      if (!Files.exists(backup)) {
        try (var out = Files.newOutputStream(backup)) {
          client.maintenance().snapshot(out).await();
        }
      }
    }
  }

  private void writeBeyondASnapshotMark() throws IOException {
    flags.addAll(List.of("--snapshot-count=5", "--snapshot-catchup-entries=1"));
    write("kept", 30);
  }

  private void assertServes(String... more) throws IOException {
    try (BalsaServer server = start(more);
        BalsaClient client = clientOf(server)) {
      assertEquals("kept", client.kv().get("key").await().orElseThrow().value().toString());
    }
  }

  private void assertRefused(String remedy, String... more) {
    String message = assertThrows(Exception.class, () -> start(more).close()).getMessage();
    assertTrue(message.contains(remedy), message);
  }

  private void assertCheckFails(String remedy, Object... more) {
    UtlRun check = UtlRun.of(Stream.concat(Stream.of("check", data), Stream.of(more)).toArray());
    assertTrue(check.exit() != 0 && (check.out() + check.err()).contains(remedy), check.toString());
  }

  private void restore(Object... more) {
    String url = Ports.url(ports[0]);
    Stream<Object> command =
        Stream.of(
            "snapshot restore",
            backup,
            "--data-dir",
            data,
            "--name=a",
            "--initial-cluster=a=" + url,
            "--initial-advertise-peer-urls=" + url);
    UtlRun.ok(Stream.concat(command, Stream.of(more)).toArray());
  }

  @ParameterizedTest
  @EnumSource(names = {"FOREIGN_LOG", "RECORDED_DAMAGE", "DUPLICATE"})
  void startAndCheckRefuseDataThatWouldOtherwiseRun(StartProblem problem) throws Exception {
    everyProblemHasARemedyThatWorks(problem);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  @Needs(Program.ETCD)
  void everyProblemHasARemedyThatWorks(StartProblem problem) throws Exception {
    String join = "--balsa-join=127.0.0.1:" + ports[0];
    switch (problem) {
      case IS_A_FILE -> {
        write("kept", 1);
        assertRefused("correct --data-dir", "--data-dir=" + backup);
      }
      case UNFINISHED -> {
        write("kept", 1);
        Files.move(data.resolve("member"), data.resolve("member.unfinished"));
        assertRefused("run that command again");
        restore();
      }
      case TOO_NEW -> {
        write("kept", 1);
        Path marker = Files.createFile(data.resolve("member/wal/cluster-format-999"));
        assertRefused("run a newer release");
        assertCheckFails("run a newer release");
        Files.delete(marker); // to a newer release, the number is one that it knows
      }
      case RECORDED_DAMAGE -> deleteMarker("member/damaged");
      case DUPLICATE -> deleteMarker("member/wal/duplicate-1");
      case ETCD_WITHOUT_LOG -> {
        try (ServerProcess etcd = ServerProcess.etcd(data);
            BalsaClient client =
                BalsaClient.builder().endpoints(Ports.url(etcd.clientPort())).build()) {
          etcd.awaitClusterVersion();
          client.kv().put("key", "kept").await();
          etcd.terminate();
        }
        Files.move(data.resolve("member/wal"), log);
        assertRefused("specify its location with --wal-dir");
        flags.add("--wal-dir=" + log);
      }
      case CONTRADICTING_FLAGS, NOTHING_TO_FORCE -> {
        flags.addAll(List.of(join, "--balsa-voters=1"));
        assertRefused(
            "remove",
            problem == StartProblem.NOTHING_TO_FORCE
                ? "--force-new-cluster"
                : "--initial-cluster=a=" + Ports.url(ports[0]));
        write("kept", 1);
      }
      case LOG_NOT_FOUND -> unmount(log, "check --wal-dir and its mount");
      case STORE_NOT_FOUND -> unmount(data, "check --data-dir and its mount");
      case LOG_LOST -> {
        write("kept", 1);
        Files.move(data.resolve("member/wal"), log);
        assertRefused("set --wal-dir");
        flags.add("--wal-dir=" + log);
      }
      case FOREIGN_LOG -> {
        flags.add("--wal-dir=" + log);
        write("kept", 1);
        restoreWithoutAndWithTheLog();
      }
      case PART_LOST -> {
        writeBeyondASnapshotMark();
        Files.move(data.resolve("member/store"), aside);
        assertRefused("restore a backup");
        assertCheckFails("restore a backup");
        Scratch.delete(data);
        restore();
      }
      case REMOVED -> {
        addAgain();
        return;
      }
    }
    assertServes();
  }

  private void deleteMarker(String name) throws IOException {
    write("kept", 1);
    Path marker = Files.createFile(data.resolve(name));
    assertRefused("delete " + marker);
    assertCheckFails("delete " + marker);
    Files.delete(marker);
  }

  private void unmount(Path volume, String remedy) throws IOException {
    flags.add("--wal-dir=" + log);
    writeBeyondASnapshotMark();
    Files.move(volume, aside);
    assertRefused(remedy);
    assertRefused(remedy); // as a service manager repeats it
    Scratch.delete(volume);
    Files.move(aside, volume);
  }

  private void restoreWithoutAndWithTheLog() throws IOException {
    write("later", 1);
    Scratch.delete(data);
    restore();
    assertRefused("restore again with --wal-dir");
    assertCheckFails("restore again with --wal-dir", "--wal-dir", log);
    Scratch.delete(data);
    Scratch.delete(log);
    restore("--wal-dir", log);
  }

  @Test
  @Tag("extended")
  void theLogOfAnEarlierRestoreOfTheSameBackupIsForeignAlthoughItHasTheSameIds() throws Exception {
    write("kept", 1);
    Scratch.delete(data);
    restore("--wal-dir", log);
    flags.add("--wal-dir=" + log);
    restoreWithoutAndWithTheLog();
    assertServes();
  }

  @Test
  @Tag("extended")
  void aStoreThatHasRunIsRefusedWithTheLogOfAnotherCluster() throws Exception {
    write("kept", 1);
    start("--data-dir=" + aside, "--wal-dir=" + log, "--initial-cluster-token=other").close();
    assertRefused("belongs to another cluster", "--wal-dir=" + log);
    assertServes();
  }

  @Test
  @Tag("extended")
  void anEncryptedRestoreWithAMisplacedLogDoesNotCountAsEmpty() throws Exception {
    String key =
        "--balsa-encryption-key-file="
            + Files.writeString(directory.resolve("key"), "ab".repeat(32));
    write("kept", 1);
    Scratch.delete(data);
    restore(key);
    flags.addAll(List.of(key, "--balsa-join=127.0.0.1:" + ports[0], "--balsa-voters=1"));
    assertRefused("check --wal-dir", "--wal-dir=" + log);
    assertServes();
  }

  @SuppressWarnings("try") // the second member only has to run meanwhile
  private void addAgain() throws IOException {
    String url = Ports.url(ports[1]);
    List<String> second =
        List.of(
            "--name=b",
            "--data-dir=" + aside,
            "--initial-cluster-state=existing",
            "--initial-cluster=a=%s,b=%s".formatted(Ports.url(ports[0]), url));
    try (BalsaServer first = start();
        BalsaClient client = clientOf(first)) {
      MemberInfo added = client.cluster().addLearner(url).await();
      try (BalsaServer removed = start(1, second)) {
        client.cluster().remove(added.id()).await();
        removed.awaitTermination();
      }
      String message = assertThrows(IOException.class, () -> start(1, second).close()).getMessage();
      assertTrue(message.contains("permanently removed"), message);
      Scratch.delete(aside);
      added = client.cluster().addLearner(url).await();
      try (BalsaServer again = start(1, second)) {
        assertEquals(added.id(), again.memberApi().cluster().memberId());
      }
    }
  }
}
