package dev.balsa.server.member;

import dev.balsa.mvcc.MvccException;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import java.util.function.Consumer;

/**
 * Background maintenance of the store: runs once at a time, and at most once per interval. Apply
 * thread only.
 */
final class StoreMaintenanceTask {

  private final Environment environment;
  private final BackgroundTask kind;
  private final long intervalNanos;
  private final Consumer<Throwable> onFailure;
  private long lastNanos;
  private boolean ever;
  private volatile boolean underWay;

  StoreMaintenanceTask(
      Environment environment,
      BackgroundTask kind,
      long intervalNanos,
      Consumer<Throwable> onFailure) {
    this.environment = environment;
    this.kind = kind;
    this.intervalNanos = intervalNanos;
    this.onFailure = onFailure;
  }

  /** Whether it is running. */
  boolean isUnderWay() {
    return underWay;
  }

  /** Whether it may start. */
  boolean isDue(long nowNanos) {
    return !underWay && (!ever || nowNanos - lastNanos >= intervalNanos);
  }

  /** Starts it; false if the background queue is full. */
  boolean begin(long nowNanos, Runnable work) {
    underWay = true;
    if (!environment.maintain(kind, () -> run(work))) {
      underWay = false;
      return false;
    }
    ever = true;
    lastNanos = nowNanos;
    return true;
  }

  private void run(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      boolean stops = e instanceof MvccException known && known.kind() == MvccException.Kind.CLOSED;
      if (!stops) {
        onFailure.accept(e); // a store that cannot write must not continue
      }
    } finally {
      underWay = false;
    }
  }
}
