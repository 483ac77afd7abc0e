package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftStatus;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Transfers leadership to another member, and answers the callers that wait for it. Node agent
 * only.
 */
final class LeaderTransfer {

  private record Waiting(
      NodeInbox.Event.TransferRequest request, long successor, long deadlineTick) {}

  private final RaftCore core;
  private final Transport peers;
  private final int timeoutTicks;
  private final List<Waiting> waiting = new ArrayList<>();
  private long ticks;

  /**
   * @param timeoutTicks how long Raft tries: an election timeout
   */
  LeaderTransfer(RaftCore core, Transport peers, int timeoutTicks) {
    this.core = core;
    this.peers = peers;
    this.timeoutTicks = timeoutTicks;
  }

  void start(NodeInbox.Event.TransferRequest request) {
    if (!request.asksLeader() || core.isLeader()) {
      startHere(request);
    } else if (core.leaderId() == request.target()) {
      request.whenDone().accept(null);
    } else {
      await(request.target(), request);
    }
  }

  /**
   * Starts a transfer.
   *
   * @param target a voter; 0 for the most up-to-date one
   * @param whenDone gets null as soon as another member leads, or if there is no other candidate
   */
  void start(long target, Consumer<Failure> whenDone) {
    startHere(new NodeInbox.Event.TransferRequest(target, false, false, whenDone));
  }

  private void startHere(NodeInbox.Event.TransferRequest request) {
    long target = request.target();
    Consumer<Failure> whenDone = request.whenDone();
    if (!core.isLeader()) {
      whenDone.accept(target == 0 ? null : Failure.NOT_LEADER);
      return;
    }
    long successor = target == 0 ? closest() : target;
    if (successor == 0 || successor == core.memberId()) {
      whenDone.accept(null);
      return;
    }
    await(successor, request);
  }

  private void await(long successor, NodeInbox.Event.TransferRequest request) {
    core.transferLeadership(successor);
    waiting.add(new Waiting(request, successor, ticks + timeoutTicks));
  }

  /** The reachable voter with the most of the log; 0 if there is none. */
  private long closest() {
    Members members = core.members();
    long best = 0;
    long bestMatch = -1;
    for (RaftStatus.Peer peer : core.status().peers()) {
      boolean able =
          peer.recentlyActive()
              && members.voters().contains(peer.memberId())
              && peers.isConnected(peer.memberId());
      if (able && peer.matchIndex() > bestMatch) {
        best = peer.memberId();
        bestMatch = peer.matchIndex();
      }
    }
    return best;
  }

  boolean isPending() {
    return !waiting.isEmpty();
  }

  /** Called at each tick. */
  void tick() {
    ticks++;
    for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
      Waiting next = each.next();
      boolean futile = next.request().stops() && !peers.isConnected(next.successor());
      if (futile || ticks >= next.deadlineTick()) {
        each.remove();
        next.request().whenDone().accept(Failure.TRANSFER_TIMEOUT);
      }
    }
  }

  /** Completes the transfers that have reached their target. */
  void leaderIs(long leaderId) {
    for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
      Waiting next = each.next();
      long target = next.request().target();
      boolean there = target == 0 ? leaderId != core.memberId() : leaderId == target;
      if (there) {
        each.remove();
        next.request().whenDone().accept(null);
      }
    }
  }

  /** Fails the pending transfers, because the member stops. */
  void close() {
    List<Waiting> left = List.copyOf(waiting);
    waiting.clear();
    CloseSteps.forEach(left, each -> each.request().whenDone().accept(Failure.STOPPED));
  }
}
