package dev.balsa.server.member.tasks;

import dev.balsa.server.platform.env.BackgroundExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The current run of a task. It lasts until all its callbacks and background work have ended, also
 * those that they start in turn, and whether or not they throw. Thread-safe.
 */
public final class TaskRun {
  private final AtomicInteger pending = new AtomicInteger();

  // Written by the runner at each tick.
  volatile long nowNanos;
  volatile boolean leads;

  /** The argument of {@link #againWithin}; negative for none. */
  volatile long withinNanos = -1;

  TaskRun() {}

  /** The time of the latest tick. */
  public long nowNanos() {
    return nowNanos;
  }

  /** Whether this member led at the latest tick. */
  public boolean leads() {
    return leads;
  }

  /** Wraps a callback that belongs to this run. The result must be called exactly once. */
  public <T> Consumer<T> awaiting(Consumer<T> callback) {
    pending.incrementAndGet();
    return value -> {
      try {
        callback.accept(value);
      } finally {
        pending.decrementAndGet();
      }
    };
  }

  /** Continues this run in the background; false if the executor is full. */
  public boolean inBackground(BackgroundExecutor executor, Runnable work) {
    Consumer<Runnable> step = awaiting(Runnable::run);
    boolean taken = executor.execute(() -> step.accept(work));
    if (!taken) {
      pending.decrementAndGet();
    }
    return taken;
  }

  /** Makes the next run due after this time, unless it is due sooner. */
  public void againWithin(long nanos) {
    withinNanos = nanos;
  }

  boolean hasEnded() {
    return pending.get() == 0;
  }
}
