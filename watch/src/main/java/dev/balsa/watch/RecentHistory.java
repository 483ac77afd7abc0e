package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Revision;
import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * The latest changes, kept in memory, so that watchers that fall behind briefly can catch up
 * without reading the store. It is limited in revisions and bytes, and always includes the current
 * revision. Changes are not kept while there are no watchers.
 */
final class RecentHistory {

  private static final int REVISIONS_PER_RANGE = 256;
  private static final int MIN_RANGES = 16;

  private final int maxRevisions;
  private final long maxBytes;
  private final ArrayDeque<RevisionRange> ranges = new ArrayDeque<>();
  private long first;
  private long next;
  private long heapBytes;

  RecentHistory(WatchConfig config, long currentRevision) {
    this.maxRevisions = config.recentRevisions();
    this.maxBytes = config.recentBytes();
    clear(currentRevision);
  }

  /** The oldest revision in memory; the current revision plus one if there is none. */
  long first() {
    return first;
  }

  long heapBytes() {
    return heapBytes;
  }

  void clear(long currentRevision) {
    ranges.clear();
    heapBytes = 0;
    first = currentRevision + 1;
    next = first;
  }

  void add(Change change) {
    RevisionRange newest = ranges.peekLast();
    if (newest == null || isComplete(newest)) {
      if (newest != null) {
        newest.dropBatches();
      }
      newest = new RevisionRange(change.revision);
      ranges.addLast(newest);
    }
    newest.add(change);
    heapBytes += change.heapBytes;
    next = change.revision + 1;
    while (!ranges.isEmpty() && (next - first > maxRevisions || heapBytes > maxBytes)) {
      RevisionRange oldest = ranges.removeFirst();
      heapBytes -= oldest.heapBytes();
      first = oldest.to();
    }
  }

  private boolean isComplete(RevisionRange revisionRange) {
    int revisions = Math.max(1, Math.min(REVISIONS_PER_RANGE, maxRevisions / MIN_RANGES));
    return revisionRange.to() - revisionRange.from() >= revisions
        || revisionRange.heapBytes() >= maxBytes / MIN_RANGES;
  }

  /** Returns the version that an event replaced in an earlier revision; null if it is not here. */
  KeyValue replacedBy(Event event) {
    Revision previous = event.previous();
    if (previous == null || previous.main() < first || previous.main() >= event.revision()) {
      return null;
    }
    return at(previous.main()).change(previous.main()).events[(int) previous.sub()].kv();
  }

  /** Returns the range that covers a revision between {@link #first} and the current one. */
  RevisionRange at(long revision) {
    Iterator<RevisionRange> newestFirst = ranges.descendingIterator();
    while (newestFirst.hasNext()) {
      RevisionRange revisionRange = newestFirst.next();
      if (revisionRange.covers(revision)) {
        return revisionRange;
      }
    }
    throw new IllegalStateException("revision " + revision + " is not in the recent history");
  }
}
