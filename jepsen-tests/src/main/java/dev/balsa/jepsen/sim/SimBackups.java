package dev.balsa.jepsen.sim;

import dev.balsa.raft.Entry;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.archive.ArchiveAgent;
import dev.balsa.server.storage.archive.ArchiveConfig;
import dev.balsa.server.storage.archive.ArchiveDirectory;
import dev.balsa.server.storage.archive.ArchiveHousekeeper;
import dev.balsa.server.storage.archive.ArchiveSource;
import dev.balsa.server.storage.archive.BackupCoordination;
import dev.balsa.server.storage.archive.BackupMount;
import dev.balsa.server.storage.archive.BackupName;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Chunk;
import dev.balsa.server.storage.archive.DirectoryStore;
import dev.balsa.server.storage.archive.LogSegmentName;
import dev.balsa.server.storage.archive.Recipients;
import dev.balsa.server.storage.backup.BackupAgent;
import dev.balsa.server.storage.backup.BackupConfig;
import dev.balsa.server.storage.backup.BackupDirectory;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The scheduled backups and the log archive of a member, on the disk of its machine or a shared
 * one.
 */
final class SimBackups {

  static final Path DIRECTORY = Path.of("/backups");
  static final long INTERVAL_NANOS = 10_000_000_000L;
  private static final long LAG_NANOS = 2_000_000_000L;
  private static final int RETENTION = 2;
  private static final int SHA_256_BYTES = 32;

  private SimBackups() {}

  /** Starts the agents, which end with the process. */
  static void start(Machine machine, Environment environment, Disk disk) {
    MemberApi memberApi = machine.api();
    BackupStore store = new DirectoryStore(disk, DIRECTORY);
    Metrics metrics = new Metrics();
    BackupCoordination coordination =
        new BackupCoordination(() -> machine.world.injectionPoints.founding(memberApi.cluster()));
    BackupConfig config =
        new BackupConfig(
            DIRECTORY, INTERVAL_NANOS, RETENTION, "3.7.0", Recipients.NONE, BackupMount.NONE);
    ArchiveConfig archiveConfig =
        new ArchiveConfig(
            DIRECTORY, Machine.WAL, LAG_NANOS, Recipients.NONE, BackupMount.NONE, 8 << 20);
    ArchiveAgent archive =
        new ArchiveAgent(
            archiveConfig,
            store,
            environment,
            metrics.archive,
            new Source(memberApi),
            coordination);
    AgentHandle backups =
        environment.start(
            new BackupAgent(
                config,
                new BackupDirectory(store, memberApi.cluster().memberId(), ""),
                environment,
                metrics.backup,
                memberApi.reads()::catchUp,
                memberApi.maintenance()::pin,
                () -> memberApi.reads().view().revision(),
                coordination));
    coordination.onBackupWanted(backups::wake);
    var unused = environment.start(archive);
    unused =
        environment.start(
            new ArchiveHousekeeper(
                archiveConfig,
                store,
                metrics.backup,
                memberApi.cluster().memberId(),
                coordination));
  }

  /** Checks that every file with a final name is complete, and that the archives agree. */
  static void check(SimWorld world) {
    Map<Long, Entry> archived = new HashMap<>();
    for (Machine machine : world.members()) {
      ArchiveDirectory directory = new ArchiveDirectory(machine.disk(), DIRECTORY);
      try {
        for (BackupName backup : directory.backups()) {
          checkBackup(machine.disk(), directory.file(backup));
          world.count("backups checked");
        }
        for (LogSegmentName segment : directory.segments()) {
          for (Chunk chunk : directory.read(segment)) {
            compare(directory.entries(chunk), archived);
          }
        }
      } catch (IOException e) {
        throw new BrokenPromiseException(
            BrokenPromiseException.Promise.SAFETY, "backup", machine.name() + ": " + e, e);
      }
    }
  }

  private static void compare(List<Entry> entries, Map<Long, Entry> archived) throws IOException {
    for (Entry entry : entries) {
      Entry first = archived.putIfAbsent(entry.index(), entry);
      if (first != null
          && (first.term() != entry.term() || !Arrays.equals(first.data(), entry.data()))) {
        throw new IOException("two different entries are archived at index " + entry.index());
      }
    }
  }

  private static void checkBackup(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Access.READ)) {
      ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(file.sizeBytes()));
      file.read(all, 0);
      int content = Math.max(0, all.capacity() - SHA_256_BYTES);
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      sha.update(all.array(), 0, content);
      if (!Arrays.equals(sha.digest(), Arrays.copyOfRange(all.array(), content, all.capacity()))) {
        throw new IOException(path + " is incomplete");
      }
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** A member with a backup directory of its own, which need not wait for others. */
  private record Source(MemberApi memberApi) implements ArchiveSource {
    @Override
    public long memberId() {
      return memberApi.cluster().memberId();
    }

    @Override
    public boolean wasRemoved(long memberId) {
      return memberApi.cluster().wasRemoved(memberId);
    }

    @Override
    public long minLeaseSeconds() {
      return memberApi.leases().minLeaseTtlSeconds();
    }

    @Override
    public long index() {
      return memberApi.cluster().status().appliedIndex();
    }

    @Override
    public boolean leadsOthers() {
      return false;
    }

    @Override
    public int place() {
      return 0;
    }
  }
}
