package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the result of a range request page by page, with any order and filters. Follows etcd's
 * {@code executeRange}, but filters, sorts and limits on index entries, so that only returned
 * values are read.
 *
 * <p>It keeps no view: each page can come from another one that has its revision. A page that fails
 * does not move it. Not thread-safe.
 */
public final class RangeCursor {

  /** The heap of a version without its bytes. */
  static final int VERSION_BYTES = 80;

  private static final int KVS_FIELD = 2;

  private final RangeRead read;

  /** Null if the result is in key order. */
  private final SortedKeys sorted;

  /** The keys that have not been visited yet, if it is. */
  private KeyRange rest;

  /** Whether a sort will read the same versions again, so that they are worth caching at once. */
  private final boolean precedesSort;

  private long returned;
  private boolean done;
  private boolean more;

  /**
   * @param sortBytes the memory for sorting; with less of it, a sort takes more passes
   */
  RangeCursor(RangeRead read, long sortBytes) {
    this(read, sortBytes, false);
  }

  RangeCursor(RangeRead read, long sortBytes, boolean precedesSort) {
    this.precedesSort = precedesSort;
    this.read = read;
    this.sorted = read.isInKeyOrder() ? null : new SortedKeys(read, sortBytes);
    this.rest = read.op().range();
    this.done = read.op().countOnly();
  }

  /** Whether all pages have been read. */
  public boolean isDone() {
    return done;
  }

  /** Whether the limit has left out keys; known after the last page. */
  public boolean more() {
    return more;
  }

  /** The number of keys in the pages so far. */
  public long keys() {
    return returned;
  }

  /** The number of keys in the range, before filters and limit. */
  public long count(View view) {
    return count(view.reader());
  }

  long count(RangeReader state) {
    boolean isAll = done && !more && !read.op().countOnly() && !read.op().hasRevisionFilters();
    return isAll ? returned : read.count(state.index());
  }

  /**
   * Reads the next page in wire format.
   *
   * @param view from {@link ResultReader#read}
   * @param field the number of the field that the versions are framed as
   * @param maxBytes the page ends with the version that reaches about this size
   */
  public List<EncodedRange.Part> next(View view, int field, long maxKeys, long maxBytes) {
    if (field == KVS_FIELD && isPlainList()) {
      return list(view, maxKeys, new ListParts(maxBytes, true)).parts();
    }
    List<KeyValue> kvs = versions(view.reader(), maxKeys, maxBytes);
    byte[] framed = new byte[Math.toIntExact(framedBytes(kvs))];
    int at = 0;
    for (KeyValue kv : kvs) {
      int head = at;
      at = ListParts.putFramed(framed, at, kv.wire());
      framed[head] = (byte) (field << 3 | ProtoEncoding.LENGTH_DELIMITED);
    }
    return List.of(new EncodedRange.Part(framed, 0, framed.length));
  }

  /** Skips a page and returns its length in wire format. Reads no version whose length is known. */
  public long skip(View view, long maxBytes) {
    return isPlainList()
        ? list(view, Long.MAX_VALUE, new ListParts(maxBytes, false)).bytes()
        : framedBytes(versions(view.reader(), Long.MAX_VALUE, maxBytes));
  }

  /** Moves a new cursor behind the start of its list, from {@link ResultReader#loadList}. */
  public void skip(EncodedRange start) {
    advance(start.keys(), start.next());
  }

  private static long framedBytes(List<KeyValue> kvs) {
    long sum = 0;
    for (KeyValue kv : kvs) {
      sum += ListParts.framedSize(kv.wire().length);
    }
    return sum;
  }

  private boolean isPlainList() {
    return !done && read.changes() == RangeRead.ALL && read.op().isPlainList();
  }

  /** A page of a plain list. */
  ListParts list(View view, long maxKeys, ListParts parts) {
    ListReader reader =
        new ListReader(read.at(), Math.min(maxKeys, read.limit() - returned), view.values(), parts);
    view.index()
        .ascendLeaves(
            rest,
            read.at(),
            (leaf, from, to) -> {
              if (precedesSort) {
                leaf.listed = true;
              }
              return reader.visit(leaf, from, to);
            });
    advance(reader.keys(), reader.next());
    return parts;
  }

  /** The first key that has not been returned, in a result in ascending order of keys. */
  byte[] nextKey() {
    return rest.key();
  }

  /**
   * @param next the first key after the page; null if there is none
   */
  private void advance(long keys, byte[] next) {
    returned += keys;
    more = next != null && returned == read.limit();
    done = next == null || more;
    if (next != null && sorted == null) {
      rest =
          isDescending()
              ? new KeyRange(rest.key(), Arrays.copyOf(next, next.length + 1))
              : new KeyRange(next, rest.end());
    }
  }

  private boolean isDescending() {
    return read.op().order() == SortOrder.DESCEND;
  }

  /** The next page as objects. */
  List<KeyValue> versions(RangeReader state, long maxKeys, long maxBytes) {
    if (done) {
      return List.of();
    }
    Page page = new Page(state, Math.min(maxKeys, read.limit() - returned), maxBytes);
    if (sorted == null) {
      read.visit(state.index(), rest, isDescending(), page::offer);
    } else {
      fillSorted(page);
    }
    advance(page.kvs.size(), page.next);
    return page.kvs;
  }

  /** A page ends with its window, so that the window is still there if the page fails. */
  private void fillSorted(Page page) {
    for (long at = returned; page.next == null; at++) {
      SortedKeys.Key key = sorted.keyAt(at, page.state);
      if (key == null) {
        return;
      } else if (page.offer(key) && !sorted.knows(at + 1)) {
        page.next = key.bytes(); // stands for the first key of the next window
      }
    }
  }

  private final class Page {
    private final RangeReader state;
    private final long maxKeys;
    private final long maxBytes;
    private final List<KeyValue> kvs = new ArrayList<>();
    private long bytes;

    /** The first key that did not fit. */
    private byte[] next;

    Page(RangeReader state, long maxKeys, long maxBytes) {
      this.state = state;
      this.maxKeys = maxKeys;
      this.maxBytes = maxBytes;
    }

    boolean offer(SortedKeys.Key key) {
      KeyValue cached = read.op().keysOnly() || isFull() ? null : key.cached();
      return cached != null ? add(cached) : offer(state.index().find(key.bytes()));
    }

    boolean offer(IndexEntry entry) {
      int position = read.selected(entry.history());
      if (position < 0) {
        return true;
      } else if (isFull()) {
        next = entry.key();
        return false;
      }
      return add(state.version(entry, position, read.op().keysOnly()));
    }

    private boolean isFull() {
      return kvs.size() == maxKeys || (bytes >= maxBytes && !kvs.isEmpty());
    }

    private boolean add(KeyValue kv) {
      kvs.add(kv);
      bytes += VERSION_BYTES + kv.wire().length;
      return true;
    }
  }
}
