package dev.balsa.server.member;

import dev.balsa.raft.node.Proposal;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.member.membership.ShrinkOutcome;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.VoterSource;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Stored;
import dev.balsa.server.state.command.AutopilotProto.Update;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One attempt to make one member the only one, on the member that got the request. Each step
 * follows from the member list, so any member can continue after a failure, under a leader of any
 * release:
 *
 * <pre>
 *   the number of voters is not 1   let the kept member lead, and set it; the autopilot demotes
 *   another member has the vote     swap the two
 *   there are other observers       remove them as an operator does, so that they stay out
 *   only this member is left over   remove it, last, because it then stops
 * </pre>
 *
 * <p>The steps run one after another, on any thread.
 */
final class Shrink {

  private static final Log LOG = Log.of(Shrink.class);

  /** Less than the default timeout of a client, which would otherwise never see the reason. */
  private static final long ATTEMPT_NANOS = 3_000_000_000L;

  private static final long PAUSE_NANOS = 50_000_000L;

  private final LocalClusterView cluster;
  private final LocalWrites writes;
  private final MembershipApi membership;
  private final Clock clock;
  private final Consumer<ShrinkOutcome> whenDone;
  private final long startNanos;
  private final long startIndex;

  Shrink(
      LocalClusterView cluster,
      LocalWrites writes,
      MembershipApi membership,
      Clock clock,
      Consumer<ShrinkOutcome> whenDone) {
    this.cluster = cluster;
    this.writes = writes;
    this.membership = membership;
    this.clock = clock;
    this.whenDone = whenDone;
    startNanos = clock.nanoTime();
    startIndex = cluster.status().appliedIndex();
  }

  /** Begins with the member that has this name or hexadecimal ID. */
  void keep(String name) {
    List<MemberInfo> members = cluster.members();
    List<MemberInfo> named =
        members.stream()
            .filter(MemberInfo::isStarted)
            .filter(each -> each.name().equals(name) || Long.toHexString(each.id()).equals(name))
            .toList();
    if (named.size() == 1) {
      step(named.getFirst());
    } else {
      refuse(
          "%s has the name \"%s\": give the name or the ID of one of %s"
              .formatted(
                  named.isEmpty() ? "no member" : "more than one member", name, labels(members)));
    }
  }

  private void step(MemberInfo kept) {
    ClusterSnapshot now = cluster.state().cluster().snapshot();
    AutopilotState state = now.autopilot();
    List<MemberInfo> others =
        now.members().stream().filter(each -> each.id() != kept.id()).toList();
    List<MemberInfo> voting = others.stream().filter(each -> !each.learner()).toList();
    Optional<String> refusal = others.isEmpty() ? Optional.empty() : refusal(now, kept, others);
    Condition health = healthOf(kept);
    if (refusal.isPresent()) {
      refuse(refusal.get());
    } else if (!others.isEmpty() && !health.canAcknowledge()) {
      String problem = "member %s is %s: start or repair it, or keep another one";
      retry(kept, new ShrinkOutcome.Refused(problem.formatted(kept.label(), health.label())));
    } else if (state.enabled() && state.source() != VoterSource.SHRINK) {
      leadAndSetOneVoter(kept);
    } else if (others.isEmpty()) {
      done(kept, membership.clusterStatus());
    } else if (state.isSwapping() || now.members().stream().filter(m -> !m.learner()).count() > 1) {
      retryUntil(kept, "the leader to leave only one voter");
    } else if (!voting.isEmpty()) {
      swapIfCurrent(kept, voting.getFirst(), now);
    } else {
      remove(kept, others.stream().min(Comparator.comparing(this::isSelf)).orElseThrow());
    }
  }

  private static Optional<String> refusal(
      ClusterSnapshot now, MemberInfo kept, List<MemberInfo> others) {
    AutopilotState state = now.autopilot();
    if (others.size() == now.members().size()) {
      return Optional.of("member " + kept.label() + " has been removed");
    } else if (!state.enabled()) {
      return Optional.of(
          "it does not manage its own membership: run all voters with --balsa-join, or use"
              + " balsactl member remove");
    } else if (state.paused()) {
      return Optional.of("membership changes are paused: run balsactl cluster resume first");
    } else if (!state.profile(kept.id()).managed()) {
      return Optional.of("member " + kept.label() + " runs without --balsa-join");
    } else if (state.profile(kept.id()).ephemeral()
        && others.stream().anyMatch(each -> !state.profile(each.id()).ephemeral())) {
      return Optional.of(
          "the data of member " + kept.label() + " end with its process: keep one whose data last");
    }
    return Optional.empty();
  }

  private Condition healthOf(MemberInfo kept) {
    return membership.clusterStatus().getMembersList().stream()
        .filter(each -> each.getId() == kept.id())
        .flatMap(each -> Condition.of(each.getHealth()).stream())
        .findFirst()
        .orElse(Condition.UNREACHABLE);
  }

  /** The leader keeps its vote. If the transfer fails, a swap puts that right later. */
  private void leadAndSetOneVoter(MemberInfo kept) {
    if (kept.learner() || cluster.status().leaderId() == kept.id()) {
      setOneVoter(kept);
    } else {
      cluster.node().requestLeader(kept.id(), _ -> setOneVoter(kept));
    }
  }

  private void setOneVoter(MemberInfo kept) {
    Update.Builder update = Update.newBuilder().setSetVoters(1).setSource(Stored.Source.SHRINK);
    writes.proposeUpdate(update, Proposal.ANY_TERM, outcome -> next(kept, outcome));
  }

  /** Writes would stop until a voter that lags has caught up. */
  private void swapIfCurrent(MemberInfo kept, MemberInfo voter, ClusterSnapshot now) {
    Runnable swap =
        () -> {
          Autopilot.log(
              "giving a voter's vote to an observer",
              kept.label(),
              "an operator shrinks the cluster to it, and " + voter.label() + " has the vote");
          writes.proposeAutomatic(
              Autopilot.change(Change.Kind.SWAP, kept.id(), now).setOther(voter.id()),
              Proposal.ANY_TERM,
              outcome -> next(kept, outcome));
        };
    if (isSelf(kept)) {
      swap.run();
      return;
    }
    membership
        .queriesTo(kept.id())
        .status(
            status -> {
              if (status != null && status.getRaftAppliedIndex() >= startIndex) {
                swap.run();
              } else {
                retryUntil(kept, "member " + kept.label() + " to catch up");
              }
            });
  }

  private void remove(MemberInfo kept, MemberInfo observer) {
    LOG.info("removing a member to shrink the cluster", "member", observer.label());
    // A member that has left no longer hears from the kept one.
    ClusterStatus before = membership.clusterStatus();
    membership.changeMembers(
        new MemberChange.Remove(observer.id()),
        outcome -> {
          if (isSelf(observer) && !(outcome instanceof CommandOutcome.Failed)) {
            done(kept, before);
          } else {
            next(kept, outcome);
          }
        });
  }

  private void next(MemberInfo kept, CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      retryUntil(kept, "a membership change to succeed (" + failed.error().text() + ")");
    } else {
      cluster.node().awaitRaftStatus(_ -> true, _ -> step(kept));
    }
  }

  private void retryUntil(MemberInfo kept, String what) {
    retry(kept, new ShrinkOutcome.Unfinished(what));
  }

  /** Takes another step after a pause, or ends with this outcome if the time is up. */
  private void retry(MemberInfo kept, ShrinkOutcome otherwise) {
    long nowNanos = clock.nanoTime();
    if (nowNanos - startNanos >= ATTEMPT_NANOS || cluster.node().isStopped()) {
      whenDone.accept(otherwise);
    } else {
      cluster
          .node()
          .awaitRaftStatus(_ -> clock.nanoTime() - nowNanos >= PAUSE_NANOS, _ -> step(kept));
    }
  }

  private void done(MemberInfo kept, ClusterStatus seen) {
    var only = seen.getMembersList().stream().filter(each -> each.getId() == kept.id()).toList();
    whenDone.accept(
        new ShrinkOutcome.Done(seen.toBuilder().clearMembers().addAllMembers(only).build()));
  }

  private void refuse(String reason) {
    whenDone.accept(new ShrinkOutcome.Refused(reason));
  }

  private boolean isSelf(MemberInfo member) {
    return member.id() == cluster.memberId();
  }

  private static String labels(List<MemberInfo> members) {
    return members.stream().map(MemberInfo::label).collect(Collectors.joining(", "));
  }
}
