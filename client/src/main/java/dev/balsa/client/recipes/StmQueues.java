package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.WinStreaks;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The queues in which one client's competing {@link Stm} transactions take turns. They only prevent
 * conflicts; the comparisons of each commit still ensure its isolation. Thread-safe.
 *
 * <p>A transaction that has conflicted claims its keys, and so gives each a queue, which others
 * join when they reach the key. It gets its turn on all its keys at once, when no running or older
 * transaction has a conflicting claim. So it never waits during its turn, and the oldest always
 * gets on. Readers of a key share their turns. A function may wait for anything, even for a
 * transaction behind it, so one that takes too long loses its turn, but not its age.
 *
 * <p>Waiting in a read saves a run of the function. But the function may hold a lock or a pooled
 * connection there, for which each one before it would wait until it loses its turn. So once a turn
 * is lost, transactions wait only between the runs of their functions for a while.
 */
final class StmQueues {

  /** For how long a function keeps its turn, beyond twice the time of its last run. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long MAX_RUN_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** For how long no read waits after a function has lost its turn. */
  private static final long NO_WAIT_IN_READS_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * After this many turns without a write, new readers of a key no longer count as writers. A
   * setting that all transactions read would otherwise keep them in single file after one change.
   */
  private static final int TURNS_UNTIL_SHARED = 5;

  // Constants, because the first use of a lambda needs memory.
  private static final Consumer<StmQueues> EVICT = StmQueues::evictOverdue;
  private static final BiConsumer<StmQueues, Ticket> END_TURN = StmQueues::endTurn;

  /** What a transaction does with a key. */
  enum Access {
    READ,
    WRITE,
    /** Its function is about to read the key, and may go on to write it. */
    UNKNOWN
  }

  /** What a turn starts with: keys that it need not read, and a pause for other clients. */
  private record Handover(StmSnapshot snapshot, long pauseNanos) {
    static final Handover NOTHING = new Handover(StmSnapshot.NONE, 0);
  }

  private final ClientEnvironment environment;
  private final WinStreaks<Bytes> streaks = new WinStreaks<>();

  /** Transactions that do not compete only look here, which needs no monitor. */
  private final Map<Bytes, KeyQueue> queues = new ConcurrentSkipListMap<>();

  /** Orders the events of tickets. Guarded by this, like all changes of queues and claims. */
  private long clock;

  /** Whether a look for overdue functions is scheduled. */
  private boolean watched;

  private volatile long readsWaitFromNanos;

  StmQueues(ClientEnvironment environment) {
    this.environment = environment;
    readsWaitFromNanos = environment.nanoTime();
  }

  /** The transactions that have claimed a key. */
  private static final class KeyQueue {
    final NavigableSet<Ticket> waiting = new TreeSet<>(Comparator.comparingLong(it -> it.number));

    /** Either one writer, or readers. */
    final Map<Thread, Ticket> running = new LinkedHashMap<>();

    final AtomicInteger turnsSinceWrite = new AtomicInteger(TURNS_UNTIL_SHARED);

    boolean isWritten() {
      return turnsSinceWrite.get() < TURNS_UNTIL_SHARED;
    }

    boolean isExclusive(Access access) {
      return access == Access.WRITE || (access == Access.UNKNOWN && isWritten());
    }
  }

  /** One call's place in the queues. Only the thread of that call uses its methods. */
  final class Ticket {
    private final Thread thread = Thread.currentThread();

    /** It runs on all of these keys, or waits for all of them. */
    private final Map<Bytes, Access> claims = new LinkedHashMap<>();

    /** Its age on the clock; 0 until it first claims a key. */
    private long number;

    private long waitingSince;
    private long committingSince;
    private long committingSinceNanos;
    private CompletableFuture<Handover> turn;
    private Handover forNext = Handover.NOTHING;

    private volatile boolean inFunction;
    private volatile long beganNanos;
    private volatile long lastRunNanos;

    /** Runs the transaction's function. */
    <T> T run(Supplier<T> function) {
      beganNanos = environment.nanoTime();
      inFunction = true;
      try {
        return function.get();
      } finally {
        inFunction = false;
        lastRunNanos = Math.max(0, environment.nanoTime() - beganNanos);
      }
    }

    /** Like {@link #claim}, if others take turns to write the key. */
    Optional<StmSnapshot> beforeRead(Bytes key) {
      KeyQueue queue = queues.get(key);
      return queue != null && queue.isWritten() && environment.nanoTime() - readsWaitFromNanos >= 0
          ? claim(Map.of(key, Access.UNKNOWN))
          : Optional.empty();
    }

    /** Like {@link #claim}, if the transaction competes, or would overtake others on a key. */
    Optional<StmSnapshot> beforeCommit(Set<Bytes> written, Supplier<Map<Bytes, Access>> all) {
      if (number == 0 && (queues.isEmpty() || written.stream().noneMatch(queues::containsKey))) {
        return Optional.empty();
      }
      Optional<StmSnapshot> waited = claim(all.get());
      committingSinceNanos = environment.nanoTime();
      synchronized (StmQueues.this) {
        committingSince = ++clock;
      }
      return waited;
    }

    /**
     * Claims keys, and waits for the turn.
     *
     * @return empty if there was no wait; otherwise some keys as they were during it
     * @throws Stm.ConflictException if the thread is interrupted, which it stays
     */
    Optional<StmSnapshot> claim(Map<Bytes, Access> wanted) {
      if (enter(this, wanted)) {
        return Optional.empty();
      }
      while (!turn.isDone()) {
        if (thread.isInterrupted()) {
          withdraw(this);
          throw new Stm.ConflictException("interrupted while the transaction waited for its turn");
        }
        environment.await(turn, Long.MAX_VALUE);
      }
      Handover handover = turn.join();
      if (handover.pauseNanos() > 0) {
        environment.await(new CompletableFuture<>(), handover.pauseNanos());
      }
      return Optional.of(handover.snapshot());
    }

    private boolean isOverdue(long nowNanos) {
      return inFunction
          && nowNanos - beganNanos > Math.min(MAX_RUN_NANOS, GRACE_NANOS + 2 * lastRunNanos);
    }

    boolean competes() {
      return number != 0;
    }

    /**
     * Notes a commit, from which the next transaction starts.
     *
     * @param replaced the previous revisions of the keys that it has read and written
     */
    void committed(StmSnapshot after, Map<Bytes, Long> replaced) {
      long now = environment.nanoTime();
      long pause = 0;
      for (Map.Entry<Bytes, Long> each : replaced.entrySet()) {
        streaks.won(each.getKey(), each.getValue(), after.revision(), committingSinceNanos, now);
        pause = Math.max(pause, streaks.pauseNanos(each.getKey(), now));
      }
      Handover handover = new Handover(pause > 0 ? StmSnapshot.NONE : after, pause);
      synchronized (StmQueues.this) {
        forNext = handover;
      }
    }

    /** Ends the call. */
    void leave() {
      if (competes()) {
        Recovery.run(END_TURN, StmQueues.this, this);
      }
    }

    /**
     * A commit that was sent earlier may be older than the waiter's call. Its function could then
     * miss a write that its caller knows of, and throw, which no comparison would correct.
     */
    private Handover handoverTo(Ticket waiter) {
      return committingSince > waiter.waitingSince
          ? forNext
          : new Handover(StmSnapshot.NONE, forNext.pauseNanos());
    }
  }

  /** Returns whether the ticket has its turn at once. */
  @SuppressWarnings("ReferenceEquality")
  private synchronized boolean enter(Ticket ticket, Map<Bytes, Access> wanted) {
    if (ticket.number == 0) {
      ticket.number = ++clock;
    }
    boolean free = true;
    for (Map.Entry<Bytes, Access> each : wanted.entrySet()) {
      Bytes key = each.getKey();
      Access access = each.getValue();
      Access held = ticket.claims.get(key);
      KeyQueue queue = queues.computeIfAbsent(key, _ -> new KeyQueue());
      // A nested transaction uses the turn of the one around it.
      boolean nested = queue.running.getOrDefault(ticket.thread, ticket) != ticket;
      if (!nested && (held == null || access != Access.UNKNOWN)) {
        ticket.claims.put(key, access);
        if (access == Access.WRITE) {
          queue.turnsSinceWrite.set(0);
        }
        free &= held == Access.WRITE || held == access || isFree(key, ticket);
      }
    }
    if (free) {
      start(ticket);
    } else {
      watch();
      ticket.turn = new CompletableFuture<>();
      ticket.waitingSince = ++clock;
      for (Bytes key : ticket.claims.keySet()) {
        queues.get(key).running.remove(ticket.thread, ticket);
        queues.get(key).waiting.add(ticket);
      }
    }
    ticket.claims.keySet().forEach(key -> promote(key, ticket));
    return free;
  }

  /** Whether no running or older transaction has a claim that conflicts with the ticket's. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isFree(Bytes key, Ticket ticket) {
    KeyQueue queue = queues.get(key);
    boolean exclusive = queue.isExclusive(ticket.claims.get(key));
    for (Ticket other : queue.running.values()) {
      if (other != ticket) {
        if (exclusive || queue.isExclusive(other.claims.get(key))) {
          return false;
        }
        break; // the others only read, too
      }
    }
    return queue.waiting.headSet(ticket).stream()
        .noneMatch(older -> exclusive || queue.isExclusive(older.claims.get(key)));
  }

  private void start(Ticket ticket) {
    for (Map.Entry<Bytes, Access> claim : ticket.claims.entrySet()) {
      KeyQueue queue = queues.get(claim.getKey());
      claim.setValue(queue.isExclusive(claim.getValue()) ? Access.WRITE : Access.READ);
      queue.waiting.remove(ticket);
      queue.running.put(ticket.thread, ticket);
    }
  }

  /** Starts the waiters of a key that no longer have to wait, now that a ticket has moved. */
  private void promote(Bytes key, Ticket moved) {
    KeyQueue queue = queues.get(key);
    Ticket next = queue.waiting.isEmpty() ? null : queue.waiting.first();
    while (next != null && isFree(key, next)) {
      Ticket waiter = next;
      if (waiter.claims.keySet().stream().allMatch(each -> isFree(each, waiter))) {
        Handover handover = moved.handoverTo(waiter);
        waiter.beganNanos = environment.nanoTime() + handover.pauseNanos();
        waiter.turn.complete(handover); // first, so that it wakes even if the heap is full
        start(waiter);
      }
      next = queue.waiting.higher(waiter);
    }
  }

  /** May be repeated. */
  private synchronized void endTurn(Ticket ticket) {
    for (Bytes key : ticket.claims.keySet()) {
      KeyQueue queue = queues.get(key);
      if (queue != null && queue.isWritten()) {
        queue.turnsSinceWrite.incrementAndGet();
      }
    }
    withdraw(ticket);
  }

  private synchronized void withdraw(Ticket ticket) {
    List<Bytes> keys = ticket.claims.keySet().stream().filter(queues::containsKey).toList();
    for (Bytes key : keys) {
      queues.get(key).waiting.remove(ticket);
      queues.get(key).running.remove(ticket.thread, ticket);
    }
    for (Bytes key : keys) {
      promote(key, ticket);
      if (queues.get(key).running.isEmpty() && queues.get(key).waiting.isEmpty()) {
        queues.remove(key);
      }
    }
    ticket.claims.clear();
  }

  private void watch() {
    if (!watched) {
      environment.runLater(GRACE_NANOS / 2, () -> Recovery.run(EVICT, this));
      watched = true;
    }
  }

  /** Takes the turn from each function that keeps others waiting for too long. May be repeated. */
  private synchronized void evictOverdue() {
    watched = false;
    long now = environment.nanoTime();
    List<Ticket> overdue =
        queues.values().stream()
            .filter(queue -> !queue.waiting.isEmpty())
            .flatMap(queue -> queue.running.values().stream())
            .filter(each -> each.isOverdue(now))
            .toList();
    if (!overdue.isEmpty()) {
      readsWaitFromNanos = now + NO_WAIT_IN_READS_NANOS;
      releaseReads();
    }
    overdue.forEach(this::withdraw);
    if (queues.values().stream().anyMatch(queue -> !queue.waiting.isEmpty())) {
      watch();
    }
  }

  /** Lets the functions that wait in a read go on. They keep their age for their commits. */
  private void releaseReads() {
    List<Ticket> inReads =
        queues.values().stream()
            .flatMap(queue -> queue.waiting.stream())
            .filter(each -> each.inFunction)
            .toList();
    for (Ticket waiter : inReads) {
      waiter.turn.complete(Handover.NOTHING);
      withdraw(waiter);
    }
  }

  /**
   * Lets all waiters go on without a turn. In an outage they would otherwise time out one after the
   * other.
   */
  synchronized void releaseAll() {
    for (KeyQueue queue : queues.values()) {
      queue.running.values().forEach(each -> each.claims.clear());
      for (Ticket waiter : queue.waiting) {
        waiter.claims.clear();
        waiter.turn.complete(Handover.NOTHING);
      }
    }
    queues.clear();
  }
}
