package dev.balsa.server.storage.restore;

import dev.balsa.server.storage.archive.Archive.RestorePath;
import dev.balsa.server.storage.archive.ArchivedCluster;
import dev.balsa.server.storage.archive.BackupClaim;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * How far the backups and the archived log of one cluster reach.
 *
 * @param id the cluster's ID; 0 if it has no archived log
 * @param founding see {@link BackupClaim}
 * @param index its last archived entry; 0 if there is none
 * @param revision that of its newest backup
 * @param endMillis when its newest state was current, by its own clock
 */
record ClusterSpan(
    long id, long founding, Set<Long> memberIds, long index, long revision, long endMillis) {

  static ClusterSpan of(ArchivedCluster cluster) {
    List<RestorePath> paths = cluster.restorePaths();
    return new ClusterSpan(
        cluster.id(),
        cluster.founding(),
        cluster.memberIds(),
        paths.stream().mapToLong(RestorePath::lastIndex).max().orElseThrow(),
        paths.stream().mapToLong(path -> path.backup().revision()).max().orElseThrow(),
        paths.stream().mapToLong(RestorePath::lastMillis).max().orElseThrow());
  }

  /** Whether it has this ID, or a member with that one. */
  boolean is(long clusterId, long memberId) {
    return (id != 0 && id == clusterId) || memberIds.contains(memberId);
  }

  /** The smallest member ID, which identifies a cluster without an archived log. */
  long anyMember() {
    return memberIds.stream().min(Long::compare).orElseThrow();
  }

  String describe() {
    return "cluster %x with the members %s, of founding %s, last written at %s"
        .formatted(
            id,
            memberIds.stream().map(Long::toHexString).sorted().toList(),
            founding == BackupClaim.UNKNOWN ? "unknown" : Long.toHexString(founding),
            Instant.ofEpochSecond(endMillis / 1000));
  }
}
