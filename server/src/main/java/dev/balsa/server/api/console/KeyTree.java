package dev.balsa.server.api.console;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.SortTarget;
import dev.balsa.mvcc.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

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

  /**
   * Keys with a common prefix.
   *
   * @param range wider than the prefix if branches were merged
   */
  record Branch(byte[] prefix, KeyRange range, long keys) implements Entry {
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
    return collect(KeyRange.prefix(prefix), from, limit, this::entryOf);
  }

  private Entry entryOf(KeyValue first) {
    byte[] key = first.key();
    int fork = indexOf(separator, key, afterSeparator(key, prefix.length));
    return fork < 0 ? new Leaf(first) : branch(keysBelow(key, fork), key);
  }

  /**
   * Finds the keys of a range that contain a text anywhere, ignoring case. If the name of a branch
   * contains the text, the result is the branch instead of all its keys, unless it reaches out of
   * the range: the caller may have no permission to count the keys there.
   *
   * @param from as for {@link #read}
   * @return up to {@code limit} entries; fewer, with a next page, if many keys had to be searched
   */
  Level search(byte[] text, KeyRange range, byte[] from, int limit) {
    KeyRange whole = range.isSingle() ? new KeyRange(range.key(), successor(range.key())) : range;
    byte[] folded = folded(text);
    return whole.isEmpty()
        ? new Level(List.of(), null, 0)
        : collect(whole, from, limit, each -> matchOf(text, folded, whole, each));
  }

  /** Null if the key does not contain the text. */
  private Entry matchOf(byte[] text, byte[] folded, KeyRange whole, KeyValue candidate) {
    byte[] key = candidate.key();
    int found = indexOfIgnoringCase(text, folded, key);
    if (found < 0) {
      return null;
    }
    int fork = indexOf(separator, key, found + Math.max(0, text.length - separator.length));
    for (; fork >= 0; fork = indexOf(separator, key, fork + separator.length)) {
      KeyRange branch = keysBelow(key, fork);
      if (isInside(branch, whole)) {
        return new Branch(branch.key(), branch, count(branch));
      }
    }
    return new Leaf(candidate);
  }

  private static boolean isInside(KeyRange part, KeyRange whole) {
    return whole.contains(part.key())
        && (whole.isUnbounded()
            || (!part.isUnbounded() && Arrays.compareUnsigned(part.end(), whole.end()) <= 0));
  }

  private KeyRange keysBelow(byte[] key, int fork) {
    return KeyRange.prefix(Arrays.copyOf(key, fork + separator.length));
  }

  /**
   * Reads the keys in growing pages, and starts with a small one again behind each branch.
   *
   * @param entryOf the entry that begins with a key; null for none
   */
  private Level collect(KeyRange whole, byte[] from, int limit, Function<KeyValue, Entry> entryOf) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    byte[] at = Arrays.compareUnsigned(from, whole.key()) > 0 ? from : whole.key();
    Iterator<KeyValue> keys = Collections.emptyIterator();
    int page = 1;
    for (int scanned = 0; at != null; scanned++) {
      if (!keys.hasNext()) {
        keys = firstKeys(new KeyRange(at, whole.end()), page).iterator();
        page = Math.min(page * 4, MAX_SCAN_PAGE);
      }
      if (!keys.hasNext()) {
        at = null;
      } else if (entries.size() >= limit || bytes >= MAX_BYTES || scanned >= MAX_SCANNED) {
        break;
      } else {
        KeyValue key = keys.next();
        Entry entry = entryOf.apply(key);
        at = successor(key.key());
        if (entry != null) {
          entries.add(entry);
          bytes += entry.bytes();
        }
        if (entry instanceof Branch branch) {
          at = branch.range().isUnbounded() ? null : branch.range().end();
          keys = Collections.emptyIterator();
          page = 1;
        }
      }
    }
    return new Level(entries, at, count(whole));
  }

  /** Fewer if that many keys are too long together. */
  private List<KeyValue> firstKeys(KeyRange range, int count) {
    return view.firstVersions(rangeOp(range, count, SortOrder.NONE, false), MAX_BYTES);
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  private Branch branch(KeyRange range, byte[] first) {
    byte[] last = view.range(rangeOp(range, 1, SortOrder.DESCEND, false)).kvs().get(0).key();
    int commonLength = Arrays.mismatch(first, last);
    int end = range.key().length;
    int next = indexOf(separator, first, end);
    while (next >= 0
        && next + separator.length <= (commonLength < 0 ? first.length : commonLength)) {
      end = next + separator.length;
      next = indexOf(separator, first, end);
    }
    return new Branch(Arrays.copyOf(first, end), range, count(range));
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
      if (isAt(wanted, text, i)) {
        return i;
      }
    }
    return -1;
  }

  /** The wanted bytes also match as they are, because they may be a part of a character. */
  private static int indexOfIgnoringCase(byte[] wanted, byte[] foldedWanted, byte[] text) {
    byte[] folded = folded(text);
    for (int i = 0; i <= text.length - wanted.length; i++) {
      if (isAt(wanted, text, i) || isAt(foldedWanted, folded, i)) {
        return i;
      }
    }
    return -1;
  }

  private static boolean isAt(byte[] wanted, byte[] text, int at) {
    return Arrays.equals(text, at, at + wanted.length, wanted, 0, wanted.length);
  }

  /**
   * Folds the case of UTF-8. Every byte keeps its position, so other bytes stay as they are, and so
   * do the few letters whose cases differ in length.
   */
  private static byte[] folded(byte[] text) {
    byte[] folded = text.clone();
    for (int i = 0; i < text.length; i++) {
      int length =
          Integer.numberOfLeadingZeros(~text[i] << 24); // of the character that begins here
      if (length == 0) {
        folded[i] = (byte) Character.toLowerCase(text[i]);
      } else if (length > 1 && i + length <= text.length) {
        int letter = new String(text, i, length, StandardCharsets.UTF_8).codePointAt(0);
        int lower = Character.toLowerCase(Character.toUpperCase(letter));
        byte[] bytes = Character.toString(lower).getBytes(StandardCharsets.UTF_8);
        if (lower != letter && bytes.length == length) {
          System.arraycopy(bytes, 0, folded, i, length);
        }
      }
    }
    return folded;
  }
}
