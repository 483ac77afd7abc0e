package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A partition whose key this instance has, and the application's work on it. Used only by the
 * group's thread, which it never blocks.
 */
final class PartitionClaim {

  /** After this long without an exception, a {@link PartitionGroup.Work} counts as running. */
  private static final long RECOVERED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private enum Phase {
    IDLE,
    /** The listener's {@code start} is under way. */
    STARTING,
    /** The listener is due a call of {@code stop}. */
    STARTED,
    /** The listener's {@code stop} is under way. */
    STOPPING,
    /** The {@link PartitionGroup.Work} is under way. */
    RUNNING
  }

  final int number;
  final long fence;
  private final Compare held;
  private final BooleanSupplier isOwner;
  private final PartitionCalls calls;
  private final PartitionFailures failures;
  private final GroupThread thread;

  private Phase phase = Phase.IDLE;
  private Ownership ownership;
  private CallbackThread call;

  /** The last call for which a warning is scheduled. */
  private CallbackThread timed;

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
    return phase != Phase.IDLE;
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
    return phase == Phase.STARTED && (surrendered || failed || isLost());
  }

  void start() {
    Ownership next = new Ownership();
    PartitionCalls.Target target = calls.target;
    if (target.work() != null) {
      call = calls.begin(number, () -> target.work().run(next), true);
      phase = Phase.RUNNING;
    } else {
      call = calls.begin(number, () -> target.listener().start(next), true);
      phase = Phase.STARTING;
    }
    ownership = next;
    failed = false;
    startedNanos = thread.environment.nanoTime();
    if (phase == Phase.STARTING) {
      warnIfSlow("its listener to start");
    }
  }

  void stop() {
    Ownership last = ownership;
    call = calls.begin(number, () -> calls.target.listener().stop(last), false);
    phase = Phase.STOPPING;
    warnIfSlow("its listener to stop");
  }

  /** Takes note of a call that has ended, and interrupts one that must. */
  void update() {
    if (call == null) {
      return;
    } else if (call.hasEnded()) {
      ended(call.failure());
    } else if (phase != Phase.STOPPING && (isLost() || thread.isAborted())) {
      call.abort();
    } else if (phase == Phase.RUNNING && surrendered) {
      call.askToEnd();
    }
    if (phase == Phase.RUNNING) {
      long nanos = thread.environment.nanoTime() - startedNanos;
      if ((surrendered || isLost()) && !call.equals(timed)) {
        warnIfSlow("the interrupted work on");
      } else if (nanos > RecipeRules.MAX_BACKOFF.toNanos()) {
        failures.clear(number);
      } else if (nanos > RECOVERED_NANOS) {
        failures.recovered(number);
      }
    }
  }

  private void ended(Throwable failure) {
    Phase was = phase;
    boolean wanted = !surrendered && !isLost() && !thread.isClosing();
    calls.forget(call);
    call = null;
    phase = was == Phase.STARTING ? Phase.STARTED : Phase.IDLE;
    if (phase == Phase.IDLE) {
      ownership.over = true;
    }
    if (was == Phase.STARTING && failure == null) {
      failures.clear(number);
    } else if (was == Phase.STARTING) {
      fail("failed to start " + ownership, failure);
    } else if (was == Phase.RUNNING && wanted) {
      String what = failure == null ? "has returned unasked from " : "failed on ";
      fail(what + ownership, failure);
    } else if (failure != null && !(was == Phase.RUNNING && isInterrupt(failure))) {
      String message = "failed to stop " + ownership + ", which counts as stopped";
      thread.reporter.log(Level.ERROR, message, failure);
    }
  }

  private static boolean isInterrupt(Throwable failure) {
    return failure instanceof InterruptedException
        || failure.getCause() instanceof InterruptedException;
  }

  private void fail(String what, Throwable failure) {
    failed = true;
    thread.reporter.log(Level.ERROR, what + " in attempt " + failures.add(number), failure);
  }

  private void warnIfSlow(String what) {
    timed = call;
    thread.reporter.warnIfSlow(
        call::hasEnded,
        () ->
            Optional.of(
                "has waited %s s for %s partition %s"
                    .formatted(RecipeReporter.SLOW_CALL_SECONDS, what, number)));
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
