package dev.balsa.server.member.membership;

import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.membership.ClusterObservation.Health;
import dev.balsa.server.member.membership.ClusterObservation.Observed;
import dev.balsa.server.state.apply.MemberProfile;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The rules by which a cluster keeps its configured number of voters. The first that applies wins:
 *
 * <pre>
 *   no voter runs with --balsa-join                 switch off
 *   paused, or a swap is in progress                wait
 *   the leader is stopping                          transfer leadership
 *   more voters than configured                     demote one, an absent one first
 *   a voter is lost, replaced or stopping           swap it with a current observer
 *   a voter with temporary data is stopping         demote it
 *   an observer is absent, replaced or has left     remove it
 *   nothing more can be done for a stopping member  release it
 *   fewer voters than configured                    promote a stable observer
 *   a voter has been slow for the voter timeout     swap it with a stable observer
 *   a zone has two voters more than another         swap one with a stable observer there
 * </pre>
 *
 * <p>A voter is lost when it is damaged, or has been silent, stalled, lagging or flapping for the
 * voter timeout. An observer with any of these problems, or a slow one, gets no vote, except that a
 * slow one is better than none.
 *
 * <p>[INVARIANT] No failure lowers the number of voters below the configured one: a voter that does
 * not respond loses its vote only to an observer that does.
 */
public enum VoterPolicy implements AutopilotPolicy {
  INSTANCE;

  @Override
  public Step next(ClusterObservation cluster) {
    return new Rules(cluster).next();
  }

  private record Rules(ClusterObservation cluster) {

    Step next() {
      if (cluster.voters().stream().allMatch(this::hasOptedOut)) {
        return new Step.Disable("no voter runs with --balsa-join");
      } else if (cluster.state().paused()) {
        return new Step.Wait("an operator to run balsactl cluster resume");
      } else if (cluster.state().isSwapping()) {
        return Step.NONE; // Raft ends it by itself
      }
      return transferLeadership()
          .or(this::demoteSurplus)
          .or(this::swap)
          .or(this::demoteLeaving)
          .or(this::removeObserver)
          .or(this::release)
          .or(this::promote)
          .or(this::swapSlow)
          .or(this::balanceZones)
          .orElseGet(() -> new Step.Wait(waitingFor()));
    }

    private boolean hasOptedOut(Observed voter) {
      MemberProfile profile = cluster.state().profiles().get(voter.id());
      return profile != null && !profile.managed() && !profile.replaced();
    }

    private Optional<Step> transferLeadership() {
      if (!cluster.state().profile(cluster.leaderId()).isStopping()) {
        return Optional.empty();
      }
      return LeaderPolicy.successor(cluster)
          .map(voter -> new Step.TransferLeadership(voter.id(), "the leader is stopping"));
    }

    /** A voter that an operator has added gets the time to start. */
    private Optional<Step> demoteSurplus() {
      if (cluster.voters().size() <= cluster.state().voters()) {
        return Optional.empty();
      }
      boolean allRespond = cluster.voters().stream().allMatch(Observed::isReachable);
      return followers()
          .filter(voter -> profile(voter).managed() || isLost(voter))
          .filter(voter -> allRespond || !voter.isReachable())
          .filter(this::leavesQuorum)
          .max(
              Comparator.comparing((Observed voter) -> profile(voter).isStopping())
                  .thenComparingLong(voter -> voter.isReachable() ? 0 : voter.silentNanos())
                  .thenComparing(voter -> voter.found().condition())
                  .thenComparingLong(voter -> votersInZoneOf(voter, 0))
                  .thenComparing(voter -> profile(voter).ephemeral()))
          .map(voter -> new Step.Demote(voter.id(), count()));
    }

    private Optional<Step> swap() {
      return outgoing()
          .flatMap(
              voter ->
                  candidate(Health.CURRENT, voter.id())
                      .map(next -> new Step.Swap(next.id(), voter.id(), problemOf(voter))));
    }

    /** The voter that should lose its vote first; the leader comes last. */
    private Optional<Observed> outgoing() {
      return first(cluster.voters(), this::isLost)
          .or(this::damagedLeaderWithoutSuccessor)
          .or(() -> followers().filter(voter -> profile(voter).isStopping()).findFirst())
          .or(() -> first(cluster.voters(), voter -> profile(voter).isStopping()));
    }

    /** No voter can take its leadership, so the observer that gets its vote has to. */
    private Optional<Observed> damagedLeaderWithoutSuccessor() {
      return cluster
          .member(cluster.leaderId())
          .filter(leader -> isDamaged(leader) && !leader.info().learner())
          .filter(leader -> LeaderPolicy.successor(cluster).isEmpty());
    }

    /** It will not return, and would count against the quorum of those that remain. */
    private Optional<Step> demoteLeaving() {
      return followers()
          .filter(voter -> isLeaving(voter) && leavesQuorum(voter))
          .findFirst()
          .map(
              voter ->
                  new Step.Demote(
                      voter.id(),
                      "it is stopping, its data are temporary, and no observer is current"));
    }

    private Optional<Step> removeObserver() {
      for (Observed observer : cluster.learners()) {
        String reason = reasonToRemove(observer);
        if (reason != null) {
          return Optional.of(new Step.Remove(observer.id(), reason));
        }
      }
      return Optional.empty();
    }

    private String reasonToRemove(Observed learner) {
      if (isReplaced(learner)) {
        return "it does not respond, and a new member has its name or address";
      } else if (cluster.state().isObserver(learner.info()) && isLeaving(learner)) {
        return "it is stopping, and its data are temporary";
      }
      return DamagePolicy.keepsAbsentMembers(cluster.alarms()) ? null : absenceOf(learner);
    }

    /** The timeout that an observer's absence has exceeded; null for none. */
    private String absenceOf(Observed learner) {
      long timeout = cluster.observerTimeoutNanos();
      if (!cluster.state().isObserver(learner.info())) {
        return null; // an operator's learner
      } else if (profile(learner).ephemeral() && isSilentFor(learner, voterTimeout())) {
        return "it was unreachable for --balsa-voter-timeout, and its data are temporary";
      } else if (timeout > 0 && isSilentFor(learner, timeout)) {
        return "it was unreachable for --balsa-observer-timeout";
      }
      return null;
    }

    /**
     * The entry also makes a quorum store that the preceding swap is committed, so that none of
     * them needs the old voters after a restart. A voter stays while a successor catches up.
     */
    private Optional<Step> release() {
      boolean successorIsComing = candidate(Health.LAGGING, 0).isPresent();
      List<Long> ids =
          cluster.members().stream()
              .filter(member -> profile(member).stage() == MemberProfile.Stage.STOPPING)
              .filter(member -> member.info().learner() || !successorIsComing)
              .map(Observed::id)
              .toList();
      boolean votes = cluster.voters().stream().anyMatch(voter -> ids.contains(voter.id()));
      String reason = votes ? "there is no observer to take a vote" : "it does not vote";
      return ids.isEmpty() ? Optional.empty() : Optional.of(new Step.Release(ids, reason));
    }

    private Optional<Step> promote() {
      return cluster.voters().size() < cluster.state().voters()
          ? candidate(Health.STABLE, 0).map(next -> new Step.Promote(next.id(), count()))
          : Optional.empty();
    }

    /** It would slow down all writes after the next failure, but that is not worth a zone. */
    private Optional<Step> swapSlow() {
      for (Observed voter : followers().filter(Observed::isSlow).toList()) {
        Optional<Observed> observer =
            candidate(Health.STABLE, voter.id())
                .filter(next -> !next.isSlow() && !next.candidacy().resting())
                .filter(next -> profile(voter).ephemeral() || !profile(next).ephemeral())
                .filter(
                    next -> votersInZoneOf(next, voter.id()) <= votersInZoneOf(voter, voter.id()));
        if (observer.isPresent() && isUnfitForTimeout(voter) && profile(voter).managed()) {
          return Optional.of(new Step.Swap(observer.get().id(), voter.id(), problemOf(voter)));
        }
      }
      return Optional.empty();
    }

    /** Otherwise every restart could leave another vote in the same zone. */
    private Optional<Step> balanceZones() {
      Optional<Observed> observer =
          candidate(Health.STABLE, 0).filter(next -> hasZone(next) && !next.isSlow());
      if (observer.isEmpty()
          || !cluster.voters().stream().allMatch(voter -> voter.health() == Health.STABLE)) {
        return Optional.empty();
      }
      Observed next = observer.get();
      return followers()
          .filter(voter -> hasZone(voter) && profile(voter).managed())
          .filter(voter -> profile(voter).ephemeral() || !profile(next).ephemeral())
          .filter(voter -> votersInZoneOf(voter, voter.id()) > votersInZoneOf(next, 0))
          .max(Comparator.comparingLong(voter -> votersInZoneOf(voter, 0)))
          .map(
              voter ->
                  new Step.Swap(
                      next.id(),
                      voter.id(),
                      "zone %s of voter %s has more voters than zone %s"
                          .formatted(
                              profile(voter).zone(), voter.info().label(), profile(next).zone())));
    }

    private boolean hasZone(Observed member) {
      return !profile(member).zone().isEmpty();
    }

    private String waitingFor() {
      String observer =
          candidate(Health.LAGGING, 0)
              .map(next -> "observer " + next.info().label() + " to catch up")
              .orElse("a new member");
      Optional<Observed> outgoing = outgoing();
      if (outgoing.isPresent()) {
        return observer + ": " + problemOf(outgoing.get());
      } else if (cluster.voters().size() < cluster.state().voters()) {
        return observer + ": " + count();
      }
      Optional<Observed> absent = first(cluster.voters(), voter -> voter.health() == Health.DOWN);
      if (absent.isPresent()) {
        return "voter " + absent.get().info().label() + " to return within --balsa-voter-timeout";
      }
      Optional<Observed> unfit = followers().filter(Observed::isLost).findFirst();
      if (unfit.isPresent()) {
        return "voter " + unfit.get().info().label() + " to recover within --balsa-voter-timeout";
      }
      Optional<Observed> kept = first(cluster.learners(), learner -> absenceOf(learner) != null);
      if (kept.isPresent()) {
        return "the tie of hashes to end before it removes observer " + kept.get().info().label();
      }
      return cluster.voters().size() > cluster.state().voters()
          ? "an operator to remove a voter that runs without --balsa-join: " + count()
          : "";
    }

    /**
     * The best observer for a vote: from the zone with the fewest voters, and with durable data.
     *
     * @param outgoingId a voter that does not count for its zone; 0 for none
     */
    private Optional<Observed> candidate(Health atLeast, long outgoingId) {
      return cluster.learners().stream()
          .filter(learner -> profile(learner).isEligible() && !learner.corrupt())
          .filter(learner -> learner.health().isAtLeast(atLeast))
          .filter(learner -> !learner.isLost() || isCatchingUp(learner, atLeast))
          .min(
              Comparator.comparing(Observed::isSlow)
                  .thenComparingLong(learner -> votersInZoneOf(learner, outgoingId))
                  .thenComparing(learner -> profile(learner).ephemeral())
                  .thenComparing(Observed::health, Comparator.reverseOrder()));
    }

    /** The cluster waits for a lagging observer, but not for one with another problem. */
    private static boolean isCatchingUp(Observed learner, Health required) {
      return required == Health.LAGGING && learner.found().condition() == Condition.LAGGING;
    }

    private long votersInZoneOf(Observed member, long exceptId) {
      String zone = profile(member).zone();
      return cluster.voters().stream()
          .filter(voter -> voter.id() != exceptId && profile(voter).zone().equals(zone))
          .count();
    }

    /** Whether a majority of the other voters responds. */
    private boolean leavesQuorum(Observed leaving) {
      long reachable =
          cluster.voters().stream()
              .filter(voter -> voter.id() != leaving.id() && voter.isReachable())
              .filter(voter -> voter.found().condition().canAcknowledge())
              .count();
      return reachable > (cluster.voters().size() - 1) / 2;
    }

    private String problemOf(Observed voter) {
      String problem;
      if (isReplaced(voter)) {
        problem = " does not respond, and a new member has its name or address";
      } else if (profile(voter).isStopping()) {
        problem = voter.isReachable() ? " is stopping" : " was stopped";
      } else if (isDamaged(voter)) {
        problem = " is damaged";
      } else if (isSilentFor(voter, voterTimeout())) {
        problem = " was unreachable for --balsa-voter-timeout";
      } else {
        Condition condition = voter.found().condition();
        problem =
            " was %s for --balsa-voter-timeout"
                .formatted(
                    condition == Condition.UNREACHABLE ? "mostly absent" : condition.label());
      }
      return "voter " + voter.info().label() + problem;
    }

    private String count() {
      int voters = cluster.voters().size();
      return "the cluster has %d voter%s and should have %d"
          .formatted(voters, voters == 1 ? "" : "s", cluster.state().voters());
    }

    private boolean isLost(Observed voter) {
      boolean unfit = isDamaged(voter) || (voter.isLost() && isUnfitForTimeout(voter));
      // The leader hands over first.
      return isReplaced(voter)
          || isSilentFor(voter, voterTimeout())
          || (unfit && voter.id() != cluster.leaderId());
    }

    private static boolean isDamaged(Observed member) {
      return member.found().condition() == Condition.DAMAGED;
    }

    private boolean isUnfitForTimeout(Observed voter) {
      return voter.unfitNanos() >= voterTimeout();
    }

    /**
     * An address belongs to one machine, but cloned machines have the same host name. So a name
     * alone counts only after the voter timeout, and not at all if running members share it.
     */
    private boolean isReplaced(Observed member) {
      if (!profile(member).replaced() || member.health() != Health.DOWN) {
        return false;
      }
      List<Observed> others =
          cluster.members().stream().filter(other -> other.id() != member.id()).toList();
      List<Observed> namesakes =
          others.stream()
              .filter(other -> other.info().name().equals(member.info().name()))
              .toList();
      boolean sameAddress =
          others.stream()
              .anyMatch(
                  other ->
                      !Collections.disjoint(other.info().peerUrls(), member.info().peerUrls()));
      return sameAddress
          || namesakes.isEmpty()
          || (isSilentFor(member, voterTimeout())
              && namesakes.stream().filter(Observed::isReachable).count() < 2);
    }

    private boolean isLeaving(Observed member) {
      return profile(member).ephemeral() && profile(member).isStopping();
    }

    private static boolean isSilentFor(Observed member, long nanos) {
      return !member.isReachable() && member.silentNanos() >= nanos;
    }

    private long voterTimeout() {
      return cluster.voterTimeoutNanos();
    }

    private Stream<Observed> followers() {
      return cluster.voters().stream().filter(voter -> voter.id() != cluster.leaderId());
    }

    private MemberProfile profile(Observed member) {
      return cluster.state().profile(member.id());
    }

    private static Optional<Observed> first(List<Observed> members, Predicate<Observed> test) {
      return members.stream().filter(test).findFirst();
    }
  }
}
