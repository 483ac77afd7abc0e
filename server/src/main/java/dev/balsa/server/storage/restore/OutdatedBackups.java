package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.server.storage.archive.Archive.RestorePath;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Recognizes a backup that its cluster's archived log has overtaken, although the log does not
 * mention it. Its name cannot tell: a member that was cut off takes new backups of an old state.
 *
 * @param scratch a downloaded or decrypted copy goes into this directory, or one above it
 */
record OutdatedBackups(BackupStore store, Identities identities, Path scratch) {

  /** Whether a cluster's log goes beyond one of its backups. */
  boolean includes(RestorePath path, ClusterSpan cluster) throws IOException {
    if (path.lastIndex() > 0 || cluster.index() == 0) {
      return false;
    }
    try (BackupFile backup = BackupFile.open(store, path.backup(), identities, scratch)) {
      return cluster.index() > backup.index();
    } catch (MvccException e) {
      throw new IOException("cannot read " + path.backup().text() + ": " + e.getMessage(), e);
    }
  }

  /** A cluster without one of its backups. */
  static ArchivedCluster without(RestorePath path, ArchivedCluster cluster) {
    return new ArchivedCluster(
        cluster.id(),
        cluster.founding(),
        cluster.memberIds(),
        cluster.lines(),
        cluster.restorePaths().stream().filter(each -> !each.equals(path)).toList());
  }
}
