package dev.balsa.server.member.leases;

import dev.balsa.server.platform.env.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The lease requests that wait for a change of leader to end. Thread-safe. */
final class LeaderWaitQueue {

  /** Further requests do not wait: the thread that runs consensus may have to resume them all. */
  private static final int MAX_WAITING = 4_096;

  private record Waiting(BooleanSupplier isOver, long untilNanos, Runnable then) {}

  private final Clock clock;

  /** Guarded by this. */
  private final List<Waiting> waiting = new ArrayList<>();

  private boolean closed;

  /** Spares the lock in {@link #resume}, which follows every commit. */
  private volatile boolean empty = true;

  LeaderWaitQueue(Clock clock) {
    this.clock = clock;
  }

  /**
   * Runs a task once: when a condition holds, or when it can wait no longer.
   *
   * @param isOver is tested on any thread, and must not block
   */
  void await(BooleanSupplier isOver, long untilNanos, Runnable then) {
    if (!add(new Waiting(isOver, untilNanos, then))) {
      then.run();
    }
  }

  private synchronized boolean add(Waiting request) {
    empty = false; // before the test, or a change right after it would resume nothing
    boolean waits = !closed && waiting.size() < MAX_WAITING && !isDue(request, clock.nanoTime());
    return waits && waiting.add(request);
  }

  /** Runs the tasks whose wait is over. */
  void resume() {
    if (!empty) {
      takeDue().forEach(request -> request.then().run());
    }
  }

  private synchronized List<Waiting> takeDue() {
    long nowNanos = clock.nanoTime();
    List<Waiting> due = new ArrayList<>();
    waiting.removeIf(request -> (closed || isDue(request, nowNanos)) && due.add(request));
    empty = waiting.isEmpty();
    return due;
  }

  private static boolean isDue(Waiting request, long nowNanos) {
    return nowNanos - request.untilNanos() >= 0 || request.isOver().getAsBoolean();
  }

  /** Ends all waits, also later ones. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    resume();
  }
}
