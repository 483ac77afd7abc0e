package dev.balsa.server.member;

import dev.balsa.watch.WatchRequest;

/**
 * The watchers of one stream. Any thread may call it; requests are handled in order on the apply
 * thread.
 *
 * <p>The methods that return a boolean return false when the apply thread's queue is full: the
 * stream should end with {@code too many requests}.
 */
public interface WatchSession {

  /** Adds a watcher; the sink gets its {@code created} message first. */
  boolean create(WatchRequest request);

  /** Ends a watcher; unknown ids are ignored. */
  boolean cancel(long watchId);

  /** Asks for a progress message for the whole stream. */
  boolean requestProgress();

  /**
   * Runs a short step when the transport has taken the responses to the requests so far, unless the
   * session is closed first. Never refused.
   */
  void afterRequests(Runnable step);

  /**
   * Notes that the transport can take messages again. Cheap; calls in quick succession are merged.
   */
  void drained();

  /** Ends all watchers of the stream; nothing is sent afterwards. Never refused. */
  void close();
}
