package dev.balsa.server.api.console;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.SortTarget;
import dev.balsa.mvcc.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads keys as a tree, one level at a time. It skips from one branch to the next, and the index
 * counts the keys of a branch, so a level of ten branches costs the same with ten keys as with ten
 * million.
 *
 * <pre>
 *   keys            level of ""        level of "a/"
 *   a/b/1           a/     3 keys      a/b/   2 keys
 *   a/b/2           d                  a/c
 *   a/c
 *   d
 * </pre>
 *
 * <p>A branch that contains only one other branch, and no keys, is merged with it: {@code
 * /registry/pods/}, not {@code /registry/}. A leading separator is part of the name: {@code
 * /config/} and {@code /services/} are branches of the root, not of {@code /}.
 */
final class KeyTree {

  /** An entry of a level. */
  sealed interface Entry {
    int bytes();
  }

  /** Keys with a common prefix. */
  record Branch(byte[] prefix, long keys) implements Entry {
    @Override
    public int bytes() {
      return prefix.length;
    }
  }

  /** A key without its value. */
  record Leaf(KeyValue key) implements Entry {
    @Override
    public int bytes() {
      return key.wire().length;
    }
  }

  /**
   * One page of a level.
   *
   * @param next the start of the next page; null if this is the last one
   * @param keys the number of keys below the whole level
   */
  record Level(List<Entry> entries, byte[] next, long keys) {}

  /** Limits the time of one search; the caller continues from {@code next}. */
  private static final int MAX_SCANNED = 200_000;

  /** A page, and one step of a search, end at about this many bytes of keys. */
  private static final int MAX_BYTES = 512 << 10;

  private static final int MIN_SCAN_PAGE = 16;
  private static final int MAX_SCAN_PAGE = 1_024;

  private final View view;
  private final byte[] prefix;
  private final byte[] separator;
  private final long revision;

  /** Reads the newest revision. */
  KeyTree(View view, byte[] prefix, byte[] separator) {
    this(view, prefix, separator, 0);
  }

  /**
   * @param separator ends the names of branches; empty for a flat list
   * @param revision the revision to read; 0 for the newest
   */
  KeyTree(View view, byte[] prefix, byte[] separator, long revision) {
    this.revision = revision;
    this.view = view;
    this.prefix = prefix;
    this.separator = separator;
  }

  /**
   * Reads one page of the level.
   *
   * @param from the key to start from; if it is before the prefix, the level is read from its start
   */
  Level read(byte[] from, int limit) {
    KeyRange whole = KeyRange.prefix(prefix);
    List<Entry> entries = new ArrayList<>();
    byte[] at = Arrays.compareUnsigned(from, prefix) > 0 ? from : prefix;
    while (at != null && hasRoom(entries, limit)) {
      KeyValue first = end(new KeyRange(at, whole.end()), SortOrder.NONE);
      if (first == null) {
        at = null;
      } else {
        int fork = indexOf(separator, first.key(), afterSeparator(first.key(), prefix.length));
        if (fork < 0) {
          entries.add(new Leaf(first));
          at = successor(first.key());
        } else {
          KeyRange branch = KeyRange.prefix(Arrays.copyOf(first.key(), fork + separator.length));
          entries.add(branch(branch, first.key()));
          at = branch.isUnbounded() ? null : branch.end();
        }
      }
    }
    if (at != null && end(new KeyRange(at, whole.end()), SortOrder.NONE) == null) {
      at = null;
    }
    return new Level(entries, at, count(whole));
  }

  /**
   * Finds keys below the prefix that contain a text, ignoring the case of ASCII letters. If the
   * name of a branch contains the text, the result is the branch instead of all its keys.
   *
   * @param from as for {@link #read}
   * @return up to {@code limit} entries; fewer, with a next page, if many keys had to be searched
   */
  Level search(byte[] text, byte[] from, int limit) {
    KeyRange whole = KeyRange.prefix(prefix);
    List<Entry> entries = new ArrayList<>();
    byte[] at = Arrays.compareUnsigned(from, prefix) > 0 ? from : prefix;
    int page = MIN_SCAN_PAGE;
    for (int scanned = 0; at != null && hasRoom(entries, limit) && scanned < MAX_SCANNED; ) {
      List<KeyValue> keys = firstKeys(new KeyRange(at, whole.end()), page);
      if (keys == null) {
        page /= 2;
        continue;
      }
      at = keys.size() < page ? null : successor(keys.get(keys.size() - 1).key());
      page = Math.min(page * 2, MAX_SCAN_PAGE);
      for (KeyValue each : keys) {
        scanned++;
        int found = indexOfIgnoringCase(text, each.key(), prefix.length);
        if (found >= 0) {
          int fork =
              indexOf(separator, each.key(), found + Math.max(0, text.length - separator.length));
          if (fork < 0) {
            entries.add(new Leaf(each));
            at = successor(each.key());
          } else {
            KeyRange branch = KeyRange.prefix(Arrays.copyOf(each.key(), fork + separator.length));
            entries.add(new Branch(branch.key(), count(branch)));
            at = branch.isUnbounded() ? null : branch.end();
          }
          page = MIN_SCAN_PAGE;
          break;
        }
      }
    }
    return new Level(entries, at, count(whole));
  }

  private static boolean hasRoom(List<Entry> entries, int limit) {
    return entries.size() < limit && entries.stream().mapToLong(Entry::bytes).sum() < MAX_BYTES;
  }

  /** Null if that many keys are too long together. */
  private List<KeyValue> firstKeys(KeyRange range, int count) {
    try (ResultReader reader = view.read(rangeOp(range, count, SortOrder.NONE, false))) {
      OpResult result = reader.load(count == 1 ? Long.MAX_VALUE : MAX_BYTES);
      return result == null ? null : ((OpResult.RangeResult) result).kvs();
    }
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  private Branch branch(KeyRange range, byte[] first) {
    byte[] last = end(range, SortOrder.DESCEND).key();
    int commonLength = Arrays.mismatch(first, last);
    int end = range.key().length;
    int next = indexOf(separator, first, end);
    while (next >= 0
        && next + separator.length <= (commonLength < 0 ? first.length : commonLength)) {
      end = next + separator.length;
      next = indexOf(separator, first, end);
    }
    return new Branch(Arrays.copyOf(first, end), count(range));
  }

  /** The first key of a range, or the last one; null if there is none. */
  private KeyValue end(KeyRange range, SortOrder order) {
    List<KeyValue> found = view.range(rangeOp(range, 1, order, false)).kvs();
    return found.isEmpty() ? null : found.get(0);
  }

  private long count(KeyRange range) {
    return view.range(rangeOp(range, 0, SortOrder.NONE, true)).count();
  }

  private Op.Range rangeOp(KeyRange range, long limit, SortOrder order, boolean countOnly) {
    return new Op.Range(range, limit, revision, order, SortTarget.KEY, true, countOnly, 0, 0, 0, 0);
  }

  private int afterSeparator(byte[] key, int from) {
    return indexOf(separator, key, from) == from ? from + separator.length : from;
  }

  private static int indexOf(byte[] wanted, byte[] text, int from) {
    for (int i = from; wanted.length > 0 && i <= text.length - wanted.length; i++) {
      if (Arrays.equals(text, i, i + wanted.length, wanted, 0, wanted.length)) {
        return i;
      }
    }
    return -1;
  }

  private static int indexOfIgnoringCase(byte[] wanted, byte[] text, int from) {
    for (int i = from; i <= text.length - wanted.length; i++) {
      int same = 0;
      while (same < wanted.length && lower(text[i + same]) == lower(wanted[same])) {
        same++;
      }
      if (same == wanted.length) {
        return i;
      }
    }
    return -1;
  }

  private static int lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + 'a' - 'A' : letter;
  }
}
