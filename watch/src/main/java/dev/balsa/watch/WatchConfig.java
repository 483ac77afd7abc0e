package dev.balsa.watch;

/**
 * The limits of a {@link WatchHub}.
 *
 * @param maxWatchersPerStream maximum number of watchers on one stream; 0 for no limit
 * @param maxQueuedReplies maximum number of responses (created, canceled) that are queued on one
 *     stream while its transport is not ready; further requests are rejected until some have been
 *     sent
 * @param fragmentBytes size from which a message is split for watchers that allow it (etcd: the
 *     request size limit plus 512 KiB)
 * @param progressIntervalMillis how often an idle watcher gets a progress message, if it requested
 *     them; each stream adds up to a tenth, so that they are not all sent at once
 * @param catchUpRevisions maximum number of revisions that one call of {@link WatchHub#doWork}
 *     reads; with {@link WatchHub#readInBackground}, more in proportion to the writes that lagging
 *     watchers have just missed
 * @param catchUpBytes approximate number of bytes of events that one call of {@link
 *     WatchHub#doWork} reads or sends; a revision is never split, so the last one may exceed it
 * @param messageBytes size at which a message with past events is complete; a revision is never
 *     split, so the last one may exceed it. Each stream that is behind has about one such message
 *     in its transport, so it should be small. It is up to 16 times as large, and {@code
 *     catchUpBytes} larger with it, for a stream that would otherwise fall further behind the
 *     writers
 * @param recentRevisions number of revisions kept in memory for watchers that fall behind briefly
 * @param recentBytes approximate number of bytes of events kept in memory for the same purpose
 */
public record WatchConfig(
    int maxWatchersPerStream,
    int maxQueuedReplies,
    int fragmentBytes,
    long progressIntervalMillis,
    int catchUpRevisions,
    int catchUpBytes,
    int messageBytes,
    int recentRevisions,
    int recentBytes) {

  /** The minimum of {@code progressIntervalMillis}; lower values are raised to it, as in etcd. */
  public static final long MIN_PROGRESS_INTERVAL_MILLIS = 100;

  /** The default limits. */
  public static final WatchConfig DEFAULT =
      new WatchConfig(0, 1024, 2 << 20, 600_000, 1000, 1 << 20, 128 << 10, 8192, 16 << 20);

  /** Checks the limits. */
  public WatchConfig {
    progressIntervalMillis = Math.max(progressIntervalMillis, MIN_PROGRESS_INTERVAL_MILLIS);
    atLeast(0, maxWatchersPerStream, "maxWatchersPerStream");
    atLeast(1, maxQueuedReplies, "maxQueuedReplies");
    atLeast(1, fragmentBytes, "fragmentBytes");
    atLeast(1, catchUpRevisions, "catchUpRevisions");
    atLeast(1, catchUpBytes, "catchUpBytes");
    atLeast(1, messageBytes, "messageBytes");
    atLeast(0, recentRevisions, "recentRevisions");
    atLeast(0, recentBytes, "recentBytes");
  }

  /** The default limits, except for those that operators set. */
  public static WatchConfig of(int fragmentBytes, long progressIntervalMillis) {
    return new WatchConfig(
        DEFAULT.maxWatchersPerStream,
        DEFAULT.maxQueuedReplies,
        fragmentBytes,
        progressIntervalMillis,
        DEFAULT.catchUpRevisions,
        DEFAULT.catchUpBytes,
        DEFAULT.messageBytes,
        DEFAULT.recentRevisions,
        DEFAULT.recentBytes);
  }

  /** The default size from which on the events of one revision are not kept in memory. */
  long maxRevisionBytes() {
    return recentBytes / 4;
  }

  private static void atLeast(int bound, int value, String name) {
    if (value < bound) {
      throw new IllegalArgumentException(name + " is " + value + ", must be at least " + bound);
    }
  }
}
