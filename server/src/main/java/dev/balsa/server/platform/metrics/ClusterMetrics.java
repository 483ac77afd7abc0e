package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Gauge;

/** {@code balsa_cluster_*}: the members and their automatic management, as this member sees it. */
public final class ClusterMetrics extends Series {

  public final SampledFamily members =
      sampledFamily(
          "balsa_cluster_members",
          "Members by role (voter, observer, learner), zone, and whether this member is connected"
              + " to them. The zones of other members are known only with --balsa-join.",
          "role",
          "zone",
          "reachable");

  public final SampledFamily memberHealth =
      sampledFamily(
          "balsa_cluster_member_health",
          "1 for each member, with its health as in balsactl cluster status, and whether it counts"
              + " as lost.",
          "member_id",
          "member_name",
          "health",
          "lost");

  public final SampledFamily notices =
      sampledFamily(
          "balsa_cluster_notices",
          "The notices and alarms in balsactl cluster status, by kind.",
          "kind",
          "alarm");

  public final SampledGauge failuresTolerated =
      sampled(
          "balsa_cluster_failures_tolerated",
          "How many more voters may fail before writes stop; negative without a quorum.");

  public final SampledGauge configuredVoters =
      sampled(
          "balsa_cluster_configured_voters",
          "The number of voters that the cluster keeps by itself; 0 without --balsa-join.");

  public final SampledGauge paused =
      sampled(
          "balsa_cluster_autopilot_paused",
          "1 if an operator has paused automatic membership changes, otherwise 0.");

  public final SampledGauge waiting =
      sampled(
          "balsa_cluster_autopilot_waiting",
          "1 on the leader while automatic membership changes wait for something, otherwise 0;"
              + " balsactl cluster status says for what.");

  public final SampledGauge otherCluster =
      sampled(
          "balsa_cluster_name_conflict",
          "1 if this member finds another cluster of the same name at --balsa-join, otherwise 0.");

  public final Gauge certificateExpiry =
      gauge(
          "balsa_certificate_expiry_timestamp_seconds",
          "When the first certificate of the client or peer port expires, its CA included.",
          "port");

  ClusterMetrics(CollectorRegistry registry) {
    super(registry);
  }
}
