package dev.balsa.mvcc;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;

/**
 * A cache entry with the versions of all existing keys of one leaf of the key index, framed for a
 * list and in key order. It is valid as long as its revision is the leaf's newest. Immutable except
 * for one flag.
 *
 * <pre>
 *   12 LEN stored bytes | 12 LEN stored bytes | 12 LEN stored bytes
 *   ^ offset 0            ^ offset 1            ^ offset 2          ^ offset 3
 * </pre>
 */
final class CachedLeafVersions {

  /** Marks a leaf whose versions are too large to be cached. */
  static final CachedLeafVersions TOO_LARGE = new CachedLeafVersions(null, 0, List.of(), 0);

  /** Memory of the array headers, of this object and of its reference to the leaf. */
  private static final int OBJECT_BYTES = 300;

  /** Weak, because an entry stays in the cache after the index has replaced its leaf. */
  private final WeakReference<IndexLeaf> leaf;

  private final long revision;
  private final byte[] bytes;
  private final int[] offsets;

  /** Where the key of each version starts and ends in {@link #bytes}. */
  private final int[] keyStarts;

  private final int[] keyEnds;

  /**
   * Whether a list has read this entry since the last eviction check. A lost write only costs a
   * little time.
   */
  private volatile boolean used;

  private CachedLeafVersions(IndexLeaf leaf, long revision, List<KeyValue> kvs, int framedBytes) {
    this.leaf = new WeakReference<>(leaf);
    this.revision = revision;
    this.bytes = new byte[framedBytes];
    this.offsets = new int[kvs.size() + 1];
    this.keyStarts = new int[kvs.size()];
    this.keyEnds = new int[kvs.size()];
    for (int i = 0; i < kvs.size(); i++) {
      KeyValue kv = kvs.get(i);
      offsets[i + 1] = ListParts.putFramed(bytes, offsets[i], kv.wire());
      keyStarts[i] = offsets[i + 1] - kv.wire().length + kv.keyOffset();
      keyEnds[i] = keyStarts[i] + kv.keyLength();
    }
  }

  /**
   * Reads all versions of a leaf at a published revision.
   *
   * @param maxBytes the maximum size; if it is exceeded, the result is {@link #TOO_LARGE}
   * @throws MissingVersionException if a compaction has removed a version; the newest index then
   *     has another leaf
   */
  static CachedLeafVersions of(IndexLeaf leaf, long revision, ValueSource values, int maxBytes) {
    List<IndexEntry> existing = leaf.entries(null, null);
    existing.removeIf(entry -> entry.history().visible(revision) < 0);
    List<KeyValue> kvs = values.at(revision, existing, maxBytes);
    long size = 0;
    for (KeyValue kv : kvs) {
      size += ListParts.framedSize(kv.wire().length);
    }
    return kvs.size() < existing.size() || size > maxBytes
        ? TOO_LARGE
        : new CachedLeafVersions(leaf, revision, kvs, (int) size);
  }

  /** The revision of the versions. */
  long revision() {
    return revision;
  }

  /** Removes this entry from its leaf, unless a newer one has replaced it. */
  void detach() {
    IndexLeaf owner = leaf.get();
    if (owner != null && owner.cached == this) {
      owner.cached = null;
    }
  }

  /** The number of versions. */
  int count() {
    return keyStarts.length;
  }

  /** The number of versions whose key is below this one. */
  int countBelow(byte[] key) {
    int low = 0;
    int high = count();
    while (low < high) {
      int at = (low + high) >>> 1;
      if (Arrays.compareUnsigned(bytes, keyStarts[at], keyEnds[at], key, 0, key.length) < 0) {
        low = at + 1;
      } else {
        high = at;
      }
    }
    return low;
  }

  byte[] key(int at) {
    return Arrays.copyOfRange(bytes, keyStarts[at], keyEnds[at]);
  }

  /**
   * The position of a key that exists at this entry's revision; a right guess spares the search.
   */
  int positionOf(byte[] key, int guess) {
    return guess < count()
            && Arrays.equals(bytes, keyStarts[guess], keyEnds[guess], key, 0, key.length)
        ? guess
        : countBelow(key);
  }

  KeyValue version(int at) {
    int lastOfHead = offsets[at] + 1;
    while (bytes[lastOfHead] < 0) {
      lastOfHead++;
    }
    return KeyValue.parse(Arrays.copyOfRange(bytes, lastOfHead + 1, offsets[at + 1]));
  }

  /** Adds the versions at positions {@code from} to {@code to}. */
  void addTo(ListParts parts, int from, int to) {
    parts.add(bytes, offsets[from], offsets[to] - offsets[from]);
  }

  /** Approximate size in memory. */
  int sizeBytes() {
    return OBJECT_BYTES + bytes.length + 3 * count() * Integer.BYTES;
  }

  void use() {
    if (!used) {
      used = true;
    }
  }

  /** Whether the entry was used since the last call. */
  boolean wasUsed() {
    boolean was = used;
    used = false;
    return was;
  }
}
