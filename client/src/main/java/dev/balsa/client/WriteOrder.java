package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Keeps a write from being sent before an earlier one, whatever that one waits for. Thread-safe.
 *
 * <p>A write that has to wait for its first attempt takes a place in the queue before its caller
 * goes on. While the queue is not empty, only its first write may be sent. Otherwise no lock is
 * taken, and each write is sent by its caller's thread.
 *
 * <p>Only one connection keeps the order on the way. So a client with one endpoint sends a write on
 * another connection only after the earlier ones have ended or failed. Those with IDs soon do,
 * because they are copied. Without IDs, nothing may rescue them, so the wait is short.
 */
final class WriteOrder {

  private static final Consumer<Throwable> LEFT_TO_TICK =
      Recovery.logging(WriteOrder.class, "failed to schedule the next write");

  private final ClientRuntime calls;
  private final AtomicLong numbers = new AtomicLong();

  /** Changed under the monitor. An ArrayDeque that fails to grow in a full heap looks empty. */
  private final Queue<Place> queue = new ConcurrentLinkedQueue<>();

  /** Null until a client with one endpoint has sent a write. */
  private volatile Run run;

  // Guarded by this.
  private boolean scheduled;

  /** Since when a write has waited for the end of the run, on the {@link FailoverClock}. */
  private long switchingSince = FailoverPolicy.NEVER;

  /** Consecutive writes on one connection. */
  private static final class Run {
    private final Connection connection;
    private final AtomicInteger unfinished = new AtomicInteger();
    private final AtomicInteger unfinishedWithIds = new AtomicInteger();

    private Run(Connection connection) {
      this.connection = connection;
    }
  }

  WriteOrder(ClientRuntime calls) {
    this.calls = calls;
  }

  /** The position of one write among the others. */
  final class Place {
    private final long number = numbers.incrementAndGet();
    private final Runnable attempt;
    private final long endNanos;
    private final AtomicReference<Run> countedIn = new AtomicReference<>();
    private volatile boolean countedWithId;

    /** Whether the write was sent or has ended. A retry does not wait for other writes. */
    private volatile boolean passed;

    // Written under the monitor of the order.
    private volatile boolean queued;
    private boolean awaitsTurn;

    /**
     * @param attempt makes the write try again; must not throw
     */
    Place(Runnable attempt, long endNanos) {
      this.attempt = attempt;
      this.endNanos = endNanos;
    }

    long number() {
      return number;
    }

    /** Holds back later writes. Must be called before the write begins to wait for anything. */
    void keep() {
      synchronized (WriteOrder.this) {
        if (!queued && !passed) {
          queue.add(this);
          queued = true;
        }
      }
    }

    /** Returns whether the write may be sent now. Otherwise it is made to try again later. */
    boolean hasTurn(Connection connection) {
      if (passed || (queue.isEmpty() && !interruptsRun(connection))) {
        return true;
      }
      synchronized (WriteOrder.this) {
        keep();
        awaitsTurn = queue.peek() != this || waitsForRun(connection);
        if (!awaitsTurn) {
          return true;
        }
      }
      if (calls.isClosed()) {
        wakeAll();
      }
      return false;
    }

    /** Must be called before an attempt is sent, and {@link #sent} after it. */
    void sending(Connection connection, boolean hasId) {
      if (!passed && calls.endpoints().size() == 1) {
        Run current = runOn(connection);
        current.unfinished.incrementAndGet();
        if (hasId) {
          current.unfinishedWithIds.incrementAndGet();
        }
        countedWithId = hasId;
        countedIn.set(current);
      }
    }

    void sent() {
      passed = true;
      if (queued) {
        synchronized (WriteOrder.this) {
          queue.remove(this);
          queued = false;
        }
        resumeSoon();
      }
    }

    /** Called when the write has ended or an attempt has failed; perhaps more than once. */
    void ended() {
      sent();
      Run counted = countedIn.getAndSet(null);
      if (counted != null && countedWithId) {
        counted.unfinishedWithIds.decrementAndGet();
      }
      if (counted != null && counted.unfinished.decrementAndGet() == 0) {
        resumeSoon();
      }
    }
  }

  private boolean interruptsRun(Connection next) {
    Run current = run;
    return current != null
        && current.connection != next
        && current.unfinished.get() > 0
        && calls.endpoints().size() == 1;
  }

  private boolean waitsForRun(Connection next) {
    if (!interruptsRun(next)) {
      switchingSince = FailoverPolicy.NEVER;
      return false;
    }
    FailoverClock clock = calls.endpoints().clock();
    switchingSince = switchingSince == FailoverPolicy.NEVER ? clock.now() : switchingSince;
    return run.unfinishedWithIds.get() > 0
        || clock.since(switchingSince) < clock.policy().switchDelay();
  }

  private Run runOn(Connection connection) {
    Run current = run;
    if (current != null && current.connection == connection) {
      return current;
    }
    synchronized (this) {
      if (run == null || run.connection != connection) {
        run = new Run(connection);
        switchingSince = FailoverPolicy.NEVER;
      }
      return run;
    }
  }

  /** Leaves the sending to the timer, because this thread may serve a connection. */
  private void resumeSoon() {
    if (!queue.isEmpty()) {
      Recovery.guard(WriteOrder::schedule, this, LEFT_TO_TICK);
    }
  }

  private void schedule() {
    synchronized (this) {
      if (scheduled) {
        return;
      }
      scheduled = true;
    }
    calls.timer().execute(this::resume);
  }

  /** Sends the writes that wait now. Later ones get another turn, after the timer's other tasks. */
  private void resume() {
    synchronized (this) {
      scheduled = false;
    }
    long last = numbers.get();
    for (Place first = queue.peek(); first != null && first.number <= last; first = queue.peek()) {
      wake(first);
      if (first.queued) {
        return;
      }
    }
  }

  private void wake(Place place) {
    synchronized (this) {
      if (!place.awaitsTurn) {
        return;
      }
      place.awaitsTurn = false;
    }
    place.attempt.run();
  }

  /** Ends the waits that have lasted too long. Called by the timer. */
  void tick() {
    if (!queue.isEmpty()) {
      long now = calls.nanoTime();
      queue.stream().filter(each -> each.endNanos - now <= 0).toList().forEach(this::wake);
      resume();
    }
  }

  /** Lets all writes that wait for their turn notice that the client is closed. */
  void wakeAll() {
    List.copyOf(queue).forEach(this::wake);
  }
}
