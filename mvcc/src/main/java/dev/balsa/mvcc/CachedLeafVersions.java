package dev.balsa.mvcc;

/**
 * A cache entry with the versions of all keys of one leaf of the key index, framed for a list and
 * in key order. It is valid as long as its revision is the leaf's newest. Immutable except for one
 * flag.
 *
 * <pre>
 *   12 LEN stored bytes | 12 LEN stored bytes |               | 12 LEN stored bytes
 *   ^ offset 0            ^ offset 1            ^ offset 2      ^ offset 3            ^ offset 4
 *                                               a deleted key: offsets 2 and 3 are equal
 * </pre>
 */
final class CachedLeafVersions {

  /** Marks a leaf whose versions are too large to be cached. */
  static final CachedLeafVersions TOO_LARGE =
      new CachedLeafVersions(null, 0, new byte[0], new int[1]);

  /**
   * Memory of two array headers and this object, and of the replaced leaf that the cache keeps from
   * being collected.
   */
  private static final int OBJECT_BYTES = 350;

  private final IndexNode leaf;
  private final long revision;
  private final byte[] bytes;
  private final int[] offsets;

  /**
   * Whether a list has read this entry since the last eviction check. A lost write only costs a
   * little time.
   */
  private volatile boolean used;

  private CachedLeafVersions(IndexNode leaf, long revision, byte[] bytes, int[] offsets) {
    this.leaf = leaf;
    this.revision = revision;
    this.bytes = bytes;
    this.offsets = offsets;
  }

  /**
   * Reads all versions of a published leaf at a revision.
   *
   * @param maxBytes the maximum size; if it is exceeded, the result is {@link #TOO_LARGE}
   * @throws MissingVersionException if a compaction has removed a version; the newest index then
   *     has another leaf
   */
  static CachedLeafVersions of(IndexNode leaf, long revision, ValueSource values, int maxBytes) {
    KeyValue[] kvs = new KeyValue[leaf.count];
    int[] offsets = new int[leaf.count + 1];
    long size = 0;
    for (int i = 0; i < leaf.count; i++) {
      KeyHistory history = leaf.history(i);
      int position = history.visible(revision);
      if (position >= 0) {
        kvs[i] = values.value(leaf.key(i), history, position);
        size += ListParts.framedSize(kvs[i].wire().length);
        if (size > maxBytes) {
          return TOO_LARGE;
        }
      }
      offsets[i + 1] = (int) size;
    }
    byte[] bytes = new byte[(int) size];
    for (int i = 0, at = 0; i < kvs.length; i++) {
      at = kvs[i] == null ? at : ListParts.putFramed(bytes, at, kvs[i].wire());
    }
    return new CachedLeafVersions(leaf, revision, bytes, offsets);
  }

  /** The revision of the versions. */
  long revision() {
    return revision;
  }

  /** Removes this entry from its leaf, unless a newer one has replaced it. */
  void detach() {
    if (leaf.records == this) {
      leaf.records = null;
    }
  }

  /** The number of existing keys at positions {@code from} to {@code to}. */
  int live(int from, int to) {
    int live = 0;
    for (int i = from; i < to; i++) {
      live += offsets[i + 1] > offsets[i] ? 1 : 0;
    }
    return live;
  }

  /** The position after the next {@code wanted} existing keys; there must be that many. */
  int behind(int from, long wanted) {
    int at = from;
    for (long left = wanted; left > 0; at++) {
      left -= offsets[at + 1] > offsets[at] ? 1 : 0;
    }
    return at;
  }

  /** Adds the versions of the keys at positions {@code from} to {@code to}. */
  void addTo(ListParts parts, int from, int to) {
    parts.add(bytes, offsets[from], offsets[to] - offsets[from]);
  }

  /** Approximate size in memory. */
  int sizeBytes() {
    return OBJECT_BYTES + bytes.length + offsets.length * Integer.BYTES;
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
