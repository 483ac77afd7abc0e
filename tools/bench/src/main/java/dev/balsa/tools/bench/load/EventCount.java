package dev.balsa.tools.bench.load;

import java.util.concurrent.CompletableFuture;

/**
 * Counts the events of all streams and limits how far puts may run ahead of the watchers. Runs on
 * one event loop.
 */
final class EventCount {
  private final long watchersPerPut;
  private final long window;
  private final Runnable opened;
  private final EventDelays delays;
  private final CompletableFuture<Void> allCame = new CompletableFuture<>();
  private final CompletableFuture<Void> broken = new CompletableFuture<>();
  private Meter meter;
  private long receivedOfPut;
  private long deliveredPuts;
  private long puts;

  /** Consecutive events of the same put, which is the usual case, are recorded together. */
  private long runLength;

  private long runDueNanos;
  private long runArrivedNanos;
  private boolean over;

  /**
   * Creates an empty counter.
   *
   * @param watchersPerPut number of events per put
   * @param window limit of puts ahead of the events
   * @param opened called when another put is allowed
   * @param delays receives the last event of each put; only exact with one event per put
   */
  EventCount(long watchersPerPut, long window, Runnable opened, EventDelays delays) {
    this.watchersPerPut = watchersPerPut;
    this.window = window;
    this.opened = opened;
    this.delays = delays;
  }

  /** Starts counting puts, and events with this meter. */
  void begin(Meter newMeter) {
    meter = newMeter;
  }

  /**
   * Counts one event.
   *
   * @param dueNanos the time at which its put was due
   * @param arrivedNanos the time at which its bytes were read
   */
  void event(long dueNanos, long arrivedNanos) {
    if (meter == null) {
      return; // the late event of an earlier load
    }
    if (dueNanos != runDueNanos || arrivedNanos != runArrivedNanos) {
      endRun();
      runDueNanos = dueNanos;
      runArrivedNanos = arrivedNanos;
    }
    runLength++;
    if (++receivedOfPut == watchersPerPut) {
      receivedOfPut = 0;
      deliveredPuts++;
      delays.event(dueNanos, arrivedNanos);
      opened.run();
      completeIfOver();
    }
  }

  private void endRun() {
    if (runLength > 0) {
      meter.record(runDueNanos, runArrivedNanos, runLength);
      runLength = 0;
    }
  }

  /** Admits one put if the window has room. */
  boolean admit() {
    if (puts - deliveredPuts >= window) {
      return false;
    }
    puts++;
    return true;
  }

  /** Declares that no more puts follow. */
  void endOfPuts() {
    over = true;
    completeIfOver();
  }

  private void completeIfOver() {
    if (over && deliveredPuts >= puts) {
      endRun();
      allCame.complete(null);
    }
  }

  /** Completes when all events of all puts have arrived. */
  CompletableFuture<Void> allCame() {
    return allCame;
  }

  /** Fails when a stream fails. */
  CompletableFuture<Void> failure() {
    return broken;
  }

  void broken(Throwable reason) {
    broken.completeExceptionally(reason);
  }
}
