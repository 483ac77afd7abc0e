package dev.balsa.watch;

import java.util.ArrayDeque;
import java.util.Collection;

/**
 * Finds the watchers that missed revisions when a snapshot replaced the store's state, and lets
 * them catch up. It checks a limited number of watchers per step.
 *
 * <p>{@link Watcher#nextRevision} tells since when a watcher is synced. If that was before the
 * snapshot, it has missed the skipped revisions, and gets no new events until it has been found and
 * has caught up.
 */
final class Resync {

  /** The number of watchers checked in one step. */
  static final int STEP = 1024;

  private final WatcherRegistry registry;
  private final ArrayDeque<WatchStream> streams = new ArrayDeque<>();

  /** The watchers of the first stream in the queue; null if it has not been started. */
  private Watcher[] watchers;

  private int next;

  /** The first and the last skipped revision; an empty range if there is none. */
  private long from = 0;

  private long to = -1;

  Resync(WatcherRegistry registry) {
    this.registry = registry;
  }

  /** Starts the search after the store has jumped from one revision to another. */
  void begin(long oldRevision, long newRevision, Collection<WatchStream> all) {
    while (!isDone()) {
      step(newRevision); // a second jump during a search is rare, so just finish the first search
    }
    if (newRevision == oldRevision) {
      return; // no revisions were skipped
    }
    from = oldRevision + 1;
    to = newRevision;
    for (WatchStream stream : all) {
      stream.resyncing = true;
      streams.add(stream);
    }
  }

  boolean isDone() {
    return streams.isEmpty();
  }

  /** Whether a synced watcher has missed the skipped revisions. */
  boolean hasMissedRevisions(Watcher synced) {
    return synced.nextRevision <= to;
  }

  /** Marks a synced watcher as lagging, so that it reads the skipped revisions. */
  void fallBehind(Watcher synced) {
    registry.fallBehind(synced, from);
  }

  /** Checks some watchers and returns their stream; null if none is left. */
  WatchStream step(long revision) {
    WatchStream stream = streams.peek();
    if (stream == null) {
      return null;
    }
    if (watchers == null) {
      watchers = stream.byId();
      next = 0;
    }
    int end = Math.min(watchers.length, next + STEP);
    for (; next < end; next++) {
      check(watchers[next], revision);
    }
    if (next == watchers.length) {
      watchers = null;
      stream.resyncing = false;
      streams.remove();
    }
    return stream;
  }

  private void check(Watcher watcher, long revision) {
    if (watcher.state == Watcher.SYNCED && hasMissedRevisions(watcher)) {
      fallBehind(watcher);
    } else if (watcher.state == Watcher.WAITING && watcher.nextRevision <= revision) {
      registry.fallBehind(watcher, watcher.nextRevision);
    }
  }
}
