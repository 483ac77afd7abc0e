package dev.balsa.client.engine.connection;

/**
 * Identifies a cluster. Its ID alone cannot: servers that begin with the same flags get the same.
 *
 * @param founding the epoch of its write tickets, which is random for each founding and each
 *     restore; 0 if the cluster does not tell, as with etcd
 */
public record ClusterIdentity(long clusterId, long founding) {

  /** Whether these are known to be two clusters. */
  public boolean differsFrom(ClusterIdentity other) {
    return clusterId != other.clusterId
        || (founding != other.founding && founding != 0 && other.founding != 0);
  }

  /** Returns this identity, with the founding of an earlier answer if it lacks one. */
  public ClusterIdentity completedBy(ClusterIdentity earlier) {
    return founding == 0 && earlier != null && clusterId == earlier.clusterId ? earlier : this;
  }

  @Override
  public String toString() {
    return "cluster "
        + Long.toHexString(clusterId)
        + (founding == 0 ? "" : ", founding " + Long.toHexString(founding));
  }
}
