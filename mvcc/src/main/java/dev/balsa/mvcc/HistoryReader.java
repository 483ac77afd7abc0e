package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Reads changes in revision order, page by page. If few keys of the range changed, it finds the
 * changes in the index and reads only their versions; otherwise it scans the history.
 */
final class HistoryReader {

  /**
   * Up to this many changed keys, reading single versions is faster than scanning the history of
   * all keys.
   */
  private static final int MAX_INDEXED_KEYS = 128;

  /**
   * A page scans at most this many revisions for each one that it may return, so that rare matches
   * do not make a page expensive.
   */
  private static final int SCANNED_PER_RETURNED = 16;

  /** The heap of a {@link Change} and its event, without the key. */
  private static final int CHANGE_BYTES = 256;

  private final IndexSnapshot index;
  private final Backend backend;
  private final ValueSource values;
  private final KeyRange range;
  private final long from;
  private final long to;
  private final int maxRevisions;
  private final int maxBytes;
  private final long maxRevisionBytes;

  HistoryReader(
      IndexSnapshot index,
      StoredValues values,
      KeyRange range,
      long from,
      long to,
      int maxRevisions,
      int maxBytes,
      long maxRevisionBytes) {
    this.maxRevisionBytes = maxRevisionBytes;
    this.index = index;
    this.backend = values.backend();
    this.values = values;
    this.range = range;
    this.from = from;
    this.to = to;
    this.maxRevisions = Math.max(1, maxRevisions);
    this.maxBytes = maxBytes;
  }

  HistoryPage read() {
    boolean isOneBounded = from == to && maxRevisions == 1 && maxRevisionBytes < Long.MAX_VALUE;
    List<Change> changes = isOneBounded ? changesOfOneRevision() : indexedChanges();
    return changes != null ? fetched(changes) : scanned();
  }

  /** An entry of a key's history in the requested revisions. */
  private record Change(byte[] key, KeyHistory history, int position) {

    long main() {
      return history.main(position);
    }

    int sub() {
      return history.sub(position);
    }
  }

  /**
   * The changes of a revision that may be far larger than its part in the range, so that a scan for
   * each range would add up; null if the changed keys exceed the memory for a revision.
   */
  private List<Change> changesOfOneRevision() {
    List<Change> changes = new ArrayList<>();
    long[] room = {maxRevisionBytes};
    index.ascendChanged(
        range,
        from,
        entry -> {
          byte[] key = entry.key();
          addChanges(key, entry.history(), changes);
          room[0] -= CHANGE_BYTES + key.length;
          return room[0] >= 0;
        });
    changes.sort(Comparator.comparingInt(Change::sub));
    return room[0] < 0 ? null : changes;
  }

  /** The changes for one page in revision order; null if too many keys changed. */
  private List<Change> indexedChanges() {
    List<Change> changes = new ArrayList<>();
    int[] keys = {0};
    index.ascendChanged(
        range,
        from,
        entry -> {
          addChanges(entry.key(), entry.history(), changes);
          return ++keys[0] <= MAX_INDEXED_KEYS && !isDense(keys[0], changes);
        });
    if (keys[0] > MAX_INDEXED_KEYS || isDense(keys[0], changes)) {
      return null;
    }
    changes.sort(Comparator.comparingLong(Change::main).thenComparingInt(Change::sub));
    return changes;
  }

  /**
   * Whether several keys have changed so often that a page would use only a small part of the
   * collected changes: collecting and sorting them for every page would cost more than scanning the
   * history.
   */
  private boolean isDense(int keys, List<Change> changes) {
    return keys > 1 && changes.size() > 2L * (maxRevisions + 1);
  }

  private void addChanges(byte[] key, KeyHistory history, List<Change> changes) {
    int end = history.find(to);
    long lastMain = -1;
    int revisions = 0;
    for (int i = history.find(from - 1) + 1; i <= end; i++) {
      if (history.main(i) != lastMain) {
        lastMain = history.main(i);
        // One more than the page returns, to know where the next page starts.
        if (++revisions > maxRevisions + 1) {
          return;
        }
      }
      changes.add(new Change(key, history, i));
    }
  }

  private HistoryPage fetched(List<Change> changes) {
    Page page = new Page();
    for (Change change : changes) {
      if (page.isFullBefore(change.main())) {
        return page.until(change.main());
      }
      page.add(event(change));
      if (page.dropsLargeRevision()) {
        return page.until(change.main());
      }
    }
    return page.until(to + 1);
  }

  private Event event(Change change) {
    KeyHistory history = change.history();
    int before = change.position() - 1;
    Revision previous = before < 0 || history.isTombstone(before) ? null : history.revision(before);
    if (history.isTombstone(change.position())) {
      return Event.delete(change.key(), change.main(), previous);
    }
    return Event.put(values.value(change.key(), change.main(), change.sub()), previous);
  }

  private HistoryPage scanned() {
    Page page = new Page();
    long scanEnd = Math.min(to, from + (long) maxRevisions * SCANNED_PER_RETURNED - 1);
    long[] next = {scanEnd + 1};
    ScanProgress visited = new ScanProgress();
    backend.scan(
        Space.KEY,
        RevisionKey.of(from, 0, false),
        RevisionKey.of(scanEnd + 1, 0, false),
        (key, value) -> {
          long main = RevisionKey.main(key);
          if (page.isFullBefore(main) || visited.isEnoughBefore(main)) {
            next[0] = main;
            return false;
          }
          visited.at(main, value.length);
          KeyValue kv = KeyValue.parse(value);
          if (kv.isKeyIn(range)) {
            page.add(eventOf(key, kv));
          }
          if (page.dropsLargeRevision()) {
            next[0] = main;
            return false;
          }
          return true;
        });
    return page.until(next[0]);
  }

  /** The event of a stored version. */
  static Event eventOf(byte[] revisionKey, KeyValue kv) {
    return RevisionKey.isTombstone(revisionKey)
        ? Event.delete(kv.key(), RevisionKey.main(revisionKey), null)
        : Event.put(kv, null);
  }

  /** The amount scanned so far, whether matching or not; a scan never stops inside a revision. */
  private final class ScanProgress {

    private long lastMain = -1;
    private long bytes;

    boolean isEnoughBefore(long main) {
      return main != lastMain && bytes >= (long) maxBytes * SCANNED_PER_RETURNED;
    }

    void at(long main, int recordBytes) {
      lastMain = main;
      bytes += recordBytes;
    }
  }

  /** The events collected so far. */
  private final class Page {

    private final List<Event> events = new ArrayList<>();
    private long lastMain = -1;
    private int revisions;
    private long bytes;

    /** Where the last revision begins in the events, and the heap that it takes. */
    private int revisionStart;

    private long revisionBytes;

    /** Removes the last revision if it has become too large. A single event never is. */
    boolean dropsLargeRevision() {
      boolean large = revisionBytes > maxRevisionBytes && events.size() - revisionStart > 1;
      if (large) {
        events.subList(revisionStart, events.size()).clear();
      }
      return large;
    }

    /** Whether a change of this main revision belongs to the next page. */
    boolean isFullBefore(long main) {
      return main != lastMain && revisions > 0 && (revisions >= maxRevisions || bytes >= maxBytes);
    }

    void add(Event event) {
      if (event.revision() != lastMain) {
        lastMain = event.revision();
        revisions++;
        revisionStart = events.size();
        revisionBytes = 0;
      }
      revisionBytes += event.heapBytes();
      bytes += event.kv().wire().length;
      events.add(event);
    }

    HistoryPage until(long next) {
      return new HistoryPage(events, next);
    }
  }
}
