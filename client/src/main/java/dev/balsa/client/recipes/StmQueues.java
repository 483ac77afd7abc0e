package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * One first-in, first-out queue for each key on which a client's {@link Stm}s compete. The queues
 * only prevent conflicts; the comparisons of each commit ensure its isolation. Thread-safe.
 *
 * <p>A ticket joins the queues of all its keys at once, so they all have the same order, and the
 * oldest ticket is first in each. It has its turn while it is first in all of them.
 */
final class StmQueues {

  /** A constant, because the first use of a lambda needs memory. */
  private static final BiConsumer<StmQueues, Ticket> REMOVE = StmQueues::remove;

  private final ClientEnvironment environment;
  private final long timeoutNanos;

  /** Changed under the monitor. Transactions that do not compete only look for their keys. */
  private final Map<Bytes, KeyQueue> queues = new ConcurrentHashMap<>();

  /** How many tickets have joined. Changed under the monitor. */
  private volatile long joined;

  StmQueues(ClientEnvironment environment, long timeoutNanos) {
    this.environment = environment;
    this.timeoutNanos = timeoutNanos;
  }

  /** Whether a write of these keys would overtake a ticket. */
  boolean hasAny(Set<Bytes> keys) {
    return !queues.isEmpty() && keys.stream().anyMatch(queues::containsKey);
  }

  /** The tickets of a key. Guarded by the queues' monitor. */
  private static final class KeyQueue {
    private final SequencedSet<Ticket> tickets = new LinkedHashSet<>();

    /** When it began, or the commit of one of its turns was last answered. */
    private long answeredNanos;

    private KeyQueue(long nowNanos) {
      answeredNanos = nowNanos;
    }
  }

  /** A place in the queues, for one turn. Only the thread of its call uses its methods. */
  final class Ticket {
    private final Set<Bytes> keys;

    /** Completes with keys that the turn need not read. */
    private final CompletableFuture<StmSnapshot> turn = new CompletableFuture<>();

    // Guarded by the queues' monitor.
    private long number;

    /** When it has joined, and later when it has got its turn. */
    private long sinceNanos;

    private volatile long joinedBeforeCommit;
    private volatile StmSnapshot afterCommit = StmSnapshot.NONE;
    private volatile boolean answered;
    private volatile boolean waitedFor;

    Ticket(Set<Bytes> keys) {
      this.keys = new LinkedHashSet<>(keys);
    }

    boolean covers(Set<Bytes> others) {
      return keys.containsAll(others);
    }

    /**
     * Waits for the turn. As in the client's other queues, waiting uses up no time while commits
     * are answered; see {@link #removeOverdue}.
     *
     * @param known what the turn starts from if there is no wait
     * @return otherwise, some keys as they were during the wait
     * @throws Stm.ConflictException if the thread is interrupted, which it stays
     */
    StmSnapshot await(StmSnapshot known) {
      if (join(this)) {
        return known;
      }
      for (long nanos = removeOverdue(this); !turn.isDone(); nanos = removeOverdue(this)) {
        if (Thread.currentThread().isInterrupted()) {
          throw new Stm.ConflictException("interrupted while the transaction waited for its turn");
        }
        environment.await(turn, nanos);
      }
      return turn.join();
    }

    /** Called before the commit is sent. */
    void committing() {
      joinedBeforeCommit = joined;
    }

    /** Leaves the keys as the commit has shown them to the next ticket. */
    void committed(StmSnapshot shown) {
      afterCommit = shown;
      answered = true;
    }

    /** Whether another ticket had to wait for this one, which has left. */
    boolean wasWaitedFor() {
      return waitedFor;
    }

    /** Ends the turn, or the wait for it. May be repeated. */
    void leave() {
      Recovery.run(REMOVE, StmQueues.this, this);
    }

    /**
     * A commit that was sent earlier may be older than the waiter's call. Its function could then
     * miss a write that its caller knows of, and throw, which no comparison would correct.
     */
    private StmSnapshot snapshotFor(Ticket waiter) {
      return waiter.number <= joinedBeforeCommit ? afterCommit : StmSnapshot.NONE;
    }
  }

  /** Returns whether the ticket has its turn at once. */
  private synchronized boolean join(Ticket ticket) {
    ticket.number = joined + 1;
    joined = ticket.number;
    ticket.sinceNanos = environment.nanoTime();
    for (Bytes key : ticket.keys) {
      queues.computeIfAbsent(key, _ -> new KeyQueue(ticket.sinceNanos)).tickets.add(ticket);
    }
    return isFirst(ticket) && ticket.turn.complete(StmSnapshot.NONE);
  }

  private boolean isFirst(Ticket ticket) {
    return ticket.keys.stream().allMatch(key -> queues.get(key).tickets.getFirst().equals(ticket));
  }

  private synchronized void remove(Ticket ticket) {
    for (Bytes key : ticket.keys) {
      queues.computeIfPresent(key, (_, queue) -> without(queue, ticket));
    }
    for (Bytes key : ticket.keys) {
      KeyQueue queue = queues.get(key);
      if (queue != null) {
        queue.answeredNanos = ticket.answered ? environment.nanoTime() : queue.answeredNanos;
        Ticket next = queue.tickets.getFirst();
        ticket.waitedFor = true;
        if (!next.turn.isDone() && isFirst(next)) {
          next.sinceNanos = environment.nanoTime();
          next.turn.complete(ticket.snapshotFor(next));
        }
      }
    }
  }

  private static KeyQueue without(KeyQueue queue, Ticket ticket) {
    queue.tickets.remove(ticket);
    return queue.tickets.isEmpty() ? null : queue;
  }

  /**
   * Ends each turn ahead of a waiter that has lasted for the request timeout, because its function
   * may be waiting for that thread. If no commit on its keys was answered for as long, the waiter
   * goes on without a turn: in an outage, the turns would time out one after the other.
   *
   * @return for how long it may wait
   */
  private synchronized long removeOverdue(Ticket waiter) {
    long now = environment.nanoTime();
    long turnNanos = 0;
    for (Bytes key : waiter.keys) {
      Ticket first = waiter.turn.isDone() ? null : queues.get(key).tickets.getFirst();
      if (first != null && first.turn.isDone() && now - first.sinceNanos >= timeoutNanos) {
        remove(first);
      } else if (first != null && first.turn.isDone()) {
        turnNanos = Math.max(turnNanos, now - first.sinceNanos);
      }
    }
    long unansweredNanos = now - waiter.sinceNanos;
    for (KeyQueue queue : waiter.keys.stream().map(queues::get).filter(Objects::nonNull).toList()) {
      unansweredNanos = Math.min(unansweredNanos, now - queue.answeredNanos);
    }
    if (unansweredNanos >= timeoutNanos && waiter.turn.complete(StmSnapshot.NONE)) {
      remove(waiter);
    }
    return timeoutNanos - Math.max(turnNanos, unansweredNanos);
  }
}
