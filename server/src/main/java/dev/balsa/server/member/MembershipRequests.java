package dev.balsa.server.member;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.RaftRole;
import dev.balsa.raft.RaftStatus;
import dev.balsa.raft.node.Proposal;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.ConfChangeCodec;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberJson;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Handles membership changes requested by clients: this member checks a request, then proposes it
 * like any other. The final decision is made when the change is applied, see {@link
 * dev.balsa.server.state.apply.MembershipApplier}.
 *
 * <p>Thread-safe. Only the leader can decide on a promotion, because only it knows how far a
 * learner has caught up: other members forward the whole request.
 */
final class MembershipRequests {

  /** How long a member must have been connected to count as healthy; etcd's number. */
  private static final long HEALTHY_NANOS = 5_000_000_000L;

  /**
   * The percentage of the leader's log that a learner must have before it may vote; etcd's number.
   */
  private static final long READY_PERCENT = 90;

  private static final int NO_LIMIT = -1;
  private static final Log LOG = Log.of(MembershipRequests.class);

  private final LocalReplica.Parts parts;
  private final BiConsumer<Proposal, CommandReply> submit;

  /**
   * @param submit proposes, and replies once the proposal is applied
   */
  MembershipRequests(LocalReplica.Parts parts, BiConsumer<Proposal, CommandReply> submit) {
    this.parts = parts;
    this.submit = submit;
  }

  /** Requests a change. */
  void change(MemberChange change, CommandReply reply) {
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
              parts.peers().promote(status.leaderId(), promote.memberId(), promote.token(), reply);
            }
          });
      return;
    }
    EtcdError fault = strictFault(change);
    if (fault == null && change instanceof MemberChange.Add) {
      addWhenReachable(change, reply);
    } else if (fault == null) {
      propose(change, reply);
    } else {
      refuse(change, fault, reply);
    }
  }

  /**
   * Adds a member only if it can reach this one; otherwise a single-member cluster would lose its
   * quorum to the new member. A single member opens its peer port first, and refuses the change if
   * that fails.
   */
  private void addWhenReachable(MemberChange change, CommandReply reply) {
    parts
        .peers()
        .makeReachable(
            reachable -> {
              if (reachable) {
                propose(change, reply);
              } else {
                refuse(change, EtcdError.UNHEALTHY, reply);
              }
            });
  }

  /** Promotes a learner to voter if this member leads; does not ask another member. */
  void promoteHere(MemberChange.Promote promote, CommandReply reply) {
    whenProgressIsKnown(promote, status -> true, status -> decide(promote, status, reply));
  }

  /**
   * Passes on the state of consensus. A new leader first waits until the learner tells how much of
   * the log it has, unless there is no connection to it.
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
                            && parts.peers().isConnected(peer.memberId()));
    parts.node().awaitRaftStatus(suffices.and(isProbed), next);
  }

  private void decide(MemberChange.Promote promote, RaftStatus status, CommandReply caller) {
    CommandReply reply =
        caller.instead(
            outcome -> {
              countPromotion(outcome);
              caller.done(outcome);
            });
    EtcdError fault = faultOf(promote, status);
    if (fault == null) {
      propose(promote, reply);
    } else {
      refuse(promote, fault, reply);
    }
  }

  private void countPromotion(CommandOutcome outcome) {
    if (!(outcome instanceof CommandOutcome.Failed failed)) {
      parts.metrics().server.learnerPromoteSuccesses.inc();
    } else if (failed.error() != EtcdError.NOT_LEADER) {
      parts.metrics().server.learnerPromoteFailures.labels(failed.error().text()).inc();
    }
  }

  private EtcdError faultOf(MemberChange.Promote promote, RaftStatus status) {
    if (status.role() != RaftRole.LEADER) {
      return EtcdError.NOT_LEADER;
    }
    boolean known = promote.memberId() == parts.memberId();
    for (RaftStatus.Peer peer : status.peers()) {
      if (peer.memberId() == promote.memberId()) {
        known = true;
        if (peer.matchIndex() * 100 < status.persistedIndex() * READY_PERCENT) {
          return EtcdError.LEARNER_NOT_READY;
        }
      }
    }
    if (!known) {
      return EtcdError.MEMBER_NOT_FOUND;
    }
    boolean votes =
        parts.cluster().snapshot().members().stream()
            .anyMatch(member -> member.id() == promote.memberId() && !member.learner());
    return votes ? EtcdError.MEMBER_NOT_LEARNER : strictFault(promote);
  }

  /** See {@link MembershipApi#refusalOf}. Only the leader judges a promotion. */
  EtcdError refusalOf(MemberChange change) {
    EtcdError fault = change instanceof MemberChange.Promote ? null : strictFault(change);
    if (fault != null) {
      logRefusal(change, fault);
    }
    return fault;
  }

  private EtcdError strictFault(MemberChange change) {
    if (!parts.membership().strict()) {
      return null;
    }
    long healthyTicks = HEALTHY_NANOS / parts.config().tickNanos();
    return new ReconfigurationCheck(
            parts.memberId(),
            parts.cluster().snapshot().members(),
            id -> parts.peers().connectedTicks(id) > 0,
            id -> parts.peers().connectedTicks(id) >= healthyTicks)
        .fault(change);
  }

  private static void refuse(MemberChange change, EtcdError fault, CommandReply reply) {
    logRefusal(change, fault);
    reply.done(new CommandOutcome.Failed(fault));
  }

  private static void logRefusal(MemberChange change, EtcdError fault) {
    LOG.warn("refused a change of members", "change", change, "error", fault.text());
  }

  private void propose(MemberChange change, CommandReply reply) {
    ConfChangeCodec.Decoded entry = entryFor(change);
    byte[] data = ConfChangeCodec.encode(entry);
    if (data.length > parts.config().maxRequestBytes()) {
      reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_LARGE));
      return;
    }
    submit.accept(new Proposal(entry.requestId(), EntryType.CONF_CHANGE, data), reply);
  }

  private ConfChangeCodec.Decoded entryFor(MemberChange change) {
    if (change instanceof MemberChange.Add add) {
      // A removed member's id cannot be used again, and the same URLs may come back within a
      // second.
      long now = parts.environment().clock().wallMillis();
      long any = MemberIds.memberId(add.peerUrls(), "", now);
      long id = add.observer() ? MemberIds.ofObserver(any) : MemberIds.ofOther(any);
      MemberInfo member = new MemberInfo(id, "", add.peerUrls(), List.of(), add.learner());
      return add.learner()
          ? entry(ConfChangeType.ADD_LEARNER_NODE, member, false, maxLearners(add))
          : entry(ConfChangeType.ADD_NODE, member, false, NO_LIMIT);
    } else if (change instanceof MemberChange.Update update) {
      List<String> urls = update.peerUrls();
      MemberInfo member = new MemberInfo(update.memberId(), "", urls, List.of(), false);
      return entry(ConfChangeType.UPDATE_NODE, member, false, NO_LIMIT);
    } else if (change instanceof MemberChange.Promote promote) {
      MemberInfo member = new MemberInfo(promote.memberId(), "", List.of(), List.of(), false);
      return entry(ConfChangeType.ADD_NODE, member, true, NO_LIMIT);
    }
    long id = ((MemberChange.Remove) change).memberId();
    return new ConfChangeCodec.Decoded(
        parts.node().nextRequestId(), ConfChangeType.REMOVE_NODE, id, new byte[0]);
  }

  /**
   * The limit of learners that the entry carries. Observers do not count, unless etcd members may
   * be in the cluster: they apply their own limit to all learners.
   */
  private int maxLearners(MemberChange.Add add) {
    int limit = parts.membership().maxLearners();
    if (parts.etcdMode().isOn()) {
      return limit;
    } else if (add.observer()) {
      return NO_LIMIT;
    }
    long observers =
        parts.cluster().snapshot().members().stream()
            .filter(member -> member.learner() && MemberIds.isObserver(member.id()))
            .count();
    return Math.toIntExact(limit + observers);
  }

  private ConfChangeCodec.Decoded entry(
      ConfChangeType type, MemberInfo member, boolean promote, int maxLearners) {
    byte[] context = MemberJson.encode(new MemberJson.Context(member, promote, maxLearners));
    return new ConfChangeCodec.Decoded(parts.node().nextRequestId(), type, member.id(), context);
  }
}
