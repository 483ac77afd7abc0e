package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A partition whose key this instance has, and the application's work on it. Used only by the
 * group's thread.
 */
final class PartitionClaim {

  /** After this long without an exception, a {@link PartitionGroup.Work} counts as running. */
  private static final long RECOVERED_NANOS = TimeUnit.SECONDS.toNanos(10);

  final int number;
  final long fence;
  private final Compare held;
  private final BooleanSupplier isOwner;
  private final PartitionCalls calls;
  private final PartitionFailures failures;
  private final GroupThread thread;

  /** Null unless the work is under way, or the listener is due a call of {@code stop}. */
  private Ownership ownership;

  /** Null unless a {@link PartitionGroup.Work} is under way. */
  private CallbackThread work;

  private boolean warnsIfSlow;
  private long startedNanos;
  private boolean failed;
  private boolean surrendered;

  /**
   * @param isOwner whether the lease is alive and the key exists; called by any thread
   */
  PartitionClaim(
      int number,
      long fence,
      Compare held,
      BooleanSupplier isOwner,
      PartitionCalls calls,
      PartitionFailures failures) {
    this.number = number;
    this.fence = fence;
    this.held = held;
    this.isOwner = isOwner;
    this.calls = calls;
    this.failures = failures;
    thread = calls.thread;
  }

  /** Whether the application may be at work, so that the key must stay. */
  boolean isStarted() {
    return ownership != null;
  }

  /** Whether the work has started and not failed. */
  boolean isWorking() {
    return isStarted() && !failed;
  }

  /** Whether the application still works on a partition that it may no longer own. */
  boolean isLost() {
    return isStarted() && !ownership.isHeld();
  }

  /** Whether the work must end and never start again, so that the key can be deleted. */
  boolean isSurrendered() {
    return surrendered;
  }

  void surrender() {
    surrendered = true;
  }

  boolean needsStart() {
    return !isStarted() && !surrendered && failures.mayStart(number) && isOwner.getAsBoolean();
  }

  boolean needsStop() {
    return isStarted() && work == null && (surrendered || failed || isLost());
  }

  void start() {
    Ownership next = new Ownership();
    Throwable failure = null;
    if (calls.target.work() != null) {
      work = calls.beginWork(next);
    } else {
      failure = calls.startListener(next);
    }
    ownership = next;
    failed = failure != null;
    warnsIfSlow = false;
    startedNanos = thread.environment.nanoTime();
    if (failed) {
      fail("failed to start " + next, failure);
      stop();
    } else if (work == null) {
      failures.clear(number);
    }
  }

  void stop() {
    Throwable failure = calls.stopListener(ownership);
    Ownership last = end();
    if (failure != null) {
      failedToStop(last, failure);
    }
  }

  private Ownership end() {
    Ownership last = ownership;
    last.over = true;
    ownership = null;
    work = null;
    return last;
  }

  /** Takes note of work that has ended, and interrupts work that must. */
  void update() {
    if (work == null) {
      return;
    }
    long nanos = thread.environment.nanoTime() - startedNanos;
    if (work.hasEnded()) {
      workEnded(work.failure());
    } else if (surrendered || isLost()) {
      interruptWork();
    } else if (nanos > RecipeRules.MAX_BACKOFF.toNanos()) {
      failures.clear(number);
    } else if (nanos > RECOVERED_NANOS) {
      failures.recovered(number);
    }
  }

  private void interruptWork() {
    if (isLost()) {
      work.abort();
    } else {
      work.askToEnd();
    }
    if (!warnsIfSlow) {
      warnsIfSlow = true;
      calls.warnIfSlow(work, "the interrupted work on", ownership);
    }
  }

  private void workEnded(Throwable failure) {
    boolean wanted = !surrendered && !isLost() && !thread.isClosing();
    calls.forget(work);
    Ownership last = end();
    if (wanted) {
      fail((failure == null ? "has returned unasked from " : "failed on ") + last, failure);
    } else if (failure != null && !RecipeReporter.isInterrupt(failure)) {
      failedToStop(last, failure);
    }
  }

  private void failedToStop(Ownership last, Throwable failure) {
    String message = "failed to stop " + last + ", which counts as stopped";
    thread.reporter.log(Level.ERROR, message, failure);
  }

  private void fail(String what, Throwable failure) {
    failed = true;
    thread.reporter.log(Level.ERROR, what + " in attempt " + failures.add(number), failure);
  }

  private final class Ownership implements Partition {
    private volatile boolean over;

    @Override
    public int number() {
      return number;
    }

    @Override
    public Compare held() {
      return held;
    }

    @Override
    public long fence() {
      return fence;
    }

    /** A lease recovers from a jump of the wall clock, but the work may have ended by then. */
    @Override
    public boolean isHeld() {
      if (!isOwner.getAsBoolean()) {
        over = true;
      }
      return !over;
    }

    @Override
    public String toString() {
      return "partition " + number;
    }
  }
}
