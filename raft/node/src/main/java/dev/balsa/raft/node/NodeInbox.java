package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Message;
import dev.balsa.raft.RaftStatus;
import dev.balsa.raft.SnapshotMetadata;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;

/**
 * The queues of the node agent: proposals, reads and events. Any thread adds; the node agent
 * drains.
 *
 * <p>Each queue is bounded and refuses when full; callers never block.
 */
final class NodeInbox<V> {

  /** Reads that may queue for a round; further ones are answered with an overload error. */
  static final int MAX_READS = 65_536;

  /** Health checks that may queue; they do not take the room of clients, nor the other way. */
  private static final int MAX_HEALTH_CHECKS = 1_024;

  /**
   * Messages and events that may queue; further messages from peers are dropped, as a network might
   * drop them.
   */
  static final int MAX_EVENTS = 8_192;

  private final MpscAtomicArrayQueue<Proposal> proposals;
  private final MpscAtomicArrayQueue<ReadCallback<V>> reads = new MpscAtomicArrayQueue<>(MAX_READS);
  private final MpscAtomicArrayQueue<ReadCallback<V>> healthChecks =
      new MpscAtomicArrayQueue<>(MAX_HEALTH_CHECKS);

  /**
   * Notices from this member's own agents, which must not be lost. Not limited, because there are
   * few: one per membership change, a handful per checkpoint.
   */
  private final ConcurrentLinkedQueue<Event> notices = new ConcurrentLinkedQueue<>();

  private final MpscAtomicArrayQueue<PeerEvent> events = new MpscAtomicArrayQueue<>(MAX_EVENTS);

  private final Runnable wakeNode;
  private final Runnable wakeForReads = this::wakeForReads;

  /** See {@link #awaitApplied}. */
  private volatile long awaitedIndex = Long.MAX_VALUE;

  /** See {@link #deferReads}. */
  private volatile boolean readsDeferred;

  /** Whether the node agent has stopped and answers no more reads. */
  private volatile boolean closed;

  /**
   * @param wakeNode wakes the node agent
   */
  NodeInbox(int maxProposals, Runnable wakeNode) {
    this.wakeNode = wakeNode;
    proposals = new MpscAtomicArrayQueue<>(maxProposals);
  }

  boolean offer(Proposal proposal) {
    return proposals.offer(proposal);
  }

  /**
   * Queues a read for the next round; false if the queue is full. Reads that arrive after the node
   * agent has stopped are refused here: this method checks {@link #closed} after adding, and {@link
   * #closeReads} empties the queue after setting it, so one of them always sees the read.
   */
  boolean offer(ReadCallback<V> read) {
    boolean taken = (read.isHealthCheck() ? healthChecks : reads).offer(read);
    if (taken && closed) {
      refuseReads();
    } else if (taken && !readsDeferred) {
      read.wake(wakeForReads);
    }
    return taken;
  }

  private void wakeForReads() {
    if (!readsDeferred && (!reads.isEmpty() || !healthChecks.isEmpty())) {
      wakeNode.run();
    }
  }

  /**
   * Sets whether new reads leave the node agent asleep, because it cannot take them yet and has a
   * turn when it can. After it has turned this off, it must look for reads. Node agent.
   */
  void deferReads(boolean defer) {
    if (readsDeferred != defer) {
      readsDeferred = defer;
    }
  }

  /** Refuses the queued reads and all later ones, because the node agent stops. */
  void closeReads() {
    closed = true;
    refuseReads();
  }

  /**
   * Synchronized because only one thread at a time may take from the queue; the node agent no
   * longer does.
   */
  private synchronized void refuseReads() {
    CloseSteps.drain(this::pollRead, read -> read.onFailure(Failure.STOPPED));
  }

  /** Queues an event from the network; false if it had to be dropped. */
  boolean offer(PeerEvent event) {
    return events.offer(event);
  }

  /** Queues a notice from one of this member's own agents. */
  void post(Event notice) {
    notices.add(notice);
    wakeNode.run();
  }

  /** Notes that this member has applied the log up to an index. Apply agent. */
  void applied(long index) {
    if (index >= awaitedIndex) {
      awaitedIndex = Long.MAX_VALUE;
      wakeNode.run();
    }
  }

  /**
   * Wakes the node agent when an index is applied. That may have happened just before the call, so
   * the caller must check again afterwards. Node agent.
   */
  void awaitApplied(long index) {
    awaitedIndex = index;
  }

  Event pollNotice() {
    return notices.poll();
  }

  Proposal pollProposal() {
    return nextOf(proposals);
  }

  /** The next read; health checks come first. */
  ReadCallback<V> pollRead() {
    ReadCallback<V> check = nextOf(healthChecks);
    return check != null ? check : nextOf(reads);
  }

  int drainEvents(Consumer<PeerEvent> handler, int limit) {
    return events.isEmpty() ? 0 : events.drain(handler::accept, limit);
  }

  /**
   * The next element; null if there is none. Most queues are empty in most turns, and asking first
   * takes a tenth of the steps of a poll.
   */
  static <T> T nextOf(MessagePassingQueue<T> queue) {
    return queue.isEmpty() ? null : queue.poll();
  }

  /** An event of the network for the node agent. May be dropped. */
  sealed interface PeerEvent {

    /** A message from another member. */
    record FromPeer(Message message) implements PeerEvent {}

    /** A message to another member was probably lost. */
    record PeerUnreachable(long memberId) implements PeerEvent {}

    /** The process of another member has probably ended. */
    record PeerGone(long memberId) implements PeerEvent {}

    /** A message with proposals was not sent. */
    record Undelivered(Message message) implements PeerEvent {}
  }

  /** A notice for the node agent from this member's own agents. Never dropped. */
  sealed interface Event {

    /** A notice that {@link Snapshots} handles. */
    sealed interface ForSnapshots extends Event {}

    /** The store snapshot for another member was made at this index. */
    record SnapshotMade(long memberId, long index) implements ForSnapshots {}

    /** A snapshot transfer to another member has succeeded or failed. */
    record SnapshotEnded(long memberId, boolean ok) implements ForSnapshots {}

    /** A snapshot of another member's store has begun to arrive. */
    record SnapshotArriving() implements Event {}

    /**
     * A snapshot of another member's store is durable on this member, with the message that came
     * with it.
     */
    record SnapshotArrived(Message message, Snapshot snapshot) implements ForSnapshots {}

    /** The apply agent has installed the snapshot: the member list is now the snapshot's. */
    record SnapshotInstalled() implements Event {}

    /**
     * A request to transfer leadership.
     *
     * @param target 0 for the most up-to-date voter
     * @param asksLeader whether a follower passes the request on
     * @param stops whether this member stops afterwards, and so waits only for a connected
     *     successor
     * @param whenDone gets null when the transfer is complete, else the error
     */
    record TransferRequest(
        long target, boolean asksLeader, boolean stops, Consumer<Failure> whenDone)
        implements Event {}

    /**
     * The apply agent has applied a membership change; Raft follows.
     *
     * @param reply answers the client; runs on the apply thread once Raft has the change, too
     */
    record ConfApplied(long index, Reconfiguration result, Runnable reply) implements Event {}

    /**
     * A request for the state of consensus; answered on the node agent's thread.
     *
     * @param suffices whether a state says what the caller needs to know; see {@link
     *     StatusRequests}
     */
    record StatusRequest(Predicate<RaftStatus> suffices, Consumer<RaftStatus> reply)
        implements Event {}

    /** Enough entries were applied that the log may be cut, once the store is flushed. */
    record CheckpointDue(long index, long term) implements ForSnapshots {}

    /** Entries were read from the log on disk for a member that lags. */
    record EntriesRead(long memberId, List<Entry> entries) implements ForSnapshots {}

    /** The store has everything up to the mark on disk. */
    record StoreFlushed(SnapshotMetadata mark) implements ForSnapshots {}
  }
}
