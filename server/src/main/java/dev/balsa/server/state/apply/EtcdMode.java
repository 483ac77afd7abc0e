package dev.balsa.server.state.apply;

import java.util.function.Supplier;

/**
 * Whether a member has to behave like etcd. The mode is on in a cluster that came from etcd until
 * {@link CommandKind#FINISH_MOVE} is applied, and never on in a cluster that Balsa founded.
 * Thread-safe.
 *
 * <pre>
 *                         while the mode is on                 otherwise
 *   entries               etcd's, see {@link ApplyRules}       Balsa's
 *   peer protocol         etcd's, with snapshots as bbolt      Balsa's
 *   version               that of the etcd members             the member's own
 *   elections             etcd members campaign first          all alike
 *   observers             count as learners                    any number
 *   times of revisions    unknown                              in the log
 * </pre>
 */
public final class EtcdMode {

  /** The mode of a member whose log Balsa created. */
  public static final EtcdMode OFF = new EtcdMode("", ApplyRules.OWN, () -> null);

  private final String release;
  private final ApplyRules initialRules;
  private final Supplier<ClusterSnapshot> cluster;

  private EtcdMode(String release, ApplyRules initialRules, Supplier<ClusterSnapshot> cluster) {
    this.release = release;
    this.initialRules = initialRules;
    this.cluster = cluster;
  }

  /**
   * Returns the mode of a log.
   *
   * @param release the release of etcd in the log's metadata; empty if there is none
   * @param maxLearners see {@link ApplyRules#ofEtcd}, as for {@code minLeaseSeconds}
   * @param cluster the state as of the last applied entry
   */
  public static EtcdMode of(
      String release, int maxLearners, long minLeaseSeconds, Supplier<ClusterSnapshot> cluster) {
    return release.isEmpty()
        ? OFF
        : new EtcdMode(
            release,
            ApplyRules.ofEtcd(EtcdRelease.of(release), maxLearners, minLeaseSeconds),
            cluster);
  }

  /** Whether the cluster may have etcd members: its move from etcd is unfinished. */
  public boolean isOn() {
    return beganWithEtcd() && !cluster.get().moveFinished();
  }

  /** Whether this member's log began in this mode, even if the move is finished by now. */
  public boolean beganWithEtcd() {
    return initialRules.ofEtcd();
  }

  /** The release of etcd with which the log began, such as {@code 3.4.23}; empty if none. */
  public String release() {
    return release;
  }

  /** The rules for the next entry. */
  public ApplyRules rules() {
    return isOn() ? initialRules : ApplyRules.OWN;
  }

  /**
   * The version that the member publishes. While the mode is on it is that of the etcd members: the
   * cluster version is derived from all published versions, and an etcd older than the cluster
   * version can never rejoin.
   *
   * @param own the version that the member is configured with
   */
  public String version(String own) {
    return isOn() ? EtcdRelease.minorOf(release) : own;
  }
}
