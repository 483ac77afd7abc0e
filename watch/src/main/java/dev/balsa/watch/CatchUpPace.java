package dev.balsa.watch;

/**
 * Lets a stream that is behind gain on the writers. Its transport takes about one message while the
 * store applies a batch, and a batch may be several times as large as a message. So the messages
 * grow for as long as the stream takes them without catching up.
 */
final class CatchUpPace {

  /** The largest factor. With the default limits, a message stays below gRPC's limit of 4 MiB. */
  private static final int MAX_FACTOR = 16;

  /** Lagging watchers share this factor, because each stream may leave its message unread. */
  private static final int SHARED_FACTOR = 256;

  private int factor = 1;

  /** The store's revision at the last message; 0 if that one caught up. */
  private long servedAt;

  /** By how much to multiply the limits of the next message. */
  int factor(long laggingWatchers) {
    return (int) Math.max(1, Math.min(factor, SHARED_FACTOR / Math.max(1, laggingWatchers)));
  }

  /** Records a message with the revisions from {@code from} up to {@code to}, exclusive. */
  void sent(long from, long to, long current) {
    if (to > current) {
      factor = Math.max(1, factor / 2);
      servedAt = 0;
      return;
    }
    if (servedAt != 0 && to - from < 2 * (current - servedAt)) {
      factor = Math.min(MAX_FACTOR, 2 * factor);
    }
    servedAt = current;
  }
}
