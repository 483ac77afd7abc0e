package dev.balsa.server.storage.restore;

import dev.balsa.server.storage.archive.Archive.RestorePath;
import dev.balsa.server.storage.archive.ArchivedCluster;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * How far the backups and the archived log of one cluster reach.
 *
 * @param id the cluster's ID; 0 if it has no archived log
 * @param index its last archived entry; 0 if there is none
 * @param revision that of its newest backup
 * @param beginMillis when its oldest backup was taken, by its own clock
 * @param endMillis when its newest state was current, by its own clock
 */
record ClusterSpan(
    long id, Set<Long> memberIds, long index, long revision, long beginMillis, long endMillis) {

  static ClusterSpan of(ArchivedCluster cluster) {
    List<RestorePath> paths = cluster.restorePaths();
    return new ClusterSpan(
        cluster.id(),
        cluster.memberIds(),
        paths.stream().mapToLong(RestorePath::lastIndex).max().orElseThrow(),
        paths.stream().mapToLong(path -> path.backup().revision()).max().orElseThrow(),
        paths.stream().mapToLong(path -> path.backup().at().toEpochMilli()).min().orElseThrow(),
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
    return "cluster %x with the members %s, last written at %s"
        .formatted(
            id,
            memberIds.stream().map(Long::toHexString).sorted().toList(),
            Instant.ofEpochSecond(endMillis / 1000));
  }
}
