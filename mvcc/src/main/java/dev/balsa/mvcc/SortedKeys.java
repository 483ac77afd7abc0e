package dev.balsa.mvcc;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The keys of a range in the order of a revision, the version or the value; equal ones in key
 * order. Only a window of them is in memory: each pass over the range selects the smallest keys
 * that no earlier window had. Not thread-safe.
 *
 * <p>Values may be too large to keep, so each is represented by where it leaves a pivot value, and
 * by a snippet from there on (offset-value coding). With the pivot {@code user-50} and two bytes:
 *
 * <pre>
 *   admin      below the pivot from offset 0   "ad"
 *   user-42    below the pivot from offset 5   "42"
 *   user-731   above the pivot from offset 5   "73"
 *   user-735   above the pivot from offset 5   "73"
 * </pre>
 *
 * <p>These codes sort like their values. The last two are tied, and are read once more with one of
 * them as the pivot. No comparison reads the store, and what values have in common takes no memory.
 *
 * <p>A key remembers where the {@link LeafVersionCache} has its version, so that it is sorted and
 * returned without another read. The reference is weak, so the cache's limit holds.
 */
final class SortedKeys {

  /** The heap of a {@link Hit} without the contents of its arrays. */
  private static final int HIT_BYTES = 88;

  /** The heap of a key in the window without its bytes. */
  private static final int KEY_BYTES = 48;

  private static final int MIN_SNIPPET_BYTES = 16;

  /** A small limit lets at least this many keys gather between two sorts. */
  private static final int MIN_UNSORTED = 64;

  /**
   * A key of the result.
   *
   * @param leaf null if its version was not cached
   * @param slot the position of its version in that leaf
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Key(byte[] bytes, WeakReference<CachedLeafVersions> leaf, int slot) {
    /** Null if the version has to be read. */
    KeyValue cached() {
      CachedLeafVersions versions = leaf == null ? null : leaf.get();
      return versions == null ? null : versions.version(slot);
    }
  }

  /**
   * The fields of a {@link Key}, with what it is sorted by.
   *
   * @param ordinal its position in key order
   * @param number the revision or version; for values, the side and offset of their code
   * @param head the first eight bytes of the snippet, which decide most comparisons
   * @param snippet null if the number says everything
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Hit(
      byte[] name,
      WeakReference<CachedLeafVersions> leaf,
      int slot,
      int ordinal,
      long number,
      long head,
      byte[] snippet) {
    Key key() {
      return new Key(name, leaf, slot);
    }

    long bytes() {
      return (long) HIT_BYTES + name.length + (snippet == null ? 0 : snippet.length);
    }

    Hit withCode(long otherNumber, byte[] otherSnippet) {
      long otherHead = 0;
      for (int i = 0; otherSnippet != null && i < Long.BYTES; i++) {
        otherHead = otherHead << Byte.SIZE | (i < otherSnippet.length ? otherSnippet[i] & 0xff : 0);
      }
      return new Hit(name, leaf, slot, ordinal, otherNumber, otherHead, otherSnippet);
    }

    Hit coded(KeyValue kv, KeyValue pivot, int snippetBytes) {
      int from = kv.valueOffset();
      int to = from + kv.valueLength();
      int pivotFrom = pivot.valueOffset();
      int offset =
          Arrays.mismatch(
              kv.wire(), from, to, pivot.wire(), pivotFrom, pivotFrom + pivot.valueLength());
      if (offset < 0) {
        return withCode(0, null);
      }
      long distance = Long.MAX_VALUE - offset;
      int length = Math.min(kv.valueLength() - offset, snippetBytes);
      boolean isBelow =
          length == 0
              || (offset < pivot.valueLength()
                  && Byte.compareUnsigned(
                          kv.wire()[from + offset], pivot.wire()[pivotFrom + offset])
                      < 0);
      return withCode(
          isBelow ? -distance : distance,
          Arrays.copyOfRange(kv.wire(), from + offset, from + offset + length));
    }

    /** Whether the codes are equal, although the values may differ beyond their snippets. */
    boolean isTied(Hit other, int snippetBytes) {
      return head == other.head
          && snippet != null
          && snippet.length == snippetBytes
          && number == other.number
          && Arrays.equals(snippet, other.snippet);
    }
  }

  /** The positions of tied keys in a sorted list. */
  private record Tie(int from, int to) {}

  private final RangeRead read;
  private final long maxBytes;
  private List<Key> window = List.of();

  /** The ordinals of the keys in all windows so far, whose values need not be read again. */
  private final BitSet taken = new BitSet();

  /** The position of the window's first key in the whole order. */
  private long start;

  private boolean isLastWindow;

  /**
   * @param maxBytes the size of a window; a pass needs twice as much
   */
  SortedKeys(RangeRead read, long maxBytes) {
    this.read = read;
    this.maxBytes = maxBytes;
  }

  /** Whether {@link #keyAt} needs no pass for this position. */
  boolean knows(long position) {
    return isLastWindow || position < start + window.size();
  }

  /**
   * The key at a position of the order; null beyond the end.
   *
   * @param position in the window, or directly after it
   */
  Key keyAt(long position, RangeReader state) {
    if (!knows(position)) {
      Pass pass = new Pass(state, position);
      read.visit(state.index(), read.op().range(), false, pass::offer);
      pass.cut(true);
      window = pass.hits.stream().map(Hit::key).toList();
      pass.hits.forEach(hit -> taken.set(hit.ordinal));
      start = position;
      isLastWindow = pass.bound == null;
    }
    return position < start + window.size() ? window.get((int) (position - start)) : null;
  }

  /** The selection of one window. */
  private final class Pass {
    private final RangeReader state;

    /** One more than the limit leaves, which shows whether there are more. */
    private final long wanted;

    private final boolean descends = read.op().order() == SortOrder.DESCEND;
    private final int snippetBytes;
    private final List<Hit> hits = new ArrayList<>();
    private long bytes;
    private int visited;

    /** The last key that is known to fit into the window; null while all do. */
    private Hit bound;

    /** Null until it is needed. */
    private KeyValue boundValue;

    /** The first value of the pass. */
    private KeyValue pivot;

    /** The last key that was located, whose neighbours share its reference. */
    private Key previous = new Key(null, null, 0);

    Pass(RangeReader state, long position) {
      this.state = state;
      this.wanted = Math.min(read.limit() - position, Integer.MAX_VALUE) + 1;
      long keys = read.op().target() == SortTarget.VALUE ? read.count(state.index()) : 0;
      this.snippetBytes = snippetBytes(maxBytes, Math.min(keys, wanted));
    }

    private static int snippetBytes(long room, long keys) {
      long share = room / Math.max(1, keys) - 2L * HIT_BYTES;
      return (int) Math.max(MIN_SNIPPET_BYTES, Math.min(share, Integer.MAX_VALUE));
    }

    boolean offer(IndexEntry entry) {
      int position = read.selected(entry.history());
      if (position < 0) {
        return true;
      }
      if (!taken.get(visited)) {
        add(entry, position);
      }
      visited++;
      // A peculiarity of etcd that clients can observe: without a sort order and without filters,
      // it sorts only the first keys, one more than the limit.
      return read.op().order() != SortOrder.NONE
          || read.op().hasRevisionFilters()
          || visited <= read.limit();
    }

    private void add(IndexEntry entry, int position) {
      KeyHistory history = entry.history();
      long number =
          switch (read.op().target()) {
            case VERSION -> history.version(position);
            case CREATE -> history.createRevision(position);
            default -> history.main(position);
          };
      previous = locate(entry);
      Hit hit = new Hit(previous.bytes, previous.leaf, previous.slot, visited, number, 0, null);
      KeyValue kv = null;
      if (read.op().target() == SortTarget.VALUE) {
        kv = previous.cached();
        kv = kv != null ? kv : state.values().value(entry, position);
        pivot = pivot == null ? kv : pivot;
        hit = hit.coded(kv, pivot, snippetBytes);
      }
      if (bound == null || compareWithBound(hit, kv) < 0) {
        hits.add(hit);
        bytes += hit.bytes();
        if (bytes / 2 > maxBytes || hits.size() > 2 * wanted + MIN_UNSORTED) {
          cut(false);
        }
      }
    }

    private Key locate(IndexEntry entry) {
      CachedLeafVersions leaf = LeafVersionCache.peek(entry.leaf(), read.oldestRevision());
      if (leaf == null) {
        return new Key(entry.key(), null, 0);
      }
      boolean isSame = previous.leaf != null && previous.leaf.refersTo(leaf);
      return new Key(
          entry.key(),
          isSame ? previous.leaf : new WeakReference<>(leaf),
          leaf.positionOf(entry.key(), entry.slot()));
    }

    private int compareWithBound(Hit hit, KeyValue kv) {
      if (!hit.isTied(bound, snippetBytes)) {
        return compare(hit, bound);
      }
      boundValue = boundValue == null ? load(bound) : boundValue;
      return inOrder(kv.compareValue(boundValue), hit, bound);
    }

    /** Sorts the keys, and drops those beyond the window. Only the last cut breaks every tie. */
    void cut(boolean isLast) {
      hits.sort(this::compare);
      int kept = fitting(isLast);
      for (Tie tie : ties(0, hits.size(), snippetBytes)) {
        if (tie.from < kept && (isLast || tie.to >= kept)) {
          breakTie(tie, isLast ? 0 : kept - 1, kept);
        }
      }
      if (kept < hits.size()) {
        hits.subList(kept, hits.size()).clear();
        bound = hits.get(kept - 1);
        boundValue = null;
        bytes = hits.stream().mapToLong(Hit::bytes).sum();
        if (fitting(isLast) < kept - kept / 8) {
          cut(isLast); // longer keys have won the tie
        }
      }
    }

    /** How many keys fit into a window and, until the pass ends, leave a quarter of its memory. */
    private int fitting(boolean isLast) {
      int count = 0;
      long keyBytes = 0;
      long hitBytes = 0;
      while (count < Math.min(hits.size(), wanted)
          && (count == 0 || (keyBytes < maxBytes && (isLast || hitBytes / 3 * 2 < maxBytes)))) {
        Hit hit = hits.get(count++);
        keyBytes += KEY_BYTES + hit.name.length;
        hitBytes += hit.bytes();
      }
      return count;
    }

    private List<Tie> ties(int from, int to, int codedBytes) {
      List<Tie> ties = new ArrayList<>();
      for (int first = from, next = from + 1; next <= to; next++) {
        if (next == to || !hits.get(first).isTied(hits.get(next), codedBytes)) {
          if (next - first > 1) {
            ties.add(new Tie(first, next));
          }
          first = next;
        }
      }
      return ties;
    }

    /** Orders tied keys until those between two positions are in their final places. */
    private void breakTie(Tie whole, int from, int to) {
      Hit shared = hits.get(whole.from);
      ArrayDeque<Tie> open = new ArrayDeque<>(List.of(whole));
      while (!open.isEmpty()) {
        Tie tie = open.remove();
        if (tie.from < to && tie.to > from) {
          List<Hit> tied = hits.subList(tie.from, tie.to);
          KeyValue middle = load(tied.get(tied.size() / 2));
          int codedBytes = snippetBytes(maxBytes / 4, tied.size());
          tied.replaceAll(hit -> hit.coded(load(hit), middle, codedBytes));
          tied.sort(this::compare);
          open.addAll(ties(tie.from, tie.to, codedBytes));
          tied.replaceAll(hit -> hit.withCode(shared.number, shared.snippet));
        }
      }
    }

    private int compare(Hit a, Hit b) {
      int order =
          a.number != b.number
              ? Long.compare(a.number, b.number)
              : Long.compareUnsigned(a.head, b.head);
      return inOrder(order != 0 ? order : Arrays.compareUnsigned(a.snippet, b.snippet), a, b);
    }

    private int inOrder(int ascending, Hit a, Hit b) {
      if (ascending == 0) {
        return Integer.compare(a.ordinal, b.ordinal);
      }
      return descends ? -ascending : ascending;
    }

    private KeyValue load(Hit hit) {
      KeyValue cached = hit.key().cached();
      if (cached != null) {
        return cached;
      }
      IndexEntry entry = state.index().find(hit.name);
      return state.values().value(entry, read.visible(entry.history()));
    }
  }
}
