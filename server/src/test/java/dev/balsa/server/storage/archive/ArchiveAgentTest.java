package dev.balsa.server.storage.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.backup.BackupAgent;
import dev.balsa.server.storage.backup.BackupConfig;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import dev.balsa.wal.WalMetadata;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The archived log stays complete through failures of the members that write it. */
class ArchiveAgentTest {

  private static final Path BACKUPS = Path.of("/backups");
  private static final Path LOG = Path.of("/data/wal");
  private static final long SECOND = 1_000_000_000L;
  private static final long LAG_NANOS = 10 * SECOND;
  private static final long CLUSTER = 0xc1;

  /** The committed log; the entry with index i is at i - 1. */
  private final List<Entry> committed = new ArrayList<>();

  /** When each entry was applied. */
  private final List<Long> committedNanos = new ArrayList<>();

  /** The shared directory; it fails for all members while the test says so. */
  private final MemoryDisk shared = new MemoryDisk();

  private boolean unreachable;

  /** Whether the directory exists, but its drive is not mounted. */
  private boolean unmounted;

  /** Runs once, when a member has decided on a segment and is about to write it. */
  private Step beforeNextSegment;

  private interface Step {
    void run() throws IOException;
  }

  /** One member, with its own disk and clock, and its archive. */
  private final class Machine implements ArchiveSource {
    private final long id;
    private final SplittableRandom chance;
    private final ManualEnvironment environment;
    private final WalConfig config =
        WalConfig.DEFAULT.withSegmentBytes(20_000).withAllocateAheadBytes(0).withMaxSegments(3);
    private final Metrics metrics = new Metrics();
    private Wal wal;
    private long written;
    private boolean leader;
    private BackupCoordination coordination;
    private ArchiveAgent agent;
    private int backups;

    Machine(long id, long seed) throws IOException {
      this.id = id;
      this.chance = new SplittableRandom(seed);
      this.environment = new ManualEnvironment(routed(new MemoryDisk()), seed);
      Wal.create(environment.disk(), LOG, config, new WalMetadata(id, CLUSTER).encode()).close();
      start();
    }

    private void start() throws IOException {
      wal = Wal.open(environment.disk(), LOG, config).wal();
      coordination = new BackupCoordination();
      agent =
          new ArchiveAgent(
              new ArchiveConfig(BACKUPS, LOG, LAG_NANOS, Recipients.NONE, this::findDrive),
              environment,
              metrics.archive,
              this,
              coordination);
    }

    private void findDrive() throws IOException {
      if (unmounted) {
        throw new IOException("no drive is mounted");
      }
    }

    /** Restarts the member, after a clean shutdown or as after {@code kill -9}. */
    private void restart(boolean inOrder) throws IOException {
      if (inOrder) {
        agent.onClose();
      }
      wal.close();
      start();
    }

    /** Appends the committed entries, sometimes after an uncommitted entry that they replace. */
    private void follow() throws IOException {
      while (written < committed.size()) {
        int upTo = (int) Math.min(committed.size(), written + 1 + chance.nextInt(20));
        List<Entry> some = committed.subList((int) written, upTo);
        long before = written == 0 ? 1 : committed.get((int) written - 1).term();
        if (some.get(0).term() > before && chance.nextBoolean()) {
          Entry lost = new Entry(before, written + 1, EntryType.NORMAL, new byte[9]);
          wal.append(new HardState(lost.term(), 0, written), List.of(lost), true);
        }
        long term = some.get(some.size() - 1).term();
        wal.append(new HardState(term, 0, chance.nextBoolean() ? upTo : written), some, true);
        written = upTo;
      }
    }

    private void cutLog() throws IOException {
      wal.saveSnapshot(
          new SnapshotMetadata(
              written, committed.get((int) written - 1).term(), Members.ofVoters(1L, 2L)));
      Closeable deleted = wal.release(written);
      while (deleted != null) {
        deleted.close();
        deleted = wal.release(written);
      }
    }

    /** Acts as the agent that takes backups. */
    private void takeBackup() throws IOException {
      if (coordination.wantsBackup() && !unreachable) {
        long at = environment.clock().wallMillis();
        BackupName name =
            new BackupName(id, Instant.ofEpochMilli(at + 1_000L * ++backups), index(), false);
        shared.createDirectories(BACKUPS);
        shared.open(BACKUPS.resolve(name.text()), Disk.Access.CREATE).close();
        long term = committed.get((int) index() - 1).term();
        coordination.taken(
            coordination.id(), new ChunkHeader.Backup(name.text(), index(), term, ""));
      }
    }

    @Override
    public long memberId() {
      return id;
    }

    @Override
    public long minLeaseSeconds() {
      return 1;
    }

    @Override
    public long index() {
      return written;
    }

    @Override
    public boolean leadsOthers() {
      return leader;
    }

    @Override
    public int place() {
      return leader ? 1 : 0;
    }
  }

  /** The disk of a member: its own, except for the shared backup directory. */
  private Disk routed(Disk own) {
    return StandIn.forSeveral(
        Disk.class,
        arguments -> {
          boolean isShared = arguments != null && ((Path) arguments[0]).startsWith(BACKUPS);
          if (isShared && unreachable) {
            throw new IOException("stale file handle");
          }
          if (beforeNextSegment != null
              && isShared
              && arguments[0].toString().endsWith(BackupName.UNFINISHED)) {
            Step step = beforeNextSegment;
            beforeNextSegment = null;
            step.run();
          }
          return isShared ? shared : own;
        });
  }

  private void commit(SplittableRandom random, long term, long nowNanos) {
    for (int i = random.nextInt(12); i > 0; i--) {
      long index = committed.size() + 1L;
      byte[] data = ("entry " + index + " " + random.nextLong()).getBytes(UTF_8);
      committed.add(
          new Entry(term, index, EntryType.NORMAL, random.nextInt(20) == 0 ? new byte[0] : data));
      committedNanos.add(nowNanos);
    }
  }

  /**
   * Checks that all restore paths in the archive contain the committed entries; returns the last
   * index.
   */
  private long lastOfCheckedWays(String seed) throws IOException {
    ArchiveDirectory directory = new ArchiveDirectory(shared, BACKUPS);
    long last = 0;
    Archive archive = Archive.of(directory);
    int clusters = archive.clusters(Archive.MemberLookup.NONE, Instant.EPOCH).size();
    assertTrue(clusters <= 1, seed + ": one cluster is taken for " + clusters);
    for (Archive.RestorePath restorePath : archive.restorePaths()) {
      long index = restorePath.firstIndex();
      for (Archive.LogSegment segment : restorePath.segments()) {
        for (Chunk chunk : directory.read(segment.name())) {
          for (Entry entry : directory.entries(chunk)) {
            assertEquals(committed.get((int) entry.index() - 1), entry, seed);
            assertTrue(entry.index() <= index + 1, seed);
            index = Math.max(index, entry.index());
          }
        }
      }
      assertEquals(restorePath.lastIndex(), index, seed);
      last = Math.max(last, index);
    }
    return last;
  }

  @Test
  void theArchiveStaysWithinItsLagUnderMemberFailures() throws Exception {
    for (int seed = 1; seed <= 8; seed++) {
      live(seed);
    }
  }

  private void live(int seed) throws IOException {
    String name = "seed " + seed;
    committed.clear();
    committedNanos.clear();
    for (String file : shared.exists(BACKUPS) ? shared.list(BACKUPS) : List.<String>of()) {
      shared.delete(BACKUPS.resolve(file));
    }
    SplittableRandom random = new SplittableRandom(seed);
    commit(random, 1, SECOND);
    commit(random, 1, SECOND);
    committed.add(new Entry(1, committed.size() + 1L, EntryType.NORMAL, new byte[] {1, 2, 3}));
    committedNanos.add(SECOND);
    List<Machine> machines = List.of(new Machine(1, seed), new Machine(2, seed + 1_000L));
    long term = 1;
    long troubleUntil = 0;
    for (int step = 0; step < 3_000; step++) {
      long now = SECOND + step * SECOND / 10;
      if (random.nextInt(300) == 0) {
        term++;
        boolean first = random.nextBoolean();
        machines.get(0).leader = first;
        machines.get(1).leader = !first;
      }
      if (random.nextInt(4) == 0) {
        commit(random, term, now);
      }
      if (random.nextInt(900) == 0) {
        troubleUntil = now + random.nextLong(60 * SECOND);
      }
      unreachable = now < troubleUntil;
      for (Machine machine : machines) {
        machine.environment.advance(SECOND / 10);
        if (random.nextInt(400) == 0) {
          machine.restart(random.nextBoolean());
        }
        machine.follow();
        if (random.nextInt(500) == 0) {
          machine.cutLog();
        }
        machine.takeBackup();
        machine.agent.doWork(machine.environment.clock().nanoTime());
      }
      if (step % 500 == 499 && now - troubleUntil > 2 * LAG_NANOS) {
        long last = lastOfCheckedWays(name);
        if (last < committed.size()) {
          long age = now - committedNanos.get((int) last);
          assertTrue(age <= LAG_NANOS, name + ": missing since " + age / 1e9 + " s");
        }
      }
    }
    unreachable = false;
    for (Machine machine : machines) {
      machine.agent.onClose();
      machine.wal.close();
    }
  }

  private void commitOne() {
    long index = committed.size() + 1L;
    committed.add(new Entry(1, index, EntryType.NORMAL, ("entry " + index).getBytes(UTF_8)));
  }

  @Test
  void theLagGrowsWhileTheAgentIsBlocked() throws IOException {
    commitOne();
    Machine machine = new Machine(1, 1);
    machine.follow();
    machine.agent.doWork(machine.environment.clock().nanoTime());
    machine.environment.advance(60 * SECOND);
    assertEquals(
        0,
        machine.metrics.registry().getSampleValue("balsa_archive_lag_seconds"),
        "everything is archived");

    commitOne();
    machine.follow();
    machine.environment.advance(60 * SECOND);
    assertTrue(machine.metrics.registry().getSampleValue("balsa_archive_lag_seconds") >= 60);
    machine.agent.onFailure(new IllegalStateException("planted"));
    assertEquals(1, machine.metrics.archive.failing.get());
  }

  @Test
  void membersThatLiveForOneBackupEachDoNotFillTheDirectory() throws IOException {
    long day = 86_400 * SECOND;
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      for (int id = 1; id <= 20; id++) {
        commitOne();
        store.beginBatch();
        store.apply(Op.Put.of(new byte[1], new byte[1]));
        store.putAux(Space.MEMBERS_REMOVED, Long.toHexString(id - 1).getBytes(UTF_8), new byte[1]);
        store.commitBatch(committed.size(), 1);
        Machine machine = new Machine(id, id);
        machine.environment.advance(id * day);
        machine.follow();
        BackupAgent backups =
            new BackupAgent(
                new BackupConfig(BACKUPS, day, 3, "3.7.0", Recipients.NONE, BackupMount.NONE),
                machine.environment,
                machine.metrics.backup,
                id,
                store::snapshot,
                () -> store.view().revision(),
                machine.coordination);
        for (int second = 0; second < 60; second++) {
          machine.environment.advance(SECOND);
          machine.agent.doWork(machine.environment.clock().nanoTime());
          backups.doWork(machine.environment.clock().nanoTime());
        }
        machine.agent.onClose();
        machine.wal.close();
      }
    }
    ArchiveDirectory directory = new ArchiveDirectory(shared, BACKUPS);
    assertEquals(
        List.of(17L, 18L, 19L, 20L),
        directory.backups().stream().map(BackupName::memberId).sorted().toList());
    assertTrue(directory.segments().size() < 10, directory.segments().toString());
    assertEquals(committed.size(), lastOfCheckedWays("short-lived members"));
  }

  @Test
  void aFollowerArchivesIfThereIsOne() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    commit(random, 1, SECOND);
    committed.add(new Entry(1, committed.size() + 1L, EntryType.NORMAL, new byte[] {1, 2, 3}));
    List<Machine> machines = List.of(new Machine(1, 1), new Machine(2, 2));
    machines.get(0).leader = true;
    for (int step = 0; step < 2_000; step++) {
      commit(random, 1, 0);
      for (Machine machine : machines) {
        machine.environment.advance(SECOND / 10);
        machine.follow();
        machine.takeBackup();
        machine.agent.doWork(machine.environment.clock().nanoTime());
      }
    }
    ArchiveDirectory directory = new ArchiveDirectory(shared, BACKUPS);
    List<LogSegmentName> pieces = directory.segments();
    assertFalse(pieces.isEmpty());
    for (LogSegmentName segment : pieces) {
      assertEquals(2, directory.headers(segment).get(0).origin().memberId(), segment.text());
    }
  }

  @Test
  void aBackupKeepsItsLogIfAnotherMemberArchivesTheSameEntriesAtOnce() throws IOException {
    commitOne();
    Machine first = new Machine(1, 1);
    Machine slow = new Machine(2, 2);
    poll(first, 0);
    poll(slow, 0);
    first.takeBackup();
    commitOne();
    poll(slow, SECOND);
    beforeNextSegment = () -> poll(first, SECOND);
    poll(slow, LAG_NANOS);
    assertEquals(committed.size(), lastOfCheckedWays("two writers"));

    commitOne();
    poll(slow, 3_600 * SECOND);
    poll(slow, LAG_NANOS);
    assertFalse(slow.coordination.wantsBackup(), "it has seen that the archive has a backup");
  }

  @Test
  void backupsOfAnIdleClusterInTheSameSecondAllKeepTheirLog() throws IOException {
    commitOne();
    List<Machine> machines = List.of(new Machine(1, 1), new Machine(2, 2));
    for (Machine machine : machines) {
      poll(machine, 0);
      machine.coordination.wantBackup();
      machine.takeBackup();
      poll(machine, SECOND);
    }
    commitOne();
    work(machines.get(0), 300);
    assertEquals(
        List.of(2L, 2L),
        Archive.of(new ArchiveDirectory(shared, BACKUPS)).restorePaths().stream()
            .map(Archive.RestorePath::lastIndex)
            .toList());
  }

  private static void poll(Machine machine, long afterNanos) throws IOException {
    machine.environment.advance(afterNanos);
    machine.follow();
    machine.agent.doWork(machine.environment.clock().nanoTime());
  }

  @Test
  void theArchiveContinuesTheOnlyBackupAfterHoursWithoutWrites() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    committed.add(new Entry(1, 1, EntryType.NORMAL, new byte[] {1, 2, 3}));
    Machine machine = new Machine(1, 1);
    work(machine, 300);
    machine.environment.advance(6 * 3_600 * SECOND);
    for (String first : shared.list(BACKUPS)) {
      if (BackupName.parse(first).isPresent()) {
        shared.delete(BACKUPS.resolve(first));
      }
    }
    machine.coordination.wantBackup();
    machine.takeBackup();
    removeUnneeded(machine);
    work(machine, 300);
    for (int i = 0; i < 10; i++) {
      commit(random, 1, 0);
    }
    work(machine, 300);
    assertEquals(committed.size(), lastOfCheckedWays("after a quiet time"));
  }

  @Test
  void pausesWhileTheDriveIsMissingAndResumesTheSameArchive() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    committed.add(new Entry(1, 1, EntryType.NORMAL, new byte[] {1, 2, 3}));
    Machine machine = new Machine(1, 1);
    work(machine, 300);
    List<String> before = shared.list(BACKUPS);
    unmounted = true;
    for (int i = 0; i < 5; i++) {
      commit(random, 1, 0);
    }
    work(machine, 300);
    machine.restart(false);
    work(machine, 300);
    assertEquals(before, shared.list(BACKUPS));
    unmounted = false;
    work(machine, 300);
    assertEquals(committed.size(), lastOfCheckedWays("mounted again"));
    long lines =
        new ArchiveDirectory(shared, BACKUPS)
            .segments().stream().map(LogSegmentName::line).distinct().count();
    assertEquals(1, lines);
  }

  /** No backup could satisfy that wish, so one would follow the other and displace older ones. */
  @Test
  void anArchiveThatEndsAtAGapAsksForNoBackupUntilTheNextOneHasBegun() throws IOException {
    Machine machine = new Machine(1, 1);
    machine.environment.advance(3_600 * SECOND);
    machine.agent.doWork(machine.environment.clock().nanoTime());
    assertTrue(machine.coordination.wantsBackup());
    for (int i = 0; i < 5_000; i++) {
      commitOne();
    }
    machine.follow();
    machine.cutLog();
    for (int step = 0; machine.coordination.id() != 0; step++) {
      assertTrue(step < 300, "the gap is found");
      machine.environment.advance(3 * SECOND);
      machine.agent.doWork(machine.environment.clock().nanoTime());
    }
    assertFalse(machine.coordination.wantsBackup());
  }

  /** Acts as the agent that removes old backups. */
  private void removeUnneeded(Machine machine) throws IOException {
    Archive archive = Archive.of(new ArchiveDirectory(shared, BACKUPS));
    Instant now = Instant.ofEpochMilli(machine.environment.clock().wallMillis());
    ArchivedCluster cluster = archive.clusters(Archive.MemberLookup.NONE, now).get(0);
    List<LogSegmentName> unneeded =
        archive.unneeded(cluster, Set.of(), machine.coordination.id(), machine.index());
    assertFalse(unneeded.isEmpty());
    machine.coordination.unneeded(unneeded);
  }

  private static void work(Machine machine, int steps) throws IOException {
    for (int step = 0; step < steps; step++) {
      machine.environment.advance(SECOND / 10);
      machine.follow();
      machine.takeBackup();
      machine.agent.doWork(machine.environment.clock().nanoTime());
    }
  }
}
