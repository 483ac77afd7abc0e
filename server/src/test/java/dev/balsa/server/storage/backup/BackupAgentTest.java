package dev.balsa.server.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.metrics.BackupMetrics;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.BackupClaim;
import dev.balsa.server.storage.archive.BackupCoordination;
import dev.balsa.server.storage.archive.BackupMount;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.DirectoryStore;
import dev.balsa.server.storage.archive.Recipients;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.SimulatedCrash;
import dev.balsa.wal.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Scheduled backups on a disk with failures. */
class BackupAgentTest {

  private static final Path DIRECTORY = Path.of("/backups");
  private static final long INTERVAL_NANOS = 3_600_000_000_000L;
  private static final long MEMBER = 0xabcdL;
  private static final long FOUNDING = 0xf1;
  private static final long TWIN = 0xf2;
  private static final int SHA_BYTES = 32;

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final ManualEnvironment environment = new ManualEnvironment(guarded(disk), 1);
  private final BackupMetrics metrics = new Metrics().backup;
  private final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
  private int entries;

  private BackupMount mount = BackupMount.NONE;
  private CompletableFuture<?> caughtUp = CompletableFuture.completedFuture(null);

  /** Whether removing complete backups fails. */
  private boolean undeletable;

  /**
   * Whether the file system cannot sync directories, as with shared folders of virtual machines.
   */
  private boolean unsyncable;

  /** The duration of a write. */
  private long writeNanos;

  /** A disk that can be slow, and can refuse to remove backups. */
  private Disk guarded(Disk real) {
    return StandIn.of(
        Disk.class,
        real,
        (method, arguments) -> {
          if (unsyncable && method.equals("syncDirectory")) {
            throw new IOException("Invalid argument");
          }
          if (undeletable && method.equals("delete") && arguments[0].toString().endsWith(".db")) {
            throw new IOException("operation not permitted");
          }
          return method.equals("open")
              ? slow(real.open((Path) arguments[0], (Disk.Access) arguments[1]))
              : null;
        });
  }

  private DiskFile slow(DiskFile file) {
    return StandIn.of(
        DiskFile.class,
        file,
        (method, arguments) -> {
          if (method.equals("write")) {
            environment.advance(writeNanos);
          }
          return null;
        });
  }

  @AfterEach
  void close() {
    store.close();
  }

  private BackupAgent agent(long retention) {
    put();
    return new BackupAgent(
        new BackupConfig(
            DIRECTORY, INTERVAL_NANOS, retention, "3.7.0", Recipients.NONE, () -> mount.check()),
        environment,
        metrics,
        MEMBER,
        () -> caughtUp,
        store::snapshot,
        () -> store.view().revision(),
        new BackupCoordination(() -> FOUNDING));
  }

  private void put() {
    store.beginBatch();
    store.apply(Op.Put.of(("key" + entries).getBytes(UTF_8), new byte[2_000]));
    store.commitBatch(++entries, 1);
  }

  /** Calls the agent until it has nothing to do. */
  private void run(BackupAgent agent) {
    while (agent.doWork(environment.clock().nanoTime()) > 0) {
      // the next step
    }
  }

  private List<String> backups() throws IOException {
    return disk.list(DIRECTORY).stream()
        .filter(name -> name.startsWith("balsa-abcd-") && BackupClaim.parse(name).isEmpty())
        .toList();
  }

  private byte[] content(String name) throws IOException {
    try (DiskFile file = disk.open(DIRECTORY.resolve(name), Disk.Access.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.sizeBytes());
      file.read(bytes, 0);
      return bytes.array();
    }
  }

  private static void assertWhole(byte[] bytes) throws NoSuchAlgorithmException {
    byte[] state = Arrays.copyOf(bytes, bytes.length - SHA_BYTES);
    byte[] sum = Arrays.copyOfRange(bytes, state.length, bytes.length);
    assertEquals(0, state.length % 512);
    assertTrue(Arrays.equals(MessageDigest.getInstance("SHA-256").digest(state), sum));
  }

  private void strange(String name) throws IOException {
    disk.createDirectories(DIRECTORY);
    disk.open(DIRECTORY.resolve(name), Disk.Access.CREATE).close();
  }

  private void claimed(String name, long founding) throws IOException {
    strange(name);
    strange(new BackupClaim(BackupName.parse(name).orElseThrow(), founding).text());
  }

  private int backupsOfAll() throws IOException {
    return ArchiveDirectory.backupsIn(disk.list(DIRECTORY)).size();
  }

  @Test
  void keepsTheNewestBackupsAndUnrelatedFiles() throws Exception {
    List<String> strangers =
        List.of(
            "balsa-abcd-20200101T000000Z-r1.db.old",
            "balsa-beef-20200101T000000Z-r1.db",
            "balsa-beef-20200101T000000Z-r1.db.tmp",
            "notes.db");
    for (String stranger : strangers) {
      strange(stranger);
    }
    BackupAgent agent = agent(2);
    run(agent);
    for (int i = 0; i < 3; i++) {
      environment.advance(INTERVAL_NANOS - 1);
      run(agent);
      environment.advance(1);
      put();
      run(agent);
    }
    assertEquals(
        List.of("balsa-abcd-19700101T020001Z-r4.db", "balsa-abcd-19700101T030001Z-r5.db"),
        backups().stream().filter(name -> !strangers.contains(name)).toList());
    assertTrue(disk.list(DIRECTORY).containsAll(strangers));
    assertWhole(content("balsa-abcd-19700101T030001Z-r5.db"));
    assertEquals(2, BackupClaim.in(disk.list(DIRECTORY)).size());
    assertEquals(4, metrics.taken.get());
    assertEquals(10_801, metrics.newestTimestampSeconds.get());
  }

  private void removeMember(String id) {
    store.beginBatch();
    store.putAux(Space.MEMBERS_REMOVED, id.getBytes(UTF_8), "removed".getBytes(UTF_8));
    store.commitBatch(++entries, 1);
  }

  private void takeBackups(BackupAgent agent, int count) {
    for (int i = 0; i < count; i++) {
      environment.advance(INTERVAL_NANOS);
      put();
      run(agent);
    }
  }

  @Test
  void deletesBackupsOfARemovedMemberOnceThereIsAFullSetOfNewerOnes() throws Exception {
    String removed = "balsa-dead-19700101T000000Z-r1.db";
    List<String> kept =
        List.of(
            "balsa-beef-19700101T000000Z-r1.db", // of a member that was not removed
            "balsa-dead-19700101T000001Z-r99.db"); // has changes that this member's backups lack
    claimed(removed, FOUNDING);
    for (String each : kept) {
      claimed(each, FOUNDING);
    }
    String ofTwin = "balsa-f00d-19700101T000000Z-r1.db";
    claimed(ofTwin, TWIN);
    removeMember("dead");
    removeMember("f00d");
    BackupAgent agent = agent(3);
    takeBackups(agent, 2);
    assertTrue(disk.exists(DIRECTORY.resolve(removed)));
    takeBackups(agent, 1);
    assertFalse(disk.exists(DIRECTORY.resolve(removed)));
    assertTrue(disk.exists(DIRECTORY.resolve(ofTwin)));
    assertTrue(disk.list(DIRECTORY).containsAll(kept), disk.list(DIRECTORY).toString());
  }

  @Test
  void manyShortLivedMembersDoNotDisplaceTheHistory() throws Exception {
    for (int id = 1; id <= 5; id++) {
      claimed("balsa-%d-19700101T00000%dZ-r1.db".formatted(id, id), FOUNDING);
      removeMember(String.valueOf(id));
    }
    takeBackups(agent(3), 1);
    assertEquals(6, backupsOfAll());
  }

  @Test
  void aBackupIsOverdueUntilItIsCompleteAlsoWhileTheAgentIsBlocked() {
    BackupAgent agent = agent(7);
    run(agent);
    environment.advance(INTERVAL_NANOS);
    assertEquals(0, metrics.overdueSeconds.get());
    agent.doWork(environment.clock().nanoTime());
    environment.advance(INTERVAL_NANOS / 2);
    assertEquals(1_800, metrics.overdueSeconds.get());
    run(agent);
    assertEquals(0, metrics.overdueSeconds.get());

    environment.advance(2 * INTERVAL_NANOS);
    disk.capacityBytes(1);
    BackupAgent restarted = agent(7);
    run(restarted);
    assertEquals(5_400, metrics.overdueSeconds.get(), "a restart hides nothing");
    metrics.failing.set(0);
    restarted.onFailure(new IllegalStateException("planted"));
    assertEquals(1, metrics.failing.get());
  }

  @Test
  void aRetentionOfZeroKeepsTheBackupsOfRemovedMembers() throws Exception {
    claimed("balsa-dead-19700101T000000Z-r1.db", FOUNDING);
    removeMember("dead");
    takeBackups(agent(0), 2);
    assertEquals(3, backupsOfAll());
  }

  @Test
  void anOldBackupOfUnknownOriginIsKeptAndNamedOnce() throws Exception {
    String old = "balsa-abcd-19700101T000000Z-r1.db";
    strange(old);
    try (LogTap log = new LogTap(BackupAgent.class.getName())) {
      takeBackups(agent(1), 3);
      assertEquals(List.of(old, "balsa-abcd-19700101T030001Z-r5.db"), backups());
      assertEquals(1, log.lines.stream().filter(line -> line.contains(old)).count());
    }
  }

  @Test
  void theBackupsOfATwinAreKeptAndDelayNoneOfThisMember() throws Exception {
    List<String> ofTwin =
        List.of("balsa-abcd-19700101T000000Z-r1.db", "balsa-abcd-19700101T000001Z-r1.db");
    for (String each : ofTwin) {
      claimed(each, TWIN);
    }
    BackupAgent agent = agent(1);
    run(agent);
    assertEquals(1, metrics.taken.get());
    takeBackups(agent, 2);
    assertEquals(3, backups().size());
    assertTrue(backups().containsAll(ofTwin));
  }

  @Test
  void theBackupThatATwinIsWritingKeepsItsNameAndItsFile() throws Exception {
    String name = "balsa-abcd-19700101T000001Z-r2.db";
    new BackupClaim(BackupName.parse(name).orElseThrow(), TWIN)
        .write(new DirectoryStore(disk, DIRECTORY), MEMBER);
    strange(name + ".tmp");
    run(agent(1));
    assertEquals(List.of(name + ".tmp", "balsa-abcd-19700101T000002Z-r2.db"), backups());
  }

  @Test
  void aMemberWithoutAQuorumTakesNoBackupAndKeepsItsOldOnes() throws Exception {
    BackupAgent agent = agent(1);
    run(agent);
    List<String> before = backups();
    caughtUp = CompletableFuture.failedFuture(new IOException("no leader"));
    takeBackups(agent, 2);
    assertEquals(before, backups());
    assertEquals(1, metrics.failing.get());

    caughtUp = new CompletableFuture<>();
    takeBackups(agent, 1);
    assertEquals(before, backups());
    put();
    caughtUp.complete(null);
    environment.advance(1_000_000_000L);
    run(agent);
    assertEquals(List.of("balsa-abcd-19700101T030002Z-r6.db"), backups());
  }

  @Test
  void aBackupFromAClockThatWasAheadNeitherDelaysTheNextNorOutlivesIt() throws Exception {
    claimed("balsa-abcd-20990101T000000Z-r1.db", FOUNDING);
    BackupAgent agent = agent(2);
    run(agent);
    assertEquals(1, metrics.taken.get());
    environment.advance(INTERVAL_NANOS);
    put();
    run(agent);
    assertEquals(
        List.of("balsa-abcd-19700101T000001Z-r2.db", "balsa-abcd-19700101T010001Z-r3.db"),
        backups());
  }

  @Test
  void aBackupNeverReplacesAnotherOne() throws Exception {
    BackupAgent agent = agent(7);
    run(agent);
    strange("balsa-abcd-19700101T010001Z-r3.db");
    environment.advance(INTERVAL_NANOS);
    put();
    run(agent);
    assertEquals(0, content("balsa-abcd-19700101T010001Z-r3.db").length);
    assertWhole(content("balsa-abcd-19700101T010002Z-r3.db"));
  }

  @Test
  void reportsAFullDiskAndSucceedsOnRetry() throws Exception {
    BackupAgent agent = agent(7);
    disk.capacityBytes(4_096);
    run(agent);
    assertEquals(1, metrics.failed.get());
    assertEquals(List.of(), backups());
    disk.capacityBytes(1 << 20);
    environment.advance(60_000_000_000L);
    run(agent);
    assertEquals(1, metrics.taken.get());
    assertEquals(1, backups().size());
  }

  @Test
  void aFailedDeletionDoesNotTriggerExtraBackups() throws Exception {
    BackupAgent agent = agent(1);
    run(agent);
    undeletable = true;
    environment.advance(INTERVAL_NANOS);
    run(agent);
    assertEquals(2, metrics.taken.get());
    environment.advance(INTERVAL_NANOS - 1);
    run(agent);
    assertEquals(2, metrics.taken.get(), "the next one is due an interval later");
    assertEquals(0, metrics.failed.get());
    assertEquals(2, backups().size());
    assertEquals(1, metrics.failing.get());

    undeletable = false;
    environment.advance(1);
    run(agent);
    assertEquals(0, metrics.failing.get());
    assertEquals(3, metrics.taken.get());
    assertEquals(1, backups().size());
  }

  @Test
  void writesNothingWhileTheDriveIsUnmountedAndSucceedsOnceItIsMounted() throws Exception {
    mount =
        () -> {
          throw new IOException("no drive is mounted");
        };
    BackupAgent agent = agent(7);
    run(agent);
    assertFalse(disk.exists(DIRECTORY));
    assertEquals(1, metrics.failing.get());
    mount = BackupMount.NONE;
    environment.advance(60_000_000_000L);
    run(agent);
    assertEquals(0, metrics.failing.get());
    assertEquals(1, backups().size());
  }

  @Test
  void worksOnAFileSystemWithoutDirectoryFsync() throws Exception {
    unsyncable = true;
    BackupAgent agent = agent(1);
    run(agent);
    environment.advance(INTERVAL_NANOS);
    put();
    run(agent);
    assertEquals(2, metrics.taken.get());
    assertEquals(0, metrics.failed.get());
    assertEquals(List.of("balsa-abcd-19700101T010001Z-r3.db"), backups());
  }

  @Test
  void aBackupPausesAsLongAsItWorks() throws Exception {
    for (int i = 0; i < 1_000; i++) {
      put();
    }
    BackupAgent agent = agent(7);
    writeNanos = 5_000_000;
    int rests = 0;
    run(agent);
    while (metrics.taken.get() == 0) {
      environment.advance(writeNanos - 1);
      assertEquals(0, agent.doWork(environment.clock().nanoTime()), "it still rests");
      environment.advance(1);
      assertEquals(environment.clock().nanoTime(), agent.deadlineNanos());
      run(agent);
      rests++;
    }
    int writes = (content(backups().get(0)).length - SHA_BYTES - 1) / (256 << 10) + 1;
    assertEquals(
        writes + 1, rests, "one after each and the claim's, but none after the checksum's");
  }

  @Test
  void repeatedRestartsDoNotTriggerRepeatedBackups() throws Exception {
    run(agent(7));
    environment.advance(INTERVAL_NANOS / 2);
    BackupAgent restarted = agent(7);
    run(restarted);
    assertEquals(1, backups().size());
    environment.advance(INTERVAL_NANOS / 2);
    run(restarted);
    assertEquals(2, backups().size());
  }

  @Test
  void aCrashAtAnyPointLeavesOnlyCompleteBackups() throws Exception {
    boolean crashed = true;
    for (long moment = 1; crashed; moment++) {
      disk.crashAt(moment);
      try {
        run(agent(2));
      } catch (SimulatedCrash expected) {
        assertTrue(disk.crashed());
      }
      crashed = disk.crashed();
      if (crashed) {
        disk.restart();
      }
      if (disk.exists(DIRECTORY)) {
        for (String name : backups()) {
          if (name.endsWith(".db")) {
            assertWhole(content(name));
          }
        }
      }
      environment.advance(INTERVAL_NANOS);
    }
    assertTrue(backups().stream().noneMatch(name -> name.endsWith(".tmp")), backups().toString());
  }
}
