package dev.balsa.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The recent revisions of a cache, which all of its feeds read. It keeps them until every feed has
 * had them, or until the {@link BufferLimit} needs the room. Thread-safe.
 *
 * @param <C> the type of a change
 */
final class SharedChanges<C> implements BufferLimit.Buffer {

  /** The estimated size of a change without its value. */
  private static final int CHANGE_BYTES = 300;

  private static final Waiter[] NOBODY = {};

  /** What a feed has to do next. */
  sealed interface Next<C> {}

  /** Deliver these changes. */
  record Revision<C>(long number, List<C> changes, long bytes) implements Next<C> {}

  /** Start afresh; the cache has at least this revision. */
  record Afresh<C>(long revision) implements Next<C> {}

  /** Ask the store, because the feed is behind these revisions, or ahead of the cache. */
  record Elsewhere<C>() implements Next<C> {}

  /** Wait for its {@link Waiter}. */
  record Nothing<C>() implements Next<C> {}

  /** A feed that has had every revision. */
  interface Waiter {

    /** Called once when there is news. Nothing had changed up to this revision. Never throws. */
    void wake(long epoch, long revision);
  }

  private final BufferLimit limit;

  // Guarded by this.
  private final NavigableMap<Long, Revision<C>> revisions = new TreeMap<>();
  private final Set<LongSupplier> feeds = new LinkedHashSet<>();
  private final Map<LongSupplier, Waiter> waiters = new LinkedHashMap<>();
  private long bytes;
  private long since;
  private long epoch = -1;

  /** All changes after this revision are here, up to {@link #head}. */
  private long floor;

  private long head;

  SharedChanges(BufferLimit limit) {
    this.limit = limit;
  }

  /** Adds a feed, which is represented by its position. */
  synchronized void join(LongSupplier feed) {
    limit.register(this);
    feeds.add(feed);
  }

  synchronized void leave(LongSupplier feed) {
    feeds.remove(feed);
    waiters.remove(feed);
    dropIfAllWait();
    if (feeds.isEmpty()) {
      limit.unregister(this);
    }
  }

  /**
   * Takes a revision that the cache shows now; see {@link RangeFollower.Observer}.
   *
   * @param forFeeds must not decode the values yet
   */
  <K> void shown(
      long restores,
      long revision,
      List<FollowerCore.Change<K>> watched,
      Function<FollowerCore.Change<K>, C> forFeeds) {
    Waiter[] due = NOBODY;
    long lastEpoch;
    long lastHead;
    synchronized (this) {
      lastEpoch = epoch;
      lastHead = head;
      if (watched == null) {
        dropUpTo(Long.MAX_VALUE);
        floor = revision;
      } else if (!watched.isEmpty()) {
        append(watched, forFeeds);
      }
      if (watched == null || !watched.isEmpty()) {
        due = waiters.values().toArray(NOBODY); // so that a full heap cannot lose any
        waiters.clear();
      }
      epoch = restores;
      head = revision;
    }
    for (Waiter each : due) {
      each.wake(lastEpoch, lastHead);
    }
    limit.enforce();
  }

  private <K> void append(
      List<FollowerCore.Change<K>> watched, Function<FollowerCore.Change<K>, C> forFeeds) {
    if (feeds.isEmpty()) {
      floor = watched.getLast().stored().modRevision();
      return;
    }
    dropUpTo(feeds.stream().mapToLong(LongSupplier::getAsLong).min().orElseThrow());
    List<C> changes = new ArrayList<>();
    long size = 0;
    for (int i = 0; i < watched.size(); i++) {
      KeyValue stored = watched.get(i).stored();
      changes.add(forFeeds.apply(watched.get(i)));
      size += CHANGE_BYTES + 2L * (stored.key().size() + stored.value().size()); // as objects
      long number = stored.modRevision();
      if (i + 1 == watched.size() || watched.get(i + 1).stored().modRevision() != number) {
        add(new Revision<>(number, List.copyOf(changes), limit.charge(size)));
        changes.clear();
        size = 0;
      }
    }
  }

  private void add(Revision<C> revision) {
    revisions.put(revision.number(), revision);
    long now = limit.add(revision.bytes());
    since = bytes == 0 ? now : since;
    bytes += revision.bytes();
  }

  /** Returns whether all changes after a revision are here, or will be. */
  synchronized boolean continues(long restores, long after) {
    return epoch == restores && after >= floor;
  }

  /**
   * @param exists whether the store is known to have reached the feed's position
   */
  synchronized Next<C> next(LongSupplier feed, long restores, boolean exists, Waiter waiter) {
    long position = feed.getAsLong();
    if (epoch == restores) {
      if (position == 0) {
        return new Afresh<>(head);
      } else if (position < floor || (position > head && !exists)) {
        return new Elsewhere<>();
      }
      Map.Entry<Long, Revision<C>> later = revisions.higherEntry(position);
      if (later != null) {
        return later.getValue();
      }
    }
    if (epoch > restores) { // no wake-up would follow
      return new Elsewhere<>();
    } else if (feeds.contains(feed)) {
      waiters.put(feed, waiter);
      dropIfAllWait();
    }
    return new Nothing<>();
  }

  private void dropIfAllWait() {
    if (waiters.size() == feeds.size()) {
      dropUpTo(head);
    }
  }

  private void dropUpTo(long revision) {
    while (!revisions.isEmpty() && revisions.firstKey() <= revision) {
      dropOldest();
    }
  }

  private void dropOldest() {
    Revision<C> oldest = revisions.pollFirstEntry().getValue();
    floor = oldest.number();
    bytes -= oldest.bytes();
    limit.release(oldest.bytes());
  }

  @Override
  public synchronized long bytes() {
    return bytes;
  }

  @Override
  public synchronized long since() {
    return since;
  }

  @Override
  public synchronized void trimTo(long left) {
    while (bytes > left) {
      dropOldest();
    }
  }
}
