package dev.balsa.server.config;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Settings of the cluster: its initial members, how members reach one another, and elections. */
public final class ClusterSettings {

  private ClusterSettings() {}

  public static final Setting<List<URI>> ADVERTISE_CLIENT_URLS =
      Setting.of(
          "advertise-client-urls",
          ValueTypes.urls(),
          "http://localhost:2379",
          "Client URLs to advertise; required if --listen-client-urls is set, except with"
              + " --balsa-join.");

  public static final Setting<List<URI>> INITIAL_ADVERTISE_PEER_URLS =
      Setting.of(
          "initial-advertise-peer-urls",
          ValueTypes.urls(),
          "http://localhost:2380",
          "Peer URLs to advertise to the other members.");

  /**
   * Empty for a cluster of this member alone; read it through {@link BalsaConfig#initialCluster()}.
   */
  public static final Setting<String> INITIAL_CLUSTER =
      Setting.of(
          "initial-cluster",
          ValueTypes.text("NAME=URL,..."),
          "default=http://localhost:2380",
          "Initial members of the cluster. Default: only this member. Ignored if data exists.");

  public static final Setting<String> INITIAL_CLUSTER_STATE =
      Setting.of(
          "initial-cluster-state",
          ValueTypes.oneOf("new", "existing"),
          "new",
          "Create a cluster or join one. Ignored if data exists.");

  public static final Setting<String> INITIAL_CLUSTER_TOKEN =
      Setting.of(
          "initial-cluster-token",
          ValueTypes.text("TOKEN"),
          "etcd-cluster",
          "Distinguishes clusters with the same addresses, and determines cluster and member IDs.");

  public static final Setting<Boolean> STRICT_RECONFIG_CHECK =
      Setting.of(
          "strict-reconfig-check",
          ValueTypes.bool(),
          "true",
          "Reject membership changes that would cause quorum loss.");

  public static final Setting<Boolean> PRE_VOTE =
      Setting.of(
          "pre-vote", ValueTypes.bool(), "true", "Has no effect: Raft's pre-vote is always on.");

  public static final Setting<Long> MAX_LEARNERS =
      Setting.of(
          "max-learners",
          ValueTypes.number("N", 0, 100),
          "1",
          "Maximum number of learners (non-voting members).");

  public static final Setting<Boolean> OBSERVER =
      Setting.of(
          "balsa-observer",
          ValueTypes.bool(),
          "false",
          "Serve clients while this member is a learner, as a read replica.");

  public static final Setting<Duration> OBSERVER_TIMEOUT =
      Setting.of(
          "balsa-observer-timeout",
          ValueTypes.duration(),
          "72h",
          "Time until an unreachable observer is removed; 0 means never.");

  public static final Setting<Duration> DOWNGRADE_CHECK_TIME =
      Setting.of(
          "downgrade-check-time",
          ValueTypes.duration(),
          "5s",
          "Interval between checks whether a downgrade has finished.");

  public static final Setting<Boolean> FINISH_UPGRADE =
      Setting.off(
          "balsa-finish-upgrade",
          "Finish an upgrade once all members run the new release. Afterwards you cannot roll"
              + " back.");

  static SettingGroup group() {
    return new SettingGroup(
        "Cluster",
        List.of(
            ADVERTISE_CLIENT_URLS,
            INITIAL_ADVERTISE_PEER_URLS,
            INITIAL_CLUSTER,
            INITIAL_CLUSTER_STATE,
            INITIAL_CLUSTER_TOKEN,
            STRICT_RECONFIG_CHECK,
            PRE_VOTE,
            MAX_LEARNERS,
            OBSERVER,
            OBSERVER_TIMEOUT,
            DOWNGRADE_CHECK_TIME,
            FINISH_UPGRADE));
  }
}
