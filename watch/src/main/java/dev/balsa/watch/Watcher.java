package dev.balsa.watch;

import java.util.Set;

/**
 * A watcher. There may be a million of them, so an instance takes 48 bytes and has no collections.
 *
 * <pre>
 *             create
 *               | start &lt;= current        start = 0             start &gt; current
 *               v                           v                          v
 *            LAGGING --- has caught up --&gt; SYNCED &lt;-- start reached -- WAITING
 *               ^------- sink not ready ----|
 * </pre>
 *
 * A watcher is linked into exactly one list: its stream's while LAGGING, its group's while SYNCED,
 * the hub's list for its start revision while WAITING.
 */
final class Watcher {

  static final byte LAGGING = 0;
  static final byte SYNCED = 1;
  static final byte WAITING = 2;
  static final byte GONE = 3;

  /** The watcher did not request progress messages. */
  static final byte PROGRESS_UNWANTED = 0;

  /**
   * The watcher got no event since the last round of progress messages, so the next round includes
   * it.
   */
  static final byte PROGRESS_DUE = 1;

  /**
   * The watcher got events since the last round, so it knows its progress and the next round skips
   * it.
   */
  static final byte PROGRESS_KNOWN = 2;

  final WatchStream stream;
  final WatcherGroup group;
  final long id;

  /**
   * The first revision that has not been sent to it. While SYNCED, it is the first revision since
   * the watcher has been synced, and the hub's revision tells what has been sent.
   */
  long nextRevision;

  Watcher before;
  Watcher after;
  byte state;

  /** See {@link EventFilter}. */
  final byte wants;

  final boolean fragment;

  /** One of the PROGRESS constants. */
  byte progress;

  Watcher(WatchStream stream, WatcherGroup group, long id, WatchRequest request) {
    this.stream = stream;
    this.group = group;
    this.id = id;
    Set<WatchRequest.Filter> filters = request.filters();
    int options = EventFilter.of(filters, request.prevKv());
    this.wants = (byte) (stream.previousValues == null ? options : EventFilter.deferred(options));
    this.fragment = request.fragment();
    this.progress = request.progressNotify() ? PROGRESS_DUE : PROGRESS_UNWANTED;
  }
}
