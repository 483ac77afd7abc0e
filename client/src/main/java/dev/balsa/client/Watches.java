package dev.balsa.client;

import java.util.concurrent.Flow;

/**
 * Watches keys for changes. A watch resumes by itself after connection and server failures, and
 * delivers every change exactly once. Many watches share a stream. Thread-safe.
 *
 * <p>A watch can be used in three ways: with {@link #listen a listener} for callbacks, with {@link
 * #publisher a reactive publisher} for backpressure, or with {@link #iterate an iterator} that
 * blocks.
 *
 * <pre>{@code
 * Watch workers = Watch.prefix("workers/");
 * Watcher watcher = client.watches().listen(workers, batch -> batch.events().forEach(this::show));
 * watcher.started().await();                        // from here on nothing is missed
 *
 * try (WatchIterator changes = client.watches().iterate(workers)) {
 *   WatchBatch next = changes.next();               // waits
 * }
 * }</pre>
 */
public final class Watches {

  private final WatchStreamPool streams;
  private final KeyPrefix keys;

  Watches(WatchStreamPool streams, KeyPrefix keys) {
    this.streams = streams;
    this.keys = keys;
  }

  /** Starts a watch that calls a listener. */
  public Watcher listen(Watch watch, WatchListener listener) {
    return begin(watch, listener, Long.MAX_VALUE);
  }

  /**
   * Returns a publisher of changes. Each subscription is a separate watch. It ends with {@code
   * onError} when the watch ends, never with {@code onComplete}.
   */
  public Flow.Publisher<WatchBatch> publisher(Watch watch) {
    return subscriber -> WatchSubscription.begin(this, watch, subscriber);
  }

  /** Starts a watch and returns an iterator that waits for its changes. */
  public WatchIterator iterate(Watch watch) {
    return new WatchIterator(this, watch);
  }

  /**
   * @param demand how many batches may be delivered before more are requested
   */
  Watcher begin(Watch watch, WatchListener listener, long demand) {
    Watcher watcher = prepare(watch, listener, demand);
    streams.add(watcher);
    return watcher;
  }

  /** Creates a watch without starting it. */
  Watcher prepare(Watch watch, WatchListener listener, long demand) {
    return new Watcher(streams, keys, watch, listener, demand, false);
  }

  /**
   * Creates a watch that needs no callback thread. Its listener must not block, because it gets
   * events on the thread that receives them.
   */
  Watcher prepareShared(Watch watch, WatchListener listener) {
    return new Watcher(streams, keys, watch, listener, Long.MAX_VALUE, true);
  }

  BufferLimit buffers() {
    return streams.buffers;
  }

  /** See {@link Watch#whileInContact}. */
  long contactLosses() {
    return streams.engine.restores().contactLosses();
  }

  /** Whether a server has created a watch, on a stream that has passed the check for a restore. */
  boolean isActive(Watcher watcher) {
    synchronized (streams) {
      return watcher.activeStream() != null;
    }
  }

  void start(Watcher watcher) {
    streams.add(watcher);
  }
}
