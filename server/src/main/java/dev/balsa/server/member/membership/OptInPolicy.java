package dev.balsa.server.member.membership;

import dev.balsa.api.StatusResponse;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether an existing cluster starts to manage its own membership. Every member must be
 * able to apply the autopilot's entries, and all voters must ask for the same. A pure function.
 */
public final class OptInPolicy {

  private OptInPolicy() {}

  /**
   * Returns {@link Step.Enable}, or what is missing.
   *
   * @param voters the leader's {@code --balsa-voters}
   * @param statuses those of the other members that have responded
   */
  public static Step next(
      ClusterSnapshot cluster, long leaderId, int voters, Map<Long, StatusResponse> statuses) {
    for (MemberInfo member : cluster.members()) {
      String missing =
          member.id() == leaderId ? null : missing(member, statuses.get(member.id()), voters);
      if (missing != null) {
        return new Step.Wait("member " + member.label() + missing);
      }
    }
    int actual = (int) cluster.members().stream().filter(member -> !member.learner()).count();
    int restored = cluster.autopilot().voters();
    if (restored > 0) {
      return new Step.Enable(
          Math.max(restored, actual), "all voters of the restored cluster run with --balsa-join");
    }
    // The default must not cost an existing cluster two of its five voters.
    return actual > voters
        ? new Step.Wait(
            "the voters to restart with --balsa-voters %d: the cluster has that many, not %d"
                .formatted(actual, voters))
        : new Step.Enable(voters, "all voters run with --balsa-join");
  }

  private static String missing(MemberInfo member, StatusResponse status, int voters) {
    if (status == null) {
      return " to respond: start it, or remove it";
    }
    Optional<AutopilotReport> report = AutopilotReport.of(status);
    if (report.isEmpty()) {
      return " to be upgraded: its release cannot manage its own membership";
    } else if (member.learner() || report.get().voters() == voters) {
      return null;
    }
    return report.get().voters() == 0
        ? " to restart with --balsa-join"
        : " and the leader to agree on --balsa-voters: they have %d and %d"
            .formatted(report.get().voters(), voters);
  }
}
