package dev.balsa.client;

/**
 * Receives the events of a watch. The client calls it in order, by one thread at a time, on its
 * executor. A slow listener does not delay others: its watch is paused at the server and later
 * resumed without losing events. Listeners may block; with the client's default executor, any
 * number of them may do so at the same time.
 */
@FunctionalInterface
public interface WatchListener {

  /**
   * Called with new changes. If the listener throws an exception, it is logged and the watch
   * continues.
   */
  void onBatch(WatchBatch batch);

  /**
   * Called when all events up to this revision have been delivered, if {@link Watch#withProgress}
   * was set.
   */
  default void onProgress(long revision) {}

  /** Called when the connection is lost. The watch will resume on this or another server. */
  default void onDisconnected(BalsaException cause) {}

  /** Called when the watch has resumed. The next event will have this revision or a later one. */
  default void onResumed(long nextRevision) {}

  /**
   * Called when the watch has ended for another reason than {@link Watcher#close}. It is the last
   * call. By default, it logs a warning unless the client was closed.
   *
   * @param reason {@link CompactedException} if the next events have been compacted, or its
   *     subclass {@link ClusterRestoredException}; read the keys again and watch from the read's
   *     revision plus one
   */
  default void onEnd(RuntimeException reason) {
    if (!(reason instanceof ClientClosedException)) {
      System.getLogger(Watcher.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "a watch has ended and reports no more changes: " + reason);
    }
  }
}
