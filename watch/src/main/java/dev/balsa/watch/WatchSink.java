package dev.balsa.watch;

/**
 * Receives the messages of one stream; implemented by the transport.
 *
 * <p>All methods are called on the thread that drives the {@link WatchHub}. They must not block,
 * throw exceptions (a broken transport ignores messages until the stream is closed), or call the
 * hub or a stream. Schedule such calls on the driving thread instead.
 */
public interface WatchSink {

  /**
   * Returns whether the transport can take a message without queueing it. After this has returned
   * false, {@link WatchStream#onReady} must be called as soon as it is true again.
   */
  boolean isReady();

  /**
   * Sends a message; only called when {@link #isReady} has just returned true, for this message or,
   * with {@link WatchHub#readInBackground}, for the first of several.
   */
  void send(WatchMessage message);

  /**
   * Sends a complete message of events, with the same result as {@link #send}. One change may
   * affect a thousand watchers of a stream, and a sink that encodes the message directly needs no
   * object for each of them.
   *
   * @param revision the revision of the response header
   * @param watchId the watcher's id
   * @param batch the events, at least one
   */
  default void sendEvents(long revision, long watchId, EventBatch batch) {
    send(WatchMessage.events(revision, watchId, false, batch));
  }

  /**
   * Sends the messages of a large revision in its place among the others, and closes it. Only
   * called with {@link WatchHub#readInBackground}. A sink should read it on another thread, as fast
   * as its client takes it, and not be ready meanwhile; by default, it is read here.
   */
  default void sendLarge(LargeRevision revision) {
    try (revision) {
      do {
        long bytes = LargeRevision.UNMEASURED;
        while (bytes == LargeRevision.UNMEASURED) {
          bytes = revision.measure(Long.MAX_VALUE);
        }
        if (bytes > 0) {
          send(revision.message(revision.read(Long.MAX_VALUE)));
        }
      } while (revision.isFragment());
    }
  }

  /** Returns the client that reads the stream, for operators. */
  default String client() {
    return "";
  }

  /**
   * Flushes buffered messages. A sink may buffer them to write many at once. Called before {@link
   * WatchHub#doWork} returns if anything was sent since the last flush.
   */
  default void flush() {}
}
