package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A partition whose key this instance has, and the listener's calls for it. Used only by the
 * group's thread.
 */
final class PartitionClaim {

  final int number;
  final long fence;
  private final Compare held;
  private final BooleanSupplier isOwner;
  private final RecipeThread thread;
  private final PartitionGroup.Listener listener;

  /** Null unless the listener is due a call of {@code stop}. */
  private Ownership started;

  private boolean surrendered;
  private int failures;
  private long retryNanos;

  /**
   * @param isOwner whether the lease is alive and the key exists; called by any thread
   */
  PartitionClaim(
      int number,
      long fence,
      Compare held,
      BooleanSupplier isOwner,
      RecipeThread thread,
      PartitionGroup.Listener listener) {
    this.number = number;
    this.fence = fence;
    this.held = held;
    this.isOwner = isOwner;
    this.thread = thread;
    this.listener = listener;
  }

  boolean isStarted() {
    return started != null;
  }

  /** Whether the application still works on a partition that it may no longer own. */
  boolean isLost() {
    return started != null && !started.isHeld();
  }

  /** Whether a request may delete the key at any time, so that this must never start again. */
  boolean isSurrendered() {
    return surrendered;
  }

  void surrender() {
    stop();
    surrendered = true;
  }

  /** Starts the partition, unless it runs, may not run, or has failed too recently. */
  void startIfDue(BooleanSupplier leaseLost) {
    if (started != null
        || surrendered
        || (failures > 0 && thread.environment.nanoTime() - retryNanos < 0)
        || !isOwner.getAsBoolean()) {
      return;
    }
    Ownership next = new Ownership();
    RecipeThread.Callback start = () -> listener.start(next);
    CompletableFuture<Void> call = warnIfSlow("start");
    started = next;
    Throwable failure = thread.call(start, leaseLost);
    call.complete(null);
    if (failure == null) {
      failures = 0;
    } else {
      stop();
      retryNanos = thread.environment.nanoTime() + RecipeThread.backoff(++failures).toNanos();
      thread.log(Level.ERROR, "failed to start " + next + " in attempt " + failures, failure);
    }
  }

  void stop() {
    Ownership last = started;
    if (last == null) {
      return;
    }
    RecipeThread.Callback stop = () -> listener.stop(last);
    CompletableFuture<Void> call = warnIfSlow("stop");
    Throwable failure = thread.call(stop, null);
    last.over = true;
    started = null;
    call.complete(null);
    if (failure != null) {
      thread.log(Level.ERROR, "failed to stop " + last + ", which counts as stopped", failure);
    }
  }

  private CompletableFuture<Void> warnIfSlow(String method) {
    return thread.warnIfSlow(
        () ->
            Optional.of(
                "has waited %s s for its listener to %s partition %s; no other partition starts or stops here meanwhile"
                    .formatted(RecipeThread.SLOW_CALL_SECONDS, method, number)));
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
