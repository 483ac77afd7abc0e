package dev.balsa.watch;

import java.util.TreeMap;

/** Keeps every watcher in the list for its state; see the diagram at {@link Watcher}. */
final class WatcherRegistry {

  final WatcherIndex index = new WatcherIndex();

  /** WAITING watchers by start revision. */
  private final TreeMap<Long, WatcherList> waiting = new TreeMap<>();

  private long watchers;
  private long lagging;

  long watchers() {
    return watchers;
  }

  long lagging() {
    return lagging;
  }

  /** Adds a new watcher to the list for its start revision; 0 for the next revision. */
  void register(Watcher watcher, long start, long currentRevision) {
    watchers++;
    if (start == 0) {
      synced(watcher, currentRevision + 1);
    } else if (start <= currentRevision) {
      lagging(watcher, start);
    } else {
      waiting(watcher, start);
    }
  }

  /** Removes a watcher from its list and its group. */
  void remove(Watcher watcher) {
    watchers--;
    unlink(watcher);
    index.leave(watcher.group);
  }

  /**
   * Marks a watcher as lagging, because the events from {@code revision} on could not be sent to
   * it.
   */
  void fallBehind(Watcher watcher, long revision) {
    unlink(watcher);
    lagging(watcher, revision);
  }

  /**
   * Marks a lagging watcher as synced, because it has received everything up to the current
   * revision.
   */
  void caughtUp(Watcher watcher) {
    unlink(watcher);
    synced(watcher, watcher.nextRevision);
    watcher.group.busy = false;
  }

  /** Moves a lagging watcher to the end of its stream's list. */
  void moveToEnd(Watcher watcher) {
    WatcherList list = watcher.stream.lagging;
    list.remove(watcher);
    list.add(watcher);
  }

  /**
   * Marks the watchers that wait for {@code revision} as synced, just before it is published.
   * Watchers that wait for a revision skipped by a snapshot become lagging.
   */
  void syncWaiting(long revision) {
    while (!waiting.isEmpty() && waiting.firstKey() <= revision) {
      WatcherList due = waiting.firstEntry().getValue();
      while (!due.isEmpty()) {
        Watcher watcher = due.first;
        long start = watcher.nextRevision;
        unlink(watcher);
        if (start < revision) {
          lagging(watcher, start);
        } else {
          synced(watcher, revision);
        }
      }
    }
  }

  private void synced(Watcher watcher, long nextRevision) {
    watcher.state = Watcher.SYNCED;
    watcher.nextRevision = nextRevision;
    watcher.group.add(watcher);
  }

  private void lagging(Watcher watcher, long nextRevision) {
    watcher.state = Watcher.LAGGING;
    watcher.nextRevision = nextRevision;
    watcher.stream.lagging.add(watcher);
    lagging++;
  }

  private void waiting(Watcher watcher, long startRevision) {
    watcher.state = Watcher.WAITING;
    watcher.nextRevision = startRevision;
    waiting.computeIfAbsent(startRevision, revision -> new WatcherList()).add(watcher);
    watcher.stream.countWaiting(1);
  }

  private void unlink(Watcher watcher) {
    switch (watcher.state) {
      case Watcher.SYNCED -> watcher.group.remove(watcher);
      case Watcher.LAGGING -> {
        watcher.stream.lagging.remove(watcher);
        lagging--;
      }
      case Watcher.WAITING -> {
        WatcherList list = waiting.get(watcher.nextRevision);
        list.remove(watcher);
        if (list.isEmpty()) {
          waiting.remove(watcher.nextRevision);
        }
        watcher.stream.countWaiting(-1);
      }
      default -> throw new IllegalStateException("watcher " + watcher.id + " was already removed");
    }
  }
}
