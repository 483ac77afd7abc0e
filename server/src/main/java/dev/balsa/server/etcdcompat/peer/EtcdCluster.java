package dev.balsa.server.etcdcompat.peer;

import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.state.apply.MemberInfo;
import java.net.URI;
import java.util.List;

/**
 * Checks whether this member can join a cluster of etcd members, and logs what the operator should
 * know.
 */
public final class EtcdCluster {

  private static final Log LOG = Log.of(EtcdCluster.class);

  /** How long each member may take to report its release. */
  private static final long TIMEOUT_MILLIS = 10_000;

  private EtcdCluster() {}

  /**
   * Returns the oldest release that the other members run. Its rules decide how log entries are
   * applied.
   *
   * @param self id of the member that asks
   * @return empty if none of them responds
   */
  public static String oldestRelease(EtcdLink link, List<MemberInfo> others, long self) {
    List<URI> urls =
        others.stream().flatMap(member -> member.peerUrls().stream()).map(URI::create).toList();
    EtcdLookup.Found found =
        urls.isEmpty() ? null : EtcdLookup.ask(link, urls, TIMEOUT_MILLIS, self);
    return found == null ? "" : found.release();
  }

  /**
   * Logs what was found and what the operator has to do.
   *
   * @throws StartException if this member would harm the cluster
   */
  public static void check(EtcdLookup.Found found, BalsaConfig config) throws StartException {
    LOG.info(
        "found a cluster of etcd members",
        "cluster-id",
        Long.toHexString(found.clusterId()),
        "members",
        found.members().size(),
        "cluster-version",
        found.version(),
        "releases",
        String.join(",", found.releases()));
    for (String release : found.releases()) {
      if (!EtcdRelease.isSupported(release)) {
        throw new StartException(
            "cannot join: a member runs etcd " + release + "; only 3.4 to 3.7 are supported");
      }
    }
    EtcdRelease oldest = EtcdRelease.of(found.release());
    if (found.releases().stream().anyMatch(release -> !EtcdRelease.of(release).equals(oldest))) {
      LOG.warn(
          "the members run etcd releases that apply some authenticated transactions "
              + "differently; upgrade them to the same patch release first",
          "releases",
          String.join(",", found.releases()));
    }
    if (found.quotaBytes() > config.quotaBytes()) {
      LOG.warn(
          "this member has a smaller quota than another one: when its store is full, the whole"
              + " cluster refuses writes; raise --quota-backend-bytes",
          "own",
          config.quotaBytes(),
          "largest",
          found.quotaBytes());
    }
    LOG.info(
        "these settings must be the same on all members; this one cannot check them",
        "auth-token",
        config.get(AuthSettings.AUTH_TOKEN).split(",", 2)[0],
        "max-learners",
        config.get(ClusterSettings.MAX_LEARNERS),
        "heartbeat-interval",
        config.get(MemberSettings.HEARTBEAT_INTERVAL).toMillis() + "ms",
        "election-timeout",
        config.get(MemberSettings.ELECTION_TIMEOUT).toMillis() + "ms",
        "max-request-bytes",
        config.get(LimitSettings.MAX_REQUEST_BYTES));
  }
}
