package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Runs range requests on one state: an index, its revision, the compaction revision and a source of
 * values. Follows etcd's {@code executeRange}, but filters, sorts and limits on index entries, so
 * that only returned values are read.
 */
final class RangeReader {

  private static final byte[] NOTHING = {};

  private final IndexSnapshot index;
  private final long revision;
  private final long compactRevision;
  private final ValueSource values;

  RangeReader(IndexSnapshot index, long revision, long compactRevision, ValueSource values) {
    this.index = index;
    this.revision = revision;
    this.compactRevision = compactRevision;
    this.values = values;
  }

  IndexSnapshot index() {
    return index;
  }

  long revision() {
    return revision;
  }

  long compactRevision() {
    return compactRevision;
  }

  /** A key of the range at the requested revision. The value is set only if the sort needed it. */
  private record Hit(IndexEntry entry, int position, KeyValue value) {

    long main() {
      return entry.history().main(position);
    }

    long create() {
      return entry.history().createRevision(position);
    }

    long version() {
      return entry.history().version(position);
    }
  }

  OpResult.RangeResult range(Op.Range op) {
    long at = op.revision() <= 0 ? revision : op.revision();
    checkReadable(at);
    if (op.countOnly()) {
      return new OpResult.RangeResult(List.of(), false, index.count(op.range(), at), revision);
    }
    if (op.range().isSingle()) {
      return single(op, at);
    }
    List<Hit> hits = select(op, at);
    // A page below the limit is its own count.
    boolean exact =
        isKeyOrder(op)
            && !op.hasRevisionFilters()
            && (op.limit() <= 0 || hits.size() <= op.limit());
    long count = exact ? hits.size() : index.count(op.range(), at);
    boolean more = op.limit() > 0 && hits.size() > op.limit();
    List<Hit> kept = more ? hits.subList(0, (int) op.limit()) : hits;
    return new OpResult.RangeResult(versions(kept, op), more, count, revision);
  }

  void checkReadable(long at) {
    if (at > revision) {
      throw new MvccException(
          Kind.FUTURE_REVISION,
          "revision " + at + " is a future revision; the current revision is " + revision);
    }
    if (at < compactRevision) {
      throw new MvccException(
          Kind.COMPACTED,
          "revision "
              + at
              + " has been compacted; the oldest readable revision is "
              + compactRevision);
    }
  }

  private OpResult.RangeResult single(Op.Range op, long at) {
    IndexEntry entry = index.find(op.range().key());
    int position = entry == null ? -1 : entry.history().visible(at);
    if (position < 0) {
      return new OpResult.RangeResult(List.of(), false, 0, revision);
    }
    Hit hit = hit(entry, position, op);
    List<KeyValue> kvs =
        op.passes(hit.create(), hit.main()) ? List.of(version(hit, op)) : List.of();
    return new OpResult.RangeResult(kvs, false, 1, revision);
  }

  private static boolean isKeyOrder(Op.Range op) {
    return op.order() == SortOrder.NONE
        || (op.target() == SortTarget.KEY && op.order() == SortOrder.ASCEND);
  }

  /**
   * The keys to return, in order, and one more if the limit is exceeded. With sort order NONE, the
   * limit applies in key order even if the request has another sort target, and the sort follows: a
   * peculiarity of etcd that clients can observe.
   */
  private List<Hit> select(Op.Range op, long at) {
    long wanted =
        op.limit() > 0 && op.limit() < Integer.MAX_VALUE ? op.limit() + 1 : Long.MAX_VALUE;
    boolean byKey = op.target() == SortTarget.KEY;
    boolean stopEarly = byKey || op.order() == SortOrder.NONE;
    // With filters, a limit in key order counts only matching keys, which gives the same result as
    // applying it afterwards, except if a sort by another target follows: that sort needs all keys.
    long stopAt = stopEarly && !(op.hasRevisionFilters() && !byKey) ? wanted : Long.MAX_VALUE;
    List<Hit> hits = new ArrayList<>();
    IndexSnapshot.Visitor collect =
        entry -> {
          KeyHistory history = entry.history();
          int position = history.visible(at);
          if (position >= 0
              && op.passes(history.createRevision(position), history.main(position))) {
            hits.add(hit(entry, position, op));
          }
          return hits.size() < stopAt;
        };
    if (byKey && op.order() == SortOrder.DESCEND) {
      index.descend(op.range(), at, collect);
    } else {
      index.ascend(op.range(), at, collect);
    }
    if (!byKey) {
      Comparator<Hit> order = comparator(op.target());
      hits.sort(op.order() == SortOrder.DESCEND ? Collections.reverseOrder(order) : order);
    }
    return hits;
  }

  private Hit hit(IndexEntry entry, int position, Op.Range op) {
    KeyValue value = null;
    if (op.target() == SortTarget.VALUE) {
      value = values.value(entry, position);
    }
    return new Hit(entry, position, value);
  }

  private static Comparator<Hit> comparator(SortTarget target) {
    return switch (target) {
      case KEY -> Comparator.comparing(Hit::entry, IndexEntry.BY_KEY);
      case VERSION -> Comparator.comparingLong(Hit::version);
      case CREATE -> Comparator.comparingLong(Hit::create);
      case MOD -> Comparator.comparingLong(Hit::main);
      case VALUE -> (a, b) -> a.value.compareValue(b.value);
    };
  }

  private List<KeyValue> versions(List<Hit> hits, Op.Range op) {
    List<KeyValue> kvs = new ArrayList<>(hits.size());
    for (Hit hit : hits) {
      kvs.add(version(hit, op));
    }
    return kvs;
  }

  private KeyValue version(Hit hit, Op.Range op) {
    if (op.keysOnly()) {
      long lease = hit.value == null ? 0 : hit.value.lease();
      return KeyValue.of(hit.entry.key(), hit.create(), hit.main(), hit.version(), NOTHING, lease);
    }
    return hit.value != null ? hit.value : values.value(hit.entry, hit.position);
  }

  /** The current version of a key; null if it does not exist. */
  KeyValue current(byte[] key) {
    IndexEntry entry = index.find(key);
    int position = entry == null ? -1 : entry.history().visible(revision);
    return position < 0 ? null : values.value(entry, position);
  }
}
