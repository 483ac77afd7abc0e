package dev.balsa.tools.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedCounter;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.programs.cluster.MemberFlags;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.tools.balsactl.BalsaCtlRun;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster that was upgraded from the previous release can go back to it, until the upgrade is
 * finished, and heals meanwhile. Runs real processes; {@code -Dbalsa.previous=DIRECTORY} names a
 * built checkout of that release.
 */
@Tag("extended")
class RollbackTest {

  private static final Path CURRENT = Path.of("..").toAbsolutePath().normalize();
  private static final String UNFINISHED = "the upgrade is unfinished";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final List<ServerProcess> members = new ArrayList<>();
  private final Map<String, String> written = new TreeMap<>();
  @AutoClose private LiveCluster cluster;
  private Path previous;

  /** Whether the current release has a newer cluster format, so that an upgrade needs finishing. */
  private boolean newFormat;

  private boolean embedded;
  private String lease;

  @BeforeEach
  void findPreviousRelease() throws IOException {
    String checkout = System.getProperty("balsa.previous", "");
    assumeFalse(checkout.isEmpty(), "set -Dbalsa.previous to a build of the previous release");
    previous = Path.of(checkout).toAbsolutePath();
    newFormat = latestFormatOf(previous) < ClusterFormat.LATEST;
  }

  private static int latestFormatOf(Path release) throws IOException {
    String name = ClusterFormat.class.getName().replace('.', '/');
    Path source = release.resolve("server/src/main/java/" + name + ".java");
    Matcher latest = Pattern.compile("int LATEST = (\\d+);").matcher(Files.readString(source));
    assertTrue(latest.find(), source::toString);
    return Integer.parseInt(latest.group(1));
  }

  @Test
  void anEncryptedStandaloneServerCanGoBack() throws Exception {
    describe(1, false, encryption());
    startAll(previous);
    grantLease();
    for (Consumer<ServerProcess> stop :
        List.<Consumer<ServerProcess>>of(ServerProcess::terminate, ServerProcess::kill)) {
      for (Path release : List.of(CURRENT, previous)) {
        work();
        stop.accept(members.get(0));
        startAll(release);
        assertNothingIsLost();
      }
    }
    members.get(0).terminate();
    startAll(CURRENT);
    awaitStateOfUpgrade();
    assertThePreviousReleaseRestoresABackup();
    ok(0, "cluster", "finish-upgrade");
    await(() -> !ok(0, "cluster", "status").contains(UNFINISHED), () -> "the notice to go");
  }

  @Test
  void aClusterWithFixedMembersCanGoBack() throws Exception {
    describe(3, false);
    goBackAndForth();
  }

  @Test
  void anEncryptedSelfManagingClusterCanGoBack() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    describe(3, true, encryption(), "--balsa-join-secret-file=" + secret);
    goBackAndForth();
  }

  @Test
  void anEmbeddedClusterCanGoBack() throws Exception {
    embedded = true;
    describe(3, true);
    goBackAndForth();
  }

  @Test
  void aClusterFoundedByBothReleasesCanGoBack() throws Exception {
    describe(3, true);
    launch(0, CURRENT);
    launch(1, CURRENT);
    launch(2, previous);
    awaitAll();
    grantLease();
    work();
    awaitStateOfUpgrade();
    members.get(2).terminate();
    start(2, CURRENT);
    work();
    members.forEach(ServerProcess::kill);
    startAll(previous);
    assertNothingIsLost();
  }

  @Test
  void aClusterUnderLoadUpgradesAndGoesBackWithoutAFailedWrite() throws Exception {
    describe(3, true);
    startAll(previous);
    AtomicBoolean ended = new AtomicBoolean();
    AtomicLong acknowledged = new AtomicLong();
    try (BalsaClient client =
            BalsaClient.builder()
                .endpoints(cluster.endpoint(0), cluster.endpoint(1), cluster.endpoint(2))
                .requestTimeout(Duration.ofMinutes(1))
                .build();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      SharedCounter counter = client.kv().counter("load");
      Future<?> load =
          threads.submit(
              () -> {
                while (!ended.get()) {
                  assertEquals(acknowledged.incrementAndGet(), counter.incrementAndGet().await());
                }
              });
      try {
        for (Path release : List.of(CURRENT, previous)) {
          for (int i = 0; i < members.size(); i++) {
            members.get(i).terminate();
            start(i, release);
            long wanted = acknowledged.get() + 100;
            await(() -> load.isDone() || acknowledged.get() > wanted, () -> "more writes");
          }
        }
      } finally {
        ended.set(true);
      }
      load.get();
      assertEquals(acknowledged.get(), counter.get().await());
    }
  }

  @Test
  void aRecoveredMemberCanGoBackAfterACrashAndAdmitsThePreviousRelease() throws Exception {
    describe(3, true);
    startAll(previous);
    grantLease();
    work();
    members.forEach(ServerProcess::kill);
    launch(0, CURRENT, "--force-new-cluster");
    members.get(0).awaitReady();
    cluster.wipe(1);
    start(1, previous);
    members.get(0).kill();
    start(0, previous);
    cluster.wipe(2);
    start(2, CURRENT);
    work();
    assertNothingIsLost();
    assertTrue(ok(1, "get", "any", "-w", "json").matches("(?s).*\"revision\":\\d{13,14},.*"));
  }

  private void goBackAndForth() throws Exception {
    startAll(previous);
    grantLease();
    work();

    catchUpBySnapshot(0, ServerProcess::terminate, CURRENT);
    if (newFormat) {
      Output refused = ctl(0, "cluster", "finish-upgrade");
      assertNotEquals(0, refused.exit());
      assertTrue(refused.err().contains("(m1) runs an older release"), refused.err());
    }
    members.get(1).kill();
    start(1, CURRENT);
    members.get(2).terminate();
    start(2, CURRENT);
    work();
    awaitStateOfUpgrade();
    assertEquals(newFormat, log(0).contains(UNFINISHED));
    assertThePreviousReleaseRestoresABackup();

    catchUpBySnapshot(2, ServerProcess::kill, previous);
    members.get(1).terminate();
    start(1, previous);
    work();
    members.get(0).kill();
    start(0, previous);
    work();
    assertNothingIsLost();

    members.forEach(ServerProcess::terminate);
    startAll(CURRENT);
    work();
    members.forEach(ServerProcess::kill);
    startAll(previous);
    work();
    assertNothingIsLost();

    finishAndTryToGoBack();
  }

  private void finishAndTryToGoBack() throws Exception {
    members.forEach(ServerProcess::kill);
    launch(0, CURRENT, "--balsa-finish-upgrade=" + embedded);
    launch(1, CURRENT);
    launch(2, CURRENT);
    awaitAll();
    if (!embedded) {
      ok(1, "cluster", "finish-upgrade");
    }
    for (int i = 0; i < members.size(); i++) {
      awaitLatestFormat(i);
    }
    members.get(2).terminate();
    if (newFormat) {
      assertThePreviousReleaseIsRefused();
    } else {
      start(2, previous);
      work();
    }
    assertNothingIsLost();
  }

  private void assertThePreviousReleaseIsRefused() throws Exception {
    launch(2, previous);
    // It checks its data before it contacts the others.
    await(() -> !members.get(2).isAlive() && log(2).contains("is too new"), () -> log(2));
    start(2, CURRENT);
  }

  /** Without a new format, an upgrade has nothing to finish. */
  private void awaitStateOfUpgrade() {
    if (newFormat) {
      awaitStatus(UNFINISHED);
    } else {
      awaitLatestFormat(0);
      assertFalse(ok(0, "cluster", "status").contains(UNFINISHED));
    }
  }

  private void awaitLatestFormat(int member) {
    String latest = "\"format\":" + ClusterFormat.LATEST;
    await(() -> ok(member, "cluster", "status", "-w", "json").contains(latest), () -> log(member));
  }

  private String encryption() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "A".repeat(42) + "E=\n");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    return "--balsa-encryption-key-file=" + key;
  }

  /** The logs are short, so that a member that was down needs a snapshot. */
  private void describe(int size, boolean selfManaging, String... more) throws IOException {
    cluster = LiveCluster.direct(CURRENT, directory, size);
    String peers =
        IntStream.range(0, Math.min(size, 3))
            .mapToObj(cluster::peerUrl)
            .collect(Collectors.joining(","));
    for (int i = 0; i < size; i++) {
      MemberFlags flags =
          cluster
              .flags(i)
              .plus(List.of(more))
              .plus(List.of("--snapshot-count=10", "--snapshot-catchup-entries=2"))
              .plus(List.of("--balsa-backup-dir=" + backups(i), "--balsa-backup-lag=1s"))
              .plus(List.of("--balsa-backup-unencrypted=true"));
      if (selfManaging) {
        flags = flags.without("--initial-cluster").with("--balsa-join", peers);
      }
      cluster.reconfigure(i, CURRENT, flags);
      members.add(cluster.process(i));
    }
  }

  private Path backups(int member) {
    return directory.resolve("backups-m" + member);
  }

  private Path program(Path release) throws IOException {
    if (!embedded) {
      return release.resolve("server/bin/balsa");
    }
    Path script = Files.createTempFile(directory, "application", ".sh");
    Files.writeString(
        script,
        "#!/bin/sh\nexec '%s' -XX:TieredStopAtLevel=1 -cp '%s/*:%s' %s \"$@\"\n"
            .formatted(
                ChildJvm.JAVA,
                release.resolve("server/target/launch/lib"),
                CURRENT.resolve("tools/target/test-classes"),
                EmbeddedProgram.class.getName()));
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  private void launch(int member, Path release, String... flags) throws IOException {
    members.get(member).becomes(program(release));
    members.get(member).launch(flags);
  }

  private void start(int member, Path release) throws Exception {
    launch(member, release);
    members.get(member).awaitReady();
  }

  private void startAll(Path release) throws Exception {
    for (int i = 0; i < members.size(); i++) {
      launch(i, release);
    }
    awaitAll();
  }

  private void awaitAll() throws Exception {
    for (ServerProcess member : members) {
      member.awaitReady();
    }
  }

  /**
   * Both other members run the other release, so the snapshot comes from that. A leader keeps its
   * log for a member that has only just left, so the member may have to miss more writes.
   */
  private void catchUpBySnapshot(int member, Consumer<ServerProcess> stop, Path release)
      throws Exception {
    int before = log(member).length();
    for (int writes = 60; log(member).indexOf("installed snapshot", before) < 0; writes *= 2) {
      assertTrue(writes < 1000, () -> "no snapshot; logs in " + directory);
      stop.accept(members.get(member));
      for (int i = 0; i < writes; i++) {
        put((member + 1) % members.size());
      }
      start(member, release);
      work();
      assertNothingIsLost();
    }
  }

  private void grantLease() {
    lease = ok(0, "lease", "grant", "600").split(" ", -1)[1];
    ok(0, "put", "leased", "yes", "--lease", lease);
    written.put("leased", "yes");
  }

  /** Writes and renews the lease through every member, so also through one of another release. */
  private void work() {
    for (int i = 0; i < members.size(); i++) {
      put(i);
      assertTrue(ok(i, "lease", "keep-alive", "--once", lease).contains("TTL(600)"));
    }
  }

  private void put(int member) {
    String key = "key-%04d".formatted(written.size());
    ok(member, "put", key, "through m" + member);
    written.put(key, "through m" + member);
  }

  private String expectedKeys() {
    return written.entrySet().stream()
        .map(each -> each.getKey() + "\n" + each.getValue() + "\n")
        .collect(Collectors.joining());
  }

  private void assertNothingIsLost() {
    List<String> hashes = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      assertEquals(expectedKeys(), ok(i, "get", "--prefix", ""), "m" + i);
      assertTrue(ok(i, "lease", "timetolive", lease, "--keys").contains("[leased]"));
      hashes.add(ok(i, "endpoint", "hashkv").split(", ", -1)[1].strip());
    }
    assertEquals(1, hashes.stream().distinct().count(), hashes.toString());
  }

  /** Of a snapshot, and of the backup directory to which both releases have written. */
  private void assertThePreviousReleaseRestoresABackup() throws Exception {
    Path snapshot = directory.resolve("snapshot.db");
    ok(0, "snapshot", "save", snapshot.toString());
    assertEquals(expectedKeys(), restoredKeys(snapshot.toString()));
    File backups = backups(0).toFile();
    await(() -> backups.list((any, name) -> name.endsWith(".db")).length > 0, () -> log(0));
    Eventually.equal(
        expectedKeys(), () -> restoredKeys("--backup-dir=" + backups(0))); // the archive lags
  }

  private String restoredKeys(String source) throws Exception {
    Path data = Files.createTempDirectory(directory, "restored").resolve("data");
    String tool = previous.resolve("tools/bin/balsautl").toString();
    Process restore =
        new ProcessBuilder(tool, "snapshot", "restore", source, "--data-dir=" + data)
            .redirectErrorStream(true)
            .start();
    String said = new String(restore.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, restore.waitFor(), said);
    try (ServerProcess server = new ServerProcess(previous.resolve("server/bin/balsa"), data)) {
      server.start();
      return ctl(server, "get", "--prefix", "").out();
    }
  }

  private String awaitStatus(String words) {
    String[] status = {""};
    await(
        () -> {
          status[0] = ok(0, "cluster", "status");
          return status[0].contains(words);
        },
        () -> words + " in\n" + status[0]);
    return status[0];
  }

  /** Repeats a command until it succeeds, because there may be an election. */
  private String ok(int member, String... command) {
    Output[] last = new Output[1];
    await(
        () -> {
          last[0] = ctl(member, command);
          return last[0].exit() == 0;
        },
        () -> String.join(" ", command) + " at m" + member + ": " + last[0].err());
    return last[0].out();
  }

  private Output ctl(int member, String... command) {
    return ctl(members.get(member), command);
  }

  private static Output ctl(ServerProcess server, String... command) {
    List<String> words = new ArrayList<>(List.of("--endpoints=127.0.0.1:" + server.clientPort()));
    words.addAll(List.of(command));
    return BalsaCtlRun.run(new byte[0], words.toArray(String[]::new));
  }

  private void await(BooleanSupplier condition, Supplier<String> what) {
    try {
      Eventually.until("the cluster", condition::getAsBoolean);
    } catch (AssertionError e) {
      throw new AssertionError("logs in " + directory + "; " + what.get(), e);
    }
  }

  private String log(int member) {
    try {
      return cluster.logOf(member);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
