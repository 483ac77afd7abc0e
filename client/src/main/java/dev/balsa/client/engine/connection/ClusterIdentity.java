package dev.balsa.client.engine.connection;

/**
 * Identifies a cluster. Its ID alone cannot: servers that begin with the same flags get the same. A
 * recovery changes nothing here; the {@link MemberLists} tell its two sides apart.
 *
 * @param founding random for each founding and each restore; 0 if the member does not tell, as with
 *     etcd and 0.2.0
 * @param epoch that of its write tickets, which is just as random; 0 if it has none, as with etcd
 *     and before cluster format 3
 */
public record ClusterIdentity(long clusterId, long founding, long epoch) {

  /** Whether these are known to be two clusters. */
  public boolean differsFrom(ClusterIdentity other) {
    return clusterId != other.clusterId
        || differ(founding, other.founding)
        || differ(epoch, other.epoch);
  }

  private static boolean differ(long one, long other) {
    return one != other && one != 0 && other != 0;
  }

  /** Returns this identity, with what it lacks from an earlier answer of the same cluster. */
  public ClusterIdentity completedBy(ClusterIdentity earlier) {
    return earlier == null || differsFrom(earlier)
        ? this
        : new ClusterIdentity(
            clusterId,
            founding == 0 ? earlier.founding : founding,
            epoch == 0 ? earlier.epoch : epoch);
  }

  @Override
  public String toString() {
    return "cluster "
        + Long.toHexString(clusterId)
        + (founding == 0 ? "" : ", founding " + Long.toHexString(founding))
        + (epoch == 0 ? "" : ", epoch " + Long.toHexString(epoch));
  }
}
