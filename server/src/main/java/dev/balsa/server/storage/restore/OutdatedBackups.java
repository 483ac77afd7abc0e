package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.server.storage.archive.Archive.RestorePath;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.Identities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Recognizes a backup that its cluster's archived log has overtaken, although the log does not
 * mention it. Its name cannot tell: a member that was cut off takes new backups of an old state.
 *
 * @param scratch a downloaded or decrypted copy goes into this directory, or one above it
 */
record OutdatedBackups(BackupStore store, Identities identities, Path scratch) {

  /** Whether the log of one of these clusters, written by its members, goes beyond a backup. */
  boolean includes(RestorePath path, List<ClusterSpan> clusters) throws IOException {
    if (path.lastIndex() > 0 || clusters.stream().allMatch(each -> each.index() == 0)) {
      return false;
    }
    try (BackupFile backup = BackupFile.open(store, path.backup(), identities, scratch)) {
      long index = backup.index();
      Set<Long> members = backup.members();
      return clusters.stream()
          .anyMatch(
              each -> each.index() > index && !Collections.disjoint(each.memberIds(), members));
    } catch (MvccException e) {
      throw new IOException("cannot read " + path.backup().text() + ": " + e.getMessage(), e);
    }
  }

  /** A cluster without one of its backups. */
  static ArchivedCluster without(RestorePath path, ArchivedCluster cluster) {
    return new ArchivedCluster(
        cluster.id(),
        cluster.memberIds(),
        cluster.lines(),
        cluster.restorePaths().stream().filter(each -> !each.equals(path)).toList());
  }
}
