package dev.balsa.server.storage.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.metrics.Metrics;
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
import java.util.SplittableRandom;

/** Members that archive one log into a shared directory, on clocks that the test advances. */
abstract class ArchivingMembers {

  static final Path BACKUPS = Path.of("/backups");
  static final Path LOG = Path.of("/data/wal");
  static final long SECOND = 1_000_000_000L;
  static final long LAG_NANOS = 10 * SECOND;
  static final long CLUSTER = 0xc1;
  static final long FOUNDING = 0xf1;

  /** The committed log; the entry with index i is at i - 1. */
  final List<Entry> committed = new ArrayList<>();

  /** When each entry was applied. */
  final List<Long> committedNanos = new ArrayList<>();

  /** The shared directory; it fails for all members while the test says so. */
  final MemoryDisk shared = new MemoryDisk();

  /** The IDs of the members that were removed from the cluster. */
  final List<Long> removed = new ArrayList<>();

  boolean unreachable;

  /** Whether the directory exists, but its drive is not mounted. */
  boolean unmounted;

  /** Runs once, when a member has decided on a segment and is about to write it. */
  Step beforeNextSegment;

  interface Step {
    void run() throws IOException;
  }

  /** One member, with its own disk and clock, and its archive. */
  final class Machine implements ArchiveSource {
    final long id;
    final SplittableRandom chance;
    final ManualEnvironment environment;
    final WalConfig config =
        WalConfig.DEFAULT.withSegmentBytes(20_000).withAllocateAheadBytes(0).withMaxSegments(3);
    final Metrics metrics = new Metrics();
    Wal wal;
    long written;
    boolean leader;
    BackupCoordination coordination;
    ArchiveAgent agent;
    ArchiveHousekeeper housekeeper;
    int backups;

    Machine(long id, long seed) throws IOException {
      this.id = id;
      this.chance = new SplittableRandom(seed);
      this.environment = new ManualEnvironment(routed(new MemoryDisk()), seed);
      Wal.create(environment.disk(), LOG, config, new WalMetadata(id, CLUSTER).encode()).close();
      start();
    }

    void start() throws IOException {
      wal = Wal.open(environment.disk(), LOG, config).wal();
      coordination = new BackupCoordination(() -> FOUNDING);
      ArchiveConfig settings =
          new ArchiveConfig(BACKUPS, LOG, LAG_NANOS, Recipients.NONE, this::findDrive, 8 << 20);
      BackupStore store = observed(new DirectoryStore(ArchiveDirectory.disk(environment), BACKUPS));
      agent = new ArchiveAgent(settings, store, environment, metrics.archive, this, coordination);
      housekeeper = new ArchiveHousekeeper(settings, store, metrics.backup, id, coordination);
    }

    void finishHousekeeping() {
      while (housekeeper.doWork(environment.clock().nanoTime()) > 0) {
        // the next step
      }
    }

    void findDrive() throws IOException {
      if (unmounted) {
        throw new IOException("no drive is mounted");
      }
    }

    /** Restarts the member, after a clean shutdown or as after {@code kill -9}. */
    void restart(boolean inOrder) throws IOException {
      if (inOrder) {
        agent.onClose();
      }
      wal.close();
      start();
    }

    /** Appends the committed entries, sometimes after an uncommitted entry that they replace. */
    void follow() throws IOException {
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

    void cutLog() throws IOException {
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
    void takeBackup() throws IOException {
      if (coordination.wantsBackup() && !unreachable) {
        long at = environment.clock().wallMillis();
        BackupName name =
            new BackupName(id, Instant.ofEpochMilli(at + 1_000L * ++backups), index(), false);
        new BackupClaim(name, FOUNDING).write(new DirectoryStore(shared, BACKUPS), id);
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
    public boolean wasRemoved(long memberId) {
      return removed.contains(memberId);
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

  /** Lets a test watch and disturb the requests to the store. */
  BackupStore observed(BackupStore store) {
    return store;
  }

  /** The disk of a member: its own, except for the shared backup directory. */
  Disk routed(Disk own) {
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

  void commit(SplittableRandom random, long term, long nowNanos) {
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
  long lastOfCheckedWays(String seed) throws IOException {
    ArchiveDirectory directory = new ArchiveDirectory(shared, BACKUPS);
    long last = 0;
    Archive archive = Archive.of(directory);
    int clusters = archive.clusters(Instant.EPOCH).size();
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
}
