package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.HistoryPage;
import dev.balsa.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads changes from the store, for watchers that need revisions older than {@link RecentHistory}.
 *
 * <p>For a watcher of one key, only the changes of that key are read, using the store's index.
 * Watchers of intervals share pages that contain all keys. The last few pages are cached, so that a
 * thousand watchers that reconnect after a restart read the history once, not a thousand times. An
 * interval that is many pages behind first reads a page with only its own keys, which skips most of
 * the history if few of them have changed. If many have changed, it uses the shared pages from then
 * on.
 */
final class StoredHistory {

  private static final int PAGES = 4;

  /** The fixed cost of a read, expressed in events. */
  private static final int READ_COST = 8;

  /** How many pages an interval must be behind to read a page of its own. */
  private static final int FAR_BEHIND_PAGES = 16;

  /**
   * A page of its own requests this many times fewer revisions, because the store may scan 16 to
   * find one.
   */
  private static final int OWN_PAGE_DIVISOR = 16;

  private static final KeyRange ALL_KEYS = new KeyRange(new byte[0], WatcherIndex.UNBOUNDED);

  private final WatchHistory history;
  private final WatchConfig config;

  /** In order of use, the latest one last. */
  private final List<RevisionRange> pages = new ArrayList<>(PAGES + 1);

  /** The last revision that was too large for a page with all keys; 0 if none was. */
  private long largeRevision;

  StoredHistory(WatchHistory history, WatchConfig config) {
    this.history = history;
    this.config = config;
  }

  /** Drops every page, because no watcher needs them or the history was replaced. */
  void clear() {
    pages.clear();
  }

  /**
   * Returns a range that covers {@code from}, ends at {@code last} or before, and contains at least
   * the events of {@code group}. It is empty if those of {@code from} exceed {@code
   * maxRevisionBytes}.
   *
   * @param budget charged for what is read from the store
   */
  RevisionRange at(
      WatcherGroup group, long from, long last, long maxRevisionBytes, WorkBudget budget) {
    if (group.isSingle()) {
      return read(group.range(), from, last, config.catchUpRevisions(), maxRevisionBytes, budget);
    }
    for (int i = pages.size() - 1; i >= 0; i--) {
      if (pages.get(i).covers(from)) {
        pages.add(pages.remove(i));
        return pages.get(pages.size() - 1);
      }
    }
    if (from == largeRevision) {
      // It may have few keys of this range.
      return read(group.range(), from, from, 1, maxRevisionBytes, budget);
    }
    if (!group.busy && last - from > (long) FAR_BEHIND_PAGES * config.catchUpRevisions()) {
      int revisions = Math.max(1, config.catchUpRevisions() / OWN_PAGE_DIVISOR);
      RevisionRange own = read(group.range(), from, last, revisions, maxRevisionBytes, budget);
      group.busy = own.to() <= last && own.to() - from <= 2L * config.catchUpRevisions();
      return own;
    }
    // Every revision has events, so this many fill the page. With an explicit end, the store does
    // not scan beyond it.
    long end = Math.min(last, from + config.catchUpRevisions() - 1);
    RevisionRange page =
        read(ALL_KEYS, from, end, config.catchUpRevisions(), maxRevisionBytes, budget);
    if (!page.covers(from)) {
      largeRevision = from;
      return at(group, from, last, maxRevisionBytes, budget);
    }
    pages.add(page);
    if (pages.size() > PAGES) {
      pages.remove(0);
    }
    return page;
  }

  private RevisionRange read(
      KeyRange range,
      long from,
      long last,
      int maxRevisions,
      long maxRevisionBytes,
      WorkBudget budget) {
    HistoryPage page =
        history.read(range, from, last, maxRevisions, config.catchUpBytes(), maxRevisionBytes);
    RevisionRange revisionRange = new RevisionRange(from);
    List<Event> events = page.events();
    int start = 0;
    for (int i = 1; i <= events.size(); i++) {
      if (i == events.size() || events.get(i).revision() != events.get(start).revision()) {
        Event[] together = events.subList(start, i).toArray(new Event[0]);
        revisionRange.add(new Change(together[0].revision(), together));
        start = i;
      }
    }
    revisionRange.reachTo(page.nextRevision());
    budget.charge(
        READ_COST + events.size(),
        revisionRange.covers(from) ? revisionRange.heapBytes() : maxRevisionBytes);
    return revisionRange;
  }
}
