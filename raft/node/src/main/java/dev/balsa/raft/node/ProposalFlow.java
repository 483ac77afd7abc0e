package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Message;
import dev.balsa.raft.ProposalResult;
import dev.balsa.raft.RaftCore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Brings proposals into the log, on this member or through the leader. Node agent only.
 *
 * <pre>
 *   no leader, or it transfers leadership  -> waits here for a leader, or for its timeout
 *   forwarded, and refused by the receiver -> proposed again at the next tick, or once there is a leader
 *   not sent: no connection to the leader  -> the same
 *   a membership change during another one -> proposed again at the next tick
 *   lost with its term (ProposalFence)     -> proposed again to the new leader
 *   forwarded without a fence, no answer   -> the client is told that the outcome is unknown: as soon as
 *                                             a new leader shows that it is lost (LostRequestDetector),
 *                                             else at its timeout
 * </pre>
 *
 * <p>No command is applied twice. The log does not detect the same command in two entries, so a
 * command is proposed again only if its earlier copy is certainly in no log and never will be. That
 * is the case if it did not leave this member, if it was bound to a term that is over, or if the
 * member that received it reports that it did not append it: messages between members do not arrive
 * twice ({@link Transport#send}), and members do not forward a proposal a second time. A proposal
 * whose outcome is unknown is never repeated. Once a client has been answered, its request is no
 * longer in {@link PendingRequests}, and a proposal that comes back is dropped.
 */
final class ProposalFlow {

  /** Proposals taken in one turn, so that ticks and messages are not delayed. */
  private static final int MAX_PROPOSALS_PER_TURN = 1_024;

  /** With more unapplied entries, the log counts as a queue of its own. */
  private static final int MAX_UNAPPLIED = 64;

  private final RaftCore core;
  private final NodeInbox<?> inbox;
  private final PendingRequests<?> pending;
  private final EntryCodec codec;
  private final NodeListener listener;
  private final LongSupplier applied;
  private final ProposalFence fence;
  private final ProposalPacer pacer = new ProposalPacer();

  /** Proposals of this member's clients, and those of each other member, which count as one. */
  private final FairQueue queue = new FairQueue();

  /** For each forwarded proposal in the queue a message with it alone. Never iterated. */
  private final IdentityHashMap<Proposal, Message> forwarded = new IdentityHashMap<>();

  /**
   * Proposals that came back or waited long for a leader. At most as many as {@link
   * PendingRequests} allows, because those without a waiting client are removed.
   */
  private final ArrayDeque<Proposal> again = new ArrayDeque<>();

  /** Membership changes that came while another one was under way; retried in order. */
  private final ArrayDeque<Proposal> changes = new ArrayDeque<>();

  /** A proposal taken from the inbox that could not be proposed yet; null if there is none. */
  private Proposal first;

  /** The latest proposal's request. */
  private long lastRequestId;

  /**
   * Whether returned proposals may be retried: once per tick, so that they do not bounce between
   * members.
   */
  private boolean againIsDue;

  /**
   * @param applied the index up to which this member has applied the log
   */
  ProposalFlow(
      NodeContext<?, ?> node, ProposalFence fence, LongSupplier applied, NodeListener listener) {
    this.core = node.core();
    this.inbox = node.inbox();
    this.pending = node.pending();
    this.codec = node.settings().codec();
    this.fence = fence;
    this.applied = applied;
    this.listener = listener;
  }

  /** Proposes the waiting requests if there is a leader. Returns how many were handled. */
  int run() {
    if (core.leaderId() == 0) {
      return 0;
    }
    sortInbox();
    if (!core.isLeader()) {
      return forward();
    }
    boolean contended = queue.isContended();
    if (contended && !isTimeForMore()) {
      return 0;
    }
    int count = propose(contended ? portion() : Long.MAX_VALUE);
    if (count > 0) {
      pacer.proposed(core.lastIndex());
    }
    return count;
  }

  private long portion() {
    return core.members().voters().size() > 1 ? ProposalPacer.PORTION : ProposalPacer.PORTION_ALONE;
  }

  /**
   * Forwards requests to the leader, which cannot tell this member's clients apart. So while they
   * compete, it gets only two portions at a time.
   */
  private int forward() {
    boolean contended = queue.isContended();
    if (contended && pending.isProposed(pacer.awaitedForwarded())) {
      inbox.awaitApplied(0);
      if (pending.isProposed(pacer.awaitedForwarded())) {
        return 0;
      }
    }
    int count = propose(contended ? ProposalPacer.PORTION_FORWARDED : Long.MAX_VALUE);
    if (count > 0) {
      pacer.forwarded(lastRequestId);
    }
    return count;
  }

  /**
   * Whether the log may take another portion. Entries in the log cannot be reordered, so while
   * clients compete it gets only a portion at a time.
   */
  private boolean isTimeForMore() {
    int portions = core.members().voters().size() > 1 ? 2 : 1;
    // Entries that another leader has cut off the log will never be applied.
    long awaited = Math.min(pacer.awaited(portions), core.lastIndex());
    if (applied.getAsLong() >= awaited) {
      return true;
    }
    inbox.awaitApplied(awaited);
    return applied.getAsLong() >= awaited;
  }

  private int propose(long room) {
    int count = 0;
    long cost = 0;
    for (Proposal next = next(); next != null; next = next()) {
      cost += FairQueue.costOf(next);
      lastRequestId = next.requestId();
      Message alone = forwarded.isEmpty() ? null : forwarded.remove(next);
      if (alone != null) {
        step(alone);
      } else if (isOutdated(next)) {
        pending.fail(next.requestId(), Failure.NOT_LEADER);
      } else if (pending.markProposed(next, fence.term())) {
        ProposalResult result = propose(next);
        if (result == ProposalResult.CONF_CHANGE_PENDING) {
          waitForChange(next);
        } else if (mustWait(result)) {
          pending.markNotProposed(next.requestId());
          first = next; // meanwhile others queue, at most as many as PendingRequests allows
          return count;
        }
        refuse(next.requestId(), result);
      }
      if (++count >= MAX_PROPOSALS_PER_TURN || cost >= room) {
        return count;
      }
    }
    return count;
  }

  private ProposalResult propose(Proposal next) {
    boolean stamped = core.isLeader() && next.type() == EntryType.NORMAL;
    ProposalResult result =
        core.propose(next.type(), stamped ? codec.stamp(next.data(), core.term()) : next.data());
    if (stamped && result != ProposalResult.ACCEPTED) {
      codec.onRefused();
    }
    return result;
  }

  /**
   * Handles proposals that another member forwarded to this one. While clients compete, they are
   * queued; if this member does not lead any more when it is their turn, they are returned.
   */
  void onForwarded(Message message) {
    RequestSource member = new RequestSource(message.from(), message.from());
    if (!queue.isContended() && forwarded.isEmpty()) {
      message.entries().forEach(entry -> queue.passed(member, entry.sizeBytes()));
      step(message);
      return;
    }
    for (Entry entry : message.entries()) {
      Proposal proposal = new Proposal(0, entry.type(), entry.data());
      forwarded.put(proposal, message.withEntries(List.of(entry)));
      queue.add(member, proposal, isLogBehind());
    }
  }

  private void step(Message message) {
    long last = core.lastIndex();
    core.step(core.isLeader() ? stamp(message) : message);
    if (core.lastIndex() == last) {
      codec.onRefused();
    }
  }

  /** Returns forwarded proposals as they go into the log. */
  @SuppressWarnings("ReferenceEquality")
  private Message stamp(Message proposals) {
    List<Entry> entries = proposals.entries();
    List<Entry> changed = null;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      byte[] data =
          entry.type() == EntryType.NORMAL ? codec.stamp(entry.data(), core.term()) : entry.data();
      if (data != entry.data()) {
        changed = changed == null ? new ArrayList<>(entries) : changed;
        changed.set(i, new Entry(entry.term(), entry.index(), entry.type(), data));
      }
    }
    return changed == null ? proposals : proposals.withEntries(changed);
  }

  /**
   * Whether the proposal is obsolete, or was meant for an earlier term. Some commands rest on what
   * only the leader of a term knows, such as that a lease has expired, and must not reach a later
   * leader: a member that was paused, and does not know that it lost leadership, finds all leases
   * expired when it resumes.
   */
  private boolean isOutdated(Proposal proposal) {
    if (proposal.leaderTerm() == Proposal.ANY_TERM) {
      return false;
    }
    return !(core.isLeader() && core.term() == proposal.leaderTerm())
        || (proposal.isObsolete() != null && proposal.isObsolete().test(core.unapplied()));
  }

  private Proposal next() {
    Proposal next = first;
    first = null;
    if (next == null && againIsDue) {
      next = again.poll();
      againIsDue = next != null;
    }
    return next != null ? next : queue.poll();
  }

  private void sortInbox() {
    for (Proposal next = inbox.pollProposal(); next != null; next = inbox.pollProposal()) {
      queue.add(pending.sourceOf(next.requestId()), next, isLogBehind());
    }
  }

  /** Whether the log, or the way to it, has work that delays what is proposed next. */
  private boolean isLogBehind() {
    return core.lastIndex() - applied.getAsLong() > MAX_UNAPPLIED
        || (!core.isLeader() && pending.size() > MAX_UNAPPLIED);
  }

  private static boolean mustWait(ProposalResult result) {
    return switch (result) {
      case NO_LEADER, LEADER_TRANSFERRING, UNCOMMITTED_LIMIT -> true;
      case ACCEPTED, FORWARDED, CONF_CHANGE_PENDING -> false;
    };
  }

  /**
   * Queues a membership change while another one is under way; it waits for its turn or its
   * timeout.
   */
  private void waitForChange(Proposal change) {
    if (pending.markNotProposed(change.requestId())) {
      changes.add(change);
    }
  }

  private void refuse(long requestId, ProposalResult result) {
    if (result == ProposalResult.UNCOMMITTED_LIMIT) {
      pending.fail(requestId, Failure.OVERLOADED);
    }
  }

  /** Takes back proposals of this member that their receiver did not append to its log. */
  void refused(Message message) {
    takeBack(message, message.refusal());
  }

  /** Takes back proposals of this member that were not sent. */
  void undelivered(Message message) {
    takeBack(message, ProposalResult.NO_LEADER);
  }

  /** Takes back proposals of this member that will never be committed. */
  void lost(List<Proposal> proposals) {
    again.addAll(proposals);
    againIsDue = true;
  }

  private void takeBack(Message message, ProposalResult why) {
    for (Entry entry : message.entries()) {
      try {
        long requestId = codec.requestIdOf(entry);
        if (!pending.isNewestProposal(requestId, message.logTerm())) {
          continue;
        }
        if (why == ProposalResult.CONF_CHANGE_PENDING) {
          waitForChange(new Proposal(requestId, entry.type(), entry.data()));
        } else if (why == ProposalResult.NO_LEADER || why == ProposalResult.LEADER_TRANSFERRING) {
          if (pending.markNotProposed(requestId)) {
            again.add(new Proposal(requestId, entry.type(), entry.data()));
          }
        } else {
          refuse(requestId, why);
        }
      } catch (IOException e) {
        // Not what this member sent. The waiting client gets a timeout.
        listener.log(
            Level.WARNING,
            "cannot decode returned proposal",
            null,
            "from",
            Long.toHexString(message.from()));
      }
    }
  }

  /** Lets returned proposals be retried, because a tick has passed. */
  void tick() {
    pacer.tick();
    againIsDue = true;
    again.addAll(changes);
    changes.clear();
  }

  /** Lets returned proposals be retried, because there is a leader. */
  void leaderIsKnown() {
    pacer.leaderIsKnown();
    againIsDue = true;
  }

  /**
   * Removes expired requests from the queues, so that they do not take the room of others: there
   * may be no leader, or the log may take no more for a while.
   */
  void expired() {
    if (core.leaderId() != 0) {
      queue.removeIf(
          each -> !forwarded.containsKey(each) && !pending.markNotProposed(each.requestId()));
      return;
    }
    sortInbox();
    for (Proposal next = queue.poll(); next != null; next = queue.poll()) {
      Message alone = forwarded.remove(next);
      if (alone != null) {
        step(alone);
      } else {
        again.add(next);
      }
    }
    again.removeIf(each -> !pending.markNotProposed(each.requestId()));
  }
}
