package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.storage.backup.BackupAgent;
import dev.balsa.server.storage.backup.BackupConfig;
import dev.balsa.server.storage.backup.BackupDirectory;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The deletion of old files after a backup, in a store that changes or fails meanwhile. */
class RetentionTest extends ArchivingMembers {

  private static final long DAY = 86_400 * SECOND;

  private final Store state = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);

  /** What happens before each listing that follows the backup. */
  private final Deque<Step> beforeListings = new ArrayDeque<>();

  private Machine member;
  private BackupAgent backups;

  @BeforeEach
  void start() throws IOException {
    member = new Machine(1, 1);
    archiveAnEntry();
    state.beginBatch();
    state.commitBatch(1, 1);
    BackupStore store =
        StandIn.of(
            BackupStore.class,
            new DirectoryStore(shared, BACKUPS),
            (method, arguments) -> {
              boolean taken = member.metrics.backup.taken.get() > 0;
              if (method.equals("list") && taken && !beforeListings.isEmpty()) {
                beforeListings.remove().run();
              }
              return null;
            });
    backups =
        new BackupAgent(
            new BackupConfig(BACKUPS, DAY, 7, "3.7.0", Recipients.NONE, BackupMount.NONE),
            new BackupDirectory(store, member.id, ""),
            member.environment,
            member.metrics.backup,
            () -> CompletableFuture.completedFuture(null),
            state::snapshot,
            state::revision,
            member.coordination);
  }

  @AfterEach
  void close() {
    state.close();
  }

  private static void poll(Machine machine) throws IOException {
    machine.follow();
    machine.environment.advance(LAG_NANOS);
    machine.agent.doWork(machine.environment.clock().nanoTime());
  }

  private void archiveAnEntry() throws IOException {
    committed.add(new Entry(1, committed.size() + 1L, EntryType.NORMAL, new byte[] {1}));
    poll(member);
    poll(member);
  }

  private void runBackups() {
    while (backups.doWork(member.environment.clock().nanoTime()) > 0) {
      member.environment.advance(SECOND);
    }
    member.finishHousekeeping();
  }

  private List<Long> restorableIndexes() throws IOException {
    return Archive.of(new ArchiveDirectory(shared, BACKUPS)).restorePaths().stream()
        .map(Archive.RestorePath::lastIndex)
        .toList();
  }

  @Test
  void aNewBackupKeepsItsLogIfTheArchiveIsFasterThanTheScan() throws IOException {
    beforeListings.add(
        () -> {
          poll(member);
          archiveAnEntry();
        });
    runBackups();
    assertEquals(List.of(2L), restorableIndexes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackupThatAnotherMemberTakesDuringTheScanKeepsItsLog(boolean late) throws IOException {
    Machine other = new Machine(2, 2);
    poll(other);
    if (late) {
      beforeListings.add(() -> {});
    }
    beforeListings.add(
        () -> {
          other.coordination.wantBackup();
          other.takeBackup();
          poll(other);
          archiveAnEntry();
        });
    runBackups();
    assertEquals(List.of(2L, 2L), restorableIndexes());
  }

  @Test
  void aFailedScanIsRepeatedLongBeforeTheNextBackup() {
    beforeListings.add(
        () -> {
          throw new IOException("connection reset");
        });
    runBackups();
    assertEquals(1, member.metrics.backup.failing.get());
    member.environment.advance(600 * SECOND);
    runBackups();
    assertEquals(0, member.metrics.backup.failing.get());
    assertEquals(1, member.metrics.backup.taken.get());
  }
}
