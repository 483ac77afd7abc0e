package dev.balsa.server.storage.restore;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the one cluster of a name that has replaced all others. Every restore founds a cluster with
 * new IDs and a clock of its own, so only the record of a restore can tell.
 *
 * @param clusters those with a backup
 * @param joinList the {@code --balsa-join} of the member that asks
 * @param peerUrls its peer URLs
 */
record Descent(
    List<ClusterSpan> clusters,
    List<RestoreRecord> records,
    String joinList,
    List<String> peerUrls) {

  /**
   * The last cluster.
   *
   * @throws IOException if several may be
   */
  ClusterSpan last() throws IOException {
    List<ClusterSpan> left =
        clusters.stream()
            .filter(old -> clusters.stream().noneMatch(each -> replaces(each, old)))
            .toList();
    if (left.size() == 1) {
      return left.get(0);
    }
    throw new UnrelatedClustersException(
        "several clusters of this name may each have writes that the others lack: "
            + (left.isEmpty() ? clusters : left)
                .stream().map(this::describe).collect(Collectors.joining("; "))
            + ". Stop those that you give up, such as a rehearsal, and move their backups away;"
            + " balsautl snapshot list --backup-dir shows whose each one is");
  }

  private String describe(ClusterSpan cluster) {
    return cluster.describe()
        + recordOf(cluster)
            .map(each -> ", restored with --balsa-join " + each.joinList())
            .orElse("");
  }

  private Optional<RestoreRecord> recordOf(ClusterSpan cluster) {
    return records.stream()
        .filter(each -> cluster.is(each.clusterId(), each.memberId()))
        .findFirst();
  }

  private boolean replaces(ClusterSpan newer, ClusterSpan older) {
    Optional<RestoreRecord> record = recordOf(newer).filter(each -> !each.about(older).isEmpty());
    if (newer.equals(older) || record.isEmpty()) {
      return false;
    }
    boolean hasStoodStill =
        record.get().about(older).stream()
            .anyMatch(then -> older.index() <= then.index() && older.revision() <= then.revision());
    return hasStoodStill && !isRehearsal(record.get());
  }

  /**
   * Whether the restore ran elsewhere, while the member that asks is where the original was. An
   * original without writes leaves no other trace of having lived on.
   */
  private boolean isRehearsal(RestoreRecord record) {
    return !record.joinList().equals(joinList)
        && peerUrls.stream().anyMatch(record.sourceUrls()::contains);
  }

  /** The highest revision with which a restore of these clusters has begun; 0 for none. */
  long highestFirstRevision() {
    return records.stream()
        .filter(record -> clusters.stream().anyMatch(each -> !record.about(each).isEmpty()))
        .mapToLong(RestoreRecord::firstRevision)
        .max()
        .orElse(0);
  }
}
