package dev.balsa.server.cluster.join;

import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.platform.logging.Log;
import java.util.concurrent.TimeUnit;

/** The alarm about another cluster of this name, or another history of this one. Agent only. */
final class OtherClusterAlarm {
  private static final Log LOG = Log.of(OtherClusterAlarm.class);
  private static final String KIND = "other-cluster";

  /** How long the alarm outlasts the last contact: three surveys of a healthy member. */
  private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(45);

  private final JoinContext context;
  private final MemberApi api;

  /** 0 for none. */
  private long otherCluster;

  private long seenNanos;
  private long loggedNanos;

  OtherClusterAlarm(JoinContext context, MemberApi api) {
    this.context = context;
    this.api = api;
  }

  /** Raises the alarm, or brings its text up to date: both sides may still take writes. */
  void raise(Lineage lineage) {
    Report other = lineage.other();
    String text =
        "another cluster has the same name; they are never merged: %s. Stop the side that you give up, and move its data away, which keeps them; or give it another --initial-cluster-token"
            .formatted(lineage.explain());
    seenNanos = context.now();
    if (otherCluster == 0 || seenNanos - loggedNanos > ALARM_NANOS) {
      loggedNanos = seenNanos;
      LOG.error(
          text,
          "cluster-id",
          Long.toHexString(api.cluster().clusterId()),
          "other-cluster-id",
          Long.toHexString(other.getClusterId()),
          "other-member",
          Reports.describe(other.getSelf()));
    }
    otherCluster = other.getClusterId();
    api.membership().reportOtherCluster(otherCluster);
    api.cluster().health().notice(KIND, lineage.explain());
  }

  void tick() {
    if (otherCluster != 0 && context.now() - seenNanos > ALARM_NANOS) {
      LOG.info(
          "the other cluster of this name no longer answers",
          "other-cluster-id",
          Long.toHexString(otherCluster));
      otherCluster = 0;
      api.membership().reportOtherCluster(0);
      api.cluster().health().clear(KIND);
    }
  }
}
