package dev.balsa.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Iterates over the changes that a watch sees, for use by one thread.
 *
 * <pre>{@code
 * try (WatchIterator changes = client.watches().iterate(Watch.prefix("config/"))) {
 *   while (changes.hasNext()) {
 *     changes.next().events().forEach(this::apply);
 *   }
 * }
 * }</pre>
 *
 * <p>{@link #hasNext} blocks until there is a change, and returns false after {@link #close} or if
 * the thread is interrupted, whose interrupt flag then stays set. If the watch ends for another
 * reason, it throws that reason.
 */
public final class WatchIterator implements Iterator<WatchBatch>, AutoCloseable {

  /** Few, because they no longer count towards the client's {@link BufferLimit}. */
  private static final int PREFETCH_BATCHES = 4;

  private final Watcher watcher;
  private final Deque<WatchBatch> batches = new ArrayDeque<>();
  private RuntimeException reason;
  private boolean closed;

  WatchIterator(Watches watches, Watch watch) {
    watcher =
        watches.begin(
            watch,
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                arrived(batch);
              }

              @Override
              public void onEnd(RuntimeException closeCause) {
                ended(closeCause);
              }
            },
            PREFETCH_BATCHES);
  }

  /** Returns the underlying watch. */
  public Watcher watcher() {
    return watcher;
  }

  private synchronized void arrived(WatchBatch batch) {
    batches.add(batch);
    notifyAll();
  }

  private synchronized void ended(RuntimeException closeCause) {
    reason = closeCause;
    notifyAll();
  }

  /**
   * Waits for the next batch for a limited time; empty if none arrives, or immediately if the
   * thread is interrupted or this is closed.
   */
  public Optional<WatchBatch> poll(Duration timeout) {
    return await(System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout), true)
        ? Optional.of(next())
        : Optional.empty();
  }

  @Override
  public boolean hasNext() {
    return await(0, false);
  }

  @Override
  public WatchBatch next() {
    if (!hasNext()) {
      throw new NoSuchElementException(
          Thread.currentThread().isInterrupted()
              ? "interrupted while waiting for a change"
              : "the watch was closed");
    }
    WatchBatch batch;
    synchronized (this) {
      batch = batches.remove();
    }
    watcher.request(1);
    return batch;
  }

  private synchronized boolean await(long endNanos, boolean bounded) {
    try {
      while (batches.isEmpty() && !closed && reason == null) {
        long leftNanos = bounded ? endNanos - System.nanoTime() : 0;
        if (bounded && leftNanos <= 0) {
          return false;
        }
        wait(bounded ? Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNanos)) : 0);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    if (batches.isEmpty() && reason != null) {
      throw reason instanceof BalsaException known ? known.copy() : reason;
    }
    return !batches.isEmpty();
  }

  @Override
  public void close() {
    watcher.close();
    synchronized (this) {
      closed = true;
      batches.clear();
      notifyAll();
    }
  }
}
