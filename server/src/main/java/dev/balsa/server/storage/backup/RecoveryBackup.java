package dev.balsa.server.storage.backup;

import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Recipients;
import dev.balsa.server.storage.directory.DirectoryEntry;
import java.io.Closeable;
import java.io.IOException;

/**
 * Saves the history that {@code --force-new-cluster} is about to compact. The store cannot keep it:
 * watchers that have seen revisions of the lost members reload only after a compaction.
 */
@FunctionalInterface
public interface RecoveryBackup {

  /** For a store without a directory. */
  RecoveryBackup NONE = _ -> {};

  /**
   * Blocks until the backup is durable.
   *
   * @throws IOException if the recovery must not go on; the next start tries again
   */
  void save(Store store) throws IOException;

  /** Throws if the settings rule out a backup. Called before the recovery changes the log. */
  default void requireAllowed() throws IOException {}

  /** Refuses every recovery. */
  static RecoveryBackup refused(String reason) {
    return new RecoveryBackup() {
      @Override
      public void requireAllowed() throws IOException {
        throw new IOException("--force-new-cluster saves the history in a backup, and " + reason);
      }

      @Override
      public void save(Store store) throws IOException {
        requireAllowed();
      }
    };
  }

  /**
   * Writes into a member's data directory.
   *
   * @param version the version of etcd that the file names
   */
  static RecoveryBackup in(BackupStore directory, Recipients recipients, String version) {
    return store -> {
      String suffix = recipients.isEmpty() ? ".db" : ".db.age";
      String name = DirectoryEntry.BEFORE_RECOVERY.with(store.revision() + suffix);
      StateFile state = new StateFile(store.snapshot(), version);
      try (BackupWriter writer = new BackupWriter(directory, name, state, recipients);
          Closeable _ = writer::abandon) {
        while (writer.step()) {}
      } catch (IOException e) {
        throw new IOException(
            "--force-new-cluster cannot save the history to %s: %s; make room for a backup there, and start the member again"
                .formatted(directory.path(name), e.getMessage()),
            e);
      }
      Log.of(RecoveryBackup.class)
          .warn(
              "saved the history, which the recovery compacts; to read or undo it, use balsautl"
                  + " snapshot restore --bump-revision 0 and balsactl undo --from-server --to REVISION; delete"
                  + " the file when you no longer need it",
              "backup",
              directory.path(name));
    };
  }
}
