package dev.balsa.server.member.membership;

import dev.balsa.api.StatusResponse;
import dev.balsa.server.member.membership.ClusterObservation.Health;
import dev.balsa.server.member.membership.ClusterObservation.Observed;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.VoterSource;
import java.util.Map;
import java.util.Optional;

/** Decides about healthy members that could add a tolerated failure by voting. Pure functions. */
public final class GrowthPolicy {

  private GrowthPolicy() {}

  /**
   * Whether the number of voters follows the settings, and enough members are there to raise it.
   *
   * @param asked the leader's {@code --balsa-voters}
   */
  public static boolean mayRaise(ClusterObservation cluster, int asked) {
    AutopilotState state = cluster.state();
    return state.source() == VoterSource.SETTINGS
        && !state.paused()
        && tolerated(Math.min(asked, possibleVoters(cluster, Health.CURRENT)))
            > tolerated(state.voters());
  }

  /**
   * Raises the number to the lowest that a voter or a responding observer asks for, if that adds a
   * tolerated failure.
   *
   * @param statuses those of the other members that have responded
   */
  public static Step next(
      ClusterObservation cluster, int asked, Map<Long, StatusResponse> statuses) {
    int lowest = asked;
    for (Observed member : cluster.members()) {
      int own =
          Optional.ofNullable(statuses.get(member.id()))
              .flatMap(AutopilotReport::of)
              .map(AutopilotReport::voters)
              .orElse(0);
      if (member.id() != cluster.leaderId() && (own > 0 || !member.info().learner())) {
        lowest = Math.min(lowest, own);
      }
    }
    return mayRaise(cluster, lowest)
        ? new Step.Raise(lowest, "the members' settings ask for more, and no operator has set it")
        : Step.NONE;
  }

  /** Says which failures the members without a vote could cover, and how; empty for none. */
  public static Optional<String> advice(ClusterObservation cluster) {
    AutopilotState state = cluster.state();
    int voters = cluster.voters().size();
    int failures = tolerated(possibleVoters(cluster, Health.STABLE));
    int wanted = 2 * failures + 1;
    boolean promotes = state.enabled() && !state.paused() && state.voters() > voters;
    if (failures <= tolerated(voters) || promotes) {
      return Optional.empty();
    }
    String remedy;
    if (!state.enabled()) {
      remedy = "run balsactl member promote for the learners";
    } else if (state.voters() > voters) {
      remedy = "run balsactl cluster resume";
    } else {
      remedy =
          "run balsactl cluster set-voters %d (in Java: ClusterAdmin.setVoters(%d))"
              .formatted(wanted, wanted);
    }
    return Optional.of(
        "%d of %d members vote%s, so the cluster survives %s; with %d voters it would survive %s: %s"
            .formatted(
                voters,
                cluster.members().size(),
                voters == 1 ? "s" : "",
                failures(tolerated(voters)),
                wanted,
                failures(failures),
                remedy));
  }

  private static String failures(int count) {
    return switch (count) {
      case 0 -> "no failure of a voter";
      case 1 -> "one failure";
      default -> count + " failures";
    };
  }

  private static int possibleVoters(ClusterObservation cluster, Health atLeast) {
    AutopilotState state = cluster.state();
    long spare =
        cluster.learners().stream()
            .filter(each -> each.health().isAtLeast(atLeast) && !each.isLost() && !each.corrupt())
            .filter(
                each ->
                    state.enabled()
                        ? state.profile(each.id()).isEligible()
                        : !MemberIds.isObserver(each.id()))
            .count();
    return (int) Math.min(AutopilotState.MAX_VOTERS, cluster.voters().size() + spare);
  }

  private static int tolerated(int voters) {
    return (voters - 1) / 2;
  }
}
