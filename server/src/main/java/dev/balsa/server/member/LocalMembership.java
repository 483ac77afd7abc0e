package dev.balsa.server.member;

import dev.balsa.raft.RaftRole;
import dev.balsa.raft.RaftStatus;
import dev.balsa.raft.node.Proposal;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.member.membership.AutopilotReport;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.member.membership.MembershipEntries;
import dev.balsa.server.member.membership.MembershipPolicy;
import dev.balsa.server.member.membership.ShrinkOutcome;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Update;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Handles the membership changes that clients request: checks a change, then proposes it. Only the
 * leader can decide on a promotion, because only it knows how far a learner has caught up; other
 * members forward the request.
 */
final class LocalMembership implements MembershipApi {

  private static final Log LOG = Log.of(LocalMembership.class);

  private final LocalClusterView cluster;
  private final RaftNode<?, ?> node;
  private final Clock clock;
  private final LocalWrites writes;
  private final PeerLink peers;
  private final MembershipPolicy policy;
  private final MembershipEntries entries;
  private final ClusterStatusReporter reporter;
  private final PromotionAnswers promotions;
  private final Metrics metrics;

  LocalMembership(
      LocalClusterView cluster,
      Clock clock,
      LocalWrites writes,
      PeerLink peers,
      MembershipPolicy policy,
      MembershipEntries entries,
      Autopilot autopilot,
      PromotionAnswers promotions,
      Metrics metrics) {
    this.cluster = cluster;
    this.node = cluster.node();
    this.clock = clock;
    this.writes = writes;
    this.peers = peers;
    this.policy = policy;
    this.entries = entries;
    this.reporter = autopilot.reporter();
    this.promotions = promotions;
    this.metrics = metrics;
  }

  @Override
  public void changeMembers(MemberChange change, CommandReply reply) {
    if (node.isStopped()) {
      reply.done(new CommandOutcome.Failed(EtcdError.STOPPED));
    } else {
      change(change, reply);
    }
  }

  @Override
  public EtcdError refusalOf(MemberChange change) {
    EtcdError fault = change instanceof MemberChange.Promote ? null : policy.checkQuorum(change);
    if (fault != null) {
      logRefusal(change, fault);
    }
    return fault;
  }

  @Override
  public void moveLeader(long target, Consumer<EtcdError> whenDone) {
    node.transferLeadership(
        target, failure -> whenDone.accept(failure == null ? null : NodeFailures.toError(failure)));
  }

  @Override
  public void setVoters(int voters, CommandReply reply) {
    if (voters < 1 || voters > AutopilotState.MAX_VOTERS) {
      throw new IllegalArgumentException("not a number of voters: " + voters);
    }
    writes.proposeUpdate(Update.newBuilder().setSetVoters(voters), Proposal.ANY_TERM, reply);
  }

  @Override
  public void shrinkTo(String name, Consumer<ShrinkOutcome> whenDone) {
    new Shrink(cluster, writes, this, clock, whenDone).keep(name);
  }

  @Override
  public void setPaused(boolean paused, CommandReply reply) {
    writes.proposeUpdate(Update.newBuilder().setSetPaused(paused), Proposal.ANY_TERM, reply);
  }

  @Override
  public String waitingFor() {
    return report().waitingFor();
  }

  @Override
  public ClusterStatus clusterStatus() {
    return reporter.local();
  }

  @Override
  public void queryClusterStatus(Consumer<ClusterStatus> whenKnown) {
    reporter.query(whenKnown);
  }

  @Override
  public void reportOtherCluster(long clusterId) {
    reporter.setOtherCluster(clusterId);
  }

  /** What this member tells the others about its autopilot. */
  AutopilotReport report() {
    return reporter.report();
  }

  /** What this member tells the others about health. */
  HealthReport healthReport() {
    return reporter.healthReport();
  }

  @Override
  public PeerQueryService queriesTo(long otherId) {
    return peers.queriesTo(otherId);
  }

  /** Promotes a learner to voter on this member, without forwarding the request. */
  void promoteHere(long learnerId, CommandReply reply) {
    if (node.isStopped()) {
      reply.done(new CommandOutcome.Failed(EtcdError.STOPPED));
    } else {
      MemberChange.Promote promote = new MemberChange.Promote(learnerId);
      whenProgressIsKnown(promote, status -> true, status -> decide(promote, status, reply));
    }
  }

  private void change(MemberChange change, CommandReply reply) {
    if (change instanceof MemberChange.Promote promote) {
      whenProgressIsKnown(
          promote,
          status -> status.leaderId() != 0,
          status -> {
            if (status.role() == RaftRole.LEADER) {
              decide(promote, status, reply);
            } else if (status.leaderId() == 0) {
              reply.done(new CommandOutcome.Failed(EtcdError.NO_LEADER));
            } else {
              CommandReply held = promotions.whenServing(promote.memberId(), reply);
              peers.promote(status.leaderId(), promote.memberId(), promote.token(), held);
            }
          });
      return;
    }
    EtcdError fault = policy.checkQuorum(change);
    if (fault != null) {
      refuse(change, fault, reply);
      return;
    }
    switch (change) {
      case MemberChange.Add _, MemberChange.Admit _ -> addWhenReachable(change, reply);
      case MemberChange.Remove remove ->
          remove(remove, policy.isSelf(remove) ? confirmedByStop(reply) : reply);
      case MemberChange.Update _, MemberChange.Relocate _ -> propose(change, reply);
      case MemberChange.Promote _ -> throw new AssertionError("the leader decides a promotion");
    }
  }

  /**
   * The others disconnect a removed member, so it may learn of its removal from their refusals
   * instead of the log. It then stops, and that is the success for which its client waits.
   */
  private CommandReply confirmedByStop(CommandReply reply) {
    return reply.instead(
        outcome -> {
          boolean removed = node.failure().getNow(null) instanceof MemberRemovedException;
          reply.done(removed ? policy.afterOwnRemoval() : outcome);
        });
  }

  /**
   * Of two voters, the one that stays has to commit the removal of the other. A leader of this
   * release ensures that itself ({@link dev.balsa.raft.RemovalHandover}), but etcd and older
   * releases do not.
   */
  private void remove(MemberChange.Remove change, CommandReply reply) {
    long staying = policy.lastVoterAfter(change);
    if (staying == 0 || staying == node.status().leaderId()) {
      propose(change, reply);
      return;
    }
    node.requestLeader(
        staying,
        failure -> {
          if (failure == null) {
            propose(change, reply);
          } else {
            refuse(change, NodeFailures.toError(failure), reply);
          }
        });
  }

  /**
   * Adds a member only if it can reach this one; otherwise a single-member cluster would lose its
   * quorum to the new member. A single member opens its peer port first, and refuses the change if
   * that fails.
   */
  private void addWhenReachable(MemberChange change, CommandReply reply) {
    peers.makeReachable(
        reachable -> {
          if (reachable) {
            propose(change, reply);
          } else {
            refuse(change, EtcdError.UNHEALTHY, reply);
          }
        });
  }

  /**
   * Passes on the state of consensus. A new leader first waits until the learner reports how much
   * of the log it has, unless there is no connection to it.
   */
  private void whenProgressIsKnown(
      MemberChange.Promote promote, Predicate<RaftStatus> suffices, Consumer<RaftStatus> next) {
    Predicate<RaftStatus> isProbed =
        status ->
            status.peers().stream()
                .noneMatch(
                    peer ->
                        peer.memberId() == promote.memberId()
                            && peer.matchIndex() == 0
                            && peer.state() == RaftStatus.PeerState.PROBE
                            && peers.isConnected(peer.memberId()));
    node.awaitRaftStatus(suffices.and(isProbed), next);
  }

  private void decide(MemberChange.Promote promote, RaftStatus status, CommandReply caller) {
    CommandReply reply =
        caller.instead(
            outcome -> {
              countPromotion(outcome);
              caller.done(outcome);
            });
    EtcdError fault = policy.checkPromotion(promote, status);
    if (fault == null) {
      propose(promote, promotions.whenServing(promote.memberId(), reply));
    } else {
      refuse(promote, fault, reply);
    }
  }

  private void countPromotion(CommandOutcome outcome) {
    if (!(outcome instanceof CommandOutcome.Failed failed)) {
      metrics.server.learnerPromoteSuccesses.inc();
    } else if (failed.error() != EtcdError.NOT_LEADER) {
      metrics.server.learnerPromoteFailures.labels(failed.error().text()).inc();
    }
  }

  private static void refuse(MemberChange change, EtcdError fault, CommandReply reply) {
    logRefusal(change, fault);
    reply.done(new CommandOutcome.Failed(fault));
  }

  private static void logRefusal(MemberChange change, EtcdError fault) {
    LOG.warn("rejected membership change", "change", change, "error", fault.text());
  }

  private void propose(MemberChange change, CommandReply reply) {
    Change.Builder automatic = MembershipEntries.automatic(change);
    if (automatic == null) {
      writes.proposeChange(entries.entryFor(change), reply);
    } else {
      writes.proposeAutomatic(automatic, Proposal.ANY_TERM, reply);
    }
  }
}
