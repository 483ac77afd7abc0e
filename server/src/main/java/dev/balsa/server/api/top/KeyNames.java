package dev.balsa.server.api.top;

import com.google.protobuf.ByteString;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.server.api.audit.KeyVisitor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the keys and prefixes that one request refers to. A prefix ends with a slash or colon,
 * or is the common prefix of a range.
 */
final class KeyNames implements KeyVisitor {

  /** The maximum of keys that are counted for one request. */
  private static final int MAX_KEYS = 8;

  private static final int MAX_LEVELS = 5;

  /** Longer keys are cut to this length. */
  static final int MAX_BYTES = 512;

  /** The memory of a name without its bytes. */
  private static final int OBJECT_BYTES = 64;

  /** The prefixes of each key of the request; may contain duplicates. */
  final List<List<ByteString>> prefixes = new ArrayList<>(1);

  final List<ByteString> keys = new ArrayList<>(1);

  /** The keys and ranges, {@linkplain #cut cut} to the maximum length. */
  final List<KeyRange> ranges = new ArrayList<>(1);

  @Override
  public boolean visit(byte[] key, byte[] rangeEnd) {
    if (hasEnough()) {
      return true;
    }
    List<ByteString> levels = new ArrayList<>(MAX_LEVELS);
    int common = rangeEnd.length == 0 ? key.length : common(key, rangeEnd);
    int end = Math.min(common, MAX_BYTES);
    for (int i = 1;
        i < end && levels.size() < MAX_LEVELS;
        i++) { // a leading / does not end a prefix: /a/b is below /a/
      byte octet = key[i];
      if (octet == '/' || octet == ':') {
        levels.add(ByteString.copyFrom(key, 0, i + 1));
      }
    }
    ByteString whole = ByteString.copyFrom(key, 0, end);
    if (rangeEnd.length == 0) {
      keys.add(whole);
    } else if (levels.isEmpty() || !levels.get(levels.size() - 1).equals(whole)) {
      levels.add(whole);
    }
    prefixes.add(levels);
    ranges.add(cut(KeyRange.of(key, rangeEnd)));
    return true;
  }

  @Override
  public boolean hasEnough() {
    return prefixes.size() == MAX_KEYS;
  }

  /** A range with ends of at most {@link #MAX_BYTES} that contains what is left of its keys. */
  static KeyRange cut(KeyRange range) {
    boolean hasLongEnd = !range.isSingle() && range.end().length > MAX_BYTES;
    return new KeyRange(
        cut(range.key()), hasLongEnd ? KeyRange.prefix(cut(range.end())).end() : range.end());
  }

  private static byte[] cut(byte[] key) {
    return key.length > MAX_BYTES ? Arrays.copyOf(key, MAX_BYTES) : key;
  }

  /** An upper estimate of the memory: no name is longer than its key. */
  int sizeBytes() {
    int bytes = 0;
    for (int i = 0; i < ranges.size(); i++) {
      KeyRange range = ranges.get(i);
      bytes += (prefixes.get(i).size() + 2) * (OBJECT_BYTES + range.key().length);
      bytes += range.isSingle() ? 0 : range.end().length;
    }
    return bytes;
  }

  /** Length of the common prefix of all keys in a range. */
  private static int common(byte[] key, byte[] end) {
    if (end.length == 1 && end[0] == 0) {
      return 0; // all keys from the first one on
    }
    int same = 0;
    while (same < key.length && same < end.length && key[same] == end[same]) {
      same++;
    }
    boolean next = same == end.length - 1 && same == key.length - 1 && end[same] == key[same] + 1;
    return next ? key.length : same; // all keys that start with the first one
  }
}
