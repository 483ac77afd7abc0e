package dev.balsa.watch;

import java.util.ArrayList;
import java.util.List;

/**
 * The watchers of one stream that want progress messages while they are idle, and the position of
 * the current round of these messages. A round pauses while the transport is full.
 */
final class ProgressRound {

  private static final int NO_ROUND = -1;

  private final List<Watcher> watchers = new ArrayList<>();
  private int removed;
  private int next = NO_ROUND;

  void add(Watcher watcher) {
    watchers.add(watcher);
  }

  /** Counts a removed watcher. The list is compacted when half of its watchers are removed. */
  void onWatcherRemoved() {
    removed++;
    if (removed > 16 && removed * 2 > watchers.size()) {
      compact();
    }
  }

  boolean isEmpty() {
    return watchers.size() == removed;
  }

  void begin() {
    if (next == NO_ROUND) {
      next = 0;
    }
  }

  boolean isInProgress() {
    return next != NO_ROUND;
  }

  /** Returns the next watcher of the round; null if the round is over. */
  Watcher poll() {
    if (next == NO_ROUND || next >= watchers.size()) {
      next = NO_ROUND;
      return null;
    }
    return watchers.get(next++);
  }

  private void compact() {
    int kept = 0;
    int keptBeforeNext = 0;
    for (int i = 0; i < watchers.size(); i++) {
      Watcher watcher = watchers.get(i);
      if (watcher.state != Watcher.GONE) {
        watchers.set(kept++, watcher);
        keptBeforeNext += i < next ? 1 : 0;
      }
    }
    watchers.subList(kept, watchers.size()).clear();
    next = next == NO_ROUND ? NO_ROUND : keptBeforeNext;
    removed = 0;
  }
}
