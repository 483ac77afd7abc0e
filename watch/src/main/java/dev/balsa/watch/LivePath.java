package dev.balsa.watch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Delivers a new change to the synced watchers that match it. */
final class LivePath {

  private final WatcherRegistry registry;
  private final Resync resync;
  private final WatchHistory history;
  private final Consumer<WatcherGroup> deliverWhole = this::deliverWhole;
  private final Consumer<WatcherGroup> mark = this::mark;
  private final BatchBuilder builder = new BatchBuilder();

  /** Batches for the current group by {@link EventFilter} options. */
  private final EventBatch[] batches = new EventBatch[EventFilter.KINDS];

  private final List<Match> matches = new ArrayList<>();
  private Change change;
  private long maxBytes;
  private int position;

  LivePath(WatcherRegistry registry, Resync resync, WatchHistory history) {
    this.registry = registry;
    this.resync = resync;
    this.history = history;
  }

  /**
   * Sends a change to every synced watcher that matches it, or marks the watcher as lagging if its
   * stream cannot take more.
   */
  void publish(Change published, long maxRevisionBytes) {
    change = published;
    maxBytes = maxRevisionBytes;
    if (change.events.length == 1) {
      registry.index.forEachContaining(change.events[0].kv().key(), deliverWhole);
    } else {
      for (position = 0; position < change.events.length; position++) {
        registry.index.forEachContaining(change.events[position].kv().key(), mark);
      }
      for (Match match : matches) {
        match.group.match = null;
        deliver(match.group, match.size() == change.events.length ? null : match);
      }
      matches.clear();
    }
    change = null;
  }

  private void mark(WatcherGroup group) {
    if (group.isEmpty()) {
      return;
    }
    if (group.match == null) {
      group.match = new Match(group);
      matches.add(group.match);
    }
    group.match.add(position, change.events[position].heapBytes(), maxBytes);
  }

  private void deliverWhole(WatcherGroup group) {
    deliver(group, null);
  }

  /** {@code match} is null if the group matches every event of the change. */
  private void deliver(WatcherGroup group, Match match) {
    Arrays.fill(batches, null);
    Watcher following;
    for (Watcher watcher = group.first; watcher != null; watcher = following) {
      following = watcher.after;
      EventBatch batch = match != null && match.isLarge() ? null : batch(watcher.wants, match);
      if (batch != null && batch.isEmpty()) {
        continue;
      }
      if (resync.hasMissedRevisions(watcher)) {
        resync.fallBehind(watcher);
        continue;
      }
      if (!watcher.stream.outbox.isOpen()) {
        registry.fallBehind(watcher, change.revision);
        continue;
      }
      if (batch == null) {
        watcher.stream.sendLarge(watcher, change.revision, change.revision);
      } else {
        watcher.stream.sendEvents(watcher, change.revision, batch);
      }
    }
  }

  private EventBatch batch(int wants, Match match) {
    if (batches[wants] == null) {
      batches[wants] = match == null ? change.whole(wants, history) : part(wants, match);
    }
    return batches[wants];
  }

  private EventBatch part(int wants, Match match) {
    builder.start(wants, history, 1, Long.MAX_VALUE);
    for (int i = 0; i < match.size(); i++) {
      builder.add(change, match.position(i));
    }
    return builder.build();
  }
}
