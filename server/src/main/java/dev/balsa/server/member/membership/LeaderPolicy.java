package dev.balsa.server.member.membership;

import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.membership.ClusterObservation.Health;
import dev.balsa.server.member.membership.ClusterObservation.Observed;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The rules by which a leader hands over, in every cluster. A pure function. The successor is a
 * voter that has the log and is neither lost nor stopping; the first rule that applies wins:
 *
 * <pre>
 *   the leader is damaged                any successor
 *   it has stood still for long          one that has got further
 *   ... for an election timeout          such a one that is not resting
 *   it is slow                           one that is neither resting nor slow
 *   it is resting                        such a one that is stable and has answered
 *   a voter has a higher priority        the same
 * </pre>
 *
 * <p>[INVARIANT] Leadership does not circle. A leader that hands over because of its disk, or is
 * deposed, rests afterwards, and is then chosen only by one that cannot go on at all; other moves
 * lead to a higher priority, or away from a resting member.
 */
public final class LeaderPolicy {

  /**
   * A decision to transfer leadership.
   *
   * @param rests whether the leader is not to be chosen again for a while
   */
  public record Handover(long memberId, String reason, boolean rests) {}

  private static final Comparator<Observed> BY_RANK =
      Comparator.comparing((Observed voter) -> !voter.isSlow())
          .thenComparing(voter -> !voter.candidacy().resting())
          .thenComparingInt(voter -> voter.candidacy().priority());

  private LeaderPolicy() {}

  /** The handover that is due, if any. */
  public static Optional<Handover> next(ClusterObservation cluster) {
    Observed leader = cluster.member(cluster.leaderId()).orElse(null);
    if (leader == null) {
      return Optional.empty(); // it has removed itself
    }
    Predicate<Observed> ahead = voter -> voter.candidacy().ahead();
    Predicate<Observed> rested = voter -> !voter.candidacy().resting();
    Predicate<Observed> fit = rested.and(voter -> !voter.isSlow());
    Predicate<Observed> proven =
        fit.and(voter -> voter.health() == Health.STABLE && voter.candidacy().known());
    Condition condition = leader.found().condition();
    String problem = "the leader is " + leader.found().describe();
    if (condition == Condition.STALLED || condition == Condition.LAGGING) {
      return to(cluster, ahead, problem, true);
    } else if (condition.isLost()) {
      return to(cluster, voter -> true, problem, true);
    } else if (cluster.voters().stream().anyMatch(ahead)) {
      return to(cluster, ahead.and(rested), "the leader is stalled", true);
    } else if (condition == Condition.SLOW) {
      return to(cluster, fit, problem, true);
    } else if (leader.candidacy().resting()) {
      return to(cluster, proven, "the leader was slow, stalled or absent a short time ago", false);
    }
    int own = leader.candidacy().priority();
    return to(
        cluster,
        proven.and(voter -> voter.candidacy().priority() > own),
        "it has a higher --balsa-leader-priority",
        false);
  }

  /** The best successor of a leader that has to go. */
  public static Optional<Observed> successor(ClusterObservation cluster) {
    return best(cluster, voter -> true);
  }

  /** The same, but only if it is better than another voter, so that the choice matters. */
  public static Optional<Observed> preferredSuccessor(ClusterObservation cluster) {
    return successor(cluster)
        .filter(
            best ->
                cluster.voters().stream()
                    .filter(other -> other.id() != cluster.leaderId())
                    .anyMatch(other -> other.isLost() || BY_RANK.compare(best, other) > 0));
  }

  private static Optional<Handover> to(
      ClusterObservation cluster, Predicate<Observed> suits, String reason, boolean rests) {
    return best(cluster, suits).map(voter -> new Handover(voter.id(), reason, rests));
  }

  private static Optional<Observed> best(ClusterObservation cluster, Predicate<Observed> suits) {
    return cluster.voters().stream()
        .filter(voter -> voter.id() != cluster.leaderId())
        .filter(voter -> voter.health().isAtLeast(Health.CURRENT))
        .filter(voter -> !voter.isLost() && !voter.corrupt() && !voter.candidacy().stopping())
        .filter(voter -> !cluster.state().profile(voter.id()).isStopping())
        .filter(suits)
        .max(BY_RANK.thenComparing(Observed::health));
  }
}
