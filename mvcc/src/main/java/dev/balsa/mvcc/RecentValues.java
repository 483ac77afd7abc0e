package dev.balsa.mvcc;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A lock-free cache on the heap for the current versions of recently read keys: a two-way
 * set-associative table of fixed size. Thread-safe without locks: a slot refers to a version
 * through final fields, and a reader accepts it only after checking that it is the requested
 * version.
 *
 * <pre>
 *  hash of the key   ->  | slot 0: the newer of the two  | slot 1: the older one   |
 * </pre>
 *
 * <p>A new version replaces its key's old one, so that stale versions take no space; an older
 * version never replaces a newer one. The number and the total size of all versions are limited;
 * above either limit, slots are cleared in turn. Concurrent writes may lose an entry, which only
 * costs a read from the backend.
 */
final class RecentValues {

  private static final int SPREAD = 0x9e3779b9;

  /**
   * With one slot for each version, a fifth of the reads would miss although all keys fit, because
   * three keys share two slots. Each miss also leaves garbage in the old generation.
   */
  private static final int SLOTS_PER_VERSION = 4;

  private static final int ADMITTED_ONE_IN = 16;

  /**
   * A key leaves the cache if more of its versions in a row are not read. Each young collection
   * would otherwise copy the latest version of every busy key that was ever read.
   */
  static final int MAX_UNREAD_VERSIONS = 8;

  private static final class Place {
    final KeyValue kv;

    /** Distinguishes the versions of a key that one transaction has changed several times. */
    final int sub;

    /** The versions written since the key was last read. A lost update only costs a miss. */
    int unread;

    Place(KeyValue kv, int sub, int unread) {
      this.kv = kv;
      this.sub = sub;
      this.unread = unread;
    }

    boolean isVersion(byte[] key, long main, int wantedSub) {
      return kv.modRevision() == main && sub == wantedSub && kv.keyEquals(key);
    }
  }

  private final AtomicReferenceArray<Place> slots;
  private final int shift;
  private final int maxValueBytes;
  private final int countMax;
  private final long maxBytes;

  /**
   * [INVARIANT] the total length of the versions in the table; every exchange of a slot adjusts it.
   */
  private final AtomicLong bytes = new AtomicLong();

  /** [INVARIANT] the number of versions in the table. */
  private final AtomicInteger count = new AtomicInteger();

  private final AtomicInteger hand = new AtomicInteger();
  private final AtomicInteger offered = new AtomicInteger();

  /**
   * Creates an empty cache.
   *
   * @param countMax the maximum number of versions: a power of two, 4 or more
   * @param maxValueBytes versions larger than this are not cached
   * @param maxBytes the maximum total size of all versions
   */
  RecentValues(int countMax, int maxValueBytes, long maxBytes) {
    this.countMax = countMax;
    this.slots = new AtomicReferenceArray<>(countMax * SLOTS_PER_VERSION);
    this.shift = Integer.SIZE + 1 - Integer.numberOfTrailingZeros(slots.length());
    this.maxValueBytes = maxValueBytes;
    this.maxBytes = maxBytes;
  }

  /**
   * Called when a version was read from the backend. A full cache takes only some: if it took all,
   * random reads of a large store would replace its whole content between two young collections,
   * which would have to copy it every time. A key that is read often still gets in soon.
   */
  void offer(int sub, KeyValue kv) {
    boolean full = count.get() >= countMax || bytes.get() + kv.wire().length > maxBytes;
    if (!full || offered.getAndIncrement() % ADMITTED_ONE_IN == 0) {
      put(sub, kv);
    }
  }

  /** Caches a version. */
  void put(int sub, KeyValue kv) {
    int at = slotOf(kv);
    if (at >= 0) {
      replace(at, sub, kv);
    } else if (fits(kv)) {
      int first = first(kv.keyHash());
      Place newer = slots.get(first);
      if (newer != null) {
        set(first + 1, newer);
      }
      set(first, new Place(kv, sub, 0));
      keepWithinLimits();
    }
  }

  /**
   * Caches a version that was written if the previous one is cached: keys that are never read would
   * otherwise fill the table and be promoted to the old generation for nothing.
   */
  void refresh(int sub, KeyValue kv) {
    int at = slotOf(kv);
    if (at >= 0) {
      replace(at, sub, kv);
    }
  }

  private boolean fits(KeyValue kv) {
    return kv.wire().length <= maxValueBytes;
  }

  /** The slot with a version of this key; -1 if there is none. */
  private int slotOf(KeyValue kv) {
    int first = first(kv.keyHash());
    if (isOf(kv, first)) {
      return first;
    }
    return isOf(kv, first + 1) ? first + 1 : -1;
  }

  private boolean isOf(KeyValue kv, int at) {
    Place place = slots.getAcquire(at);
    return place != null && place.kv.hasSameKey(kv);
  }

  /**
   * Also replaces an equal revision, because an undone change leaves its revision to the next one.
   * A version that is too large clears the slot, because the old one is stale.
   */
  private void replace(int at, int sub, KeyValue kv) {
    Place old = slots.getAcquire(at);
    if (old != null && old.kv.modRevision() <= kv.modRevision()) {
      boolean stays = fits(kv) && old.unread < MAX_UNREAD_VERSIONS;
      set(at, stays ? new Place(kv, sub, old.unread + 1) : null);
      keepWithinLimits();
    }
  }

  private void keepWithinLimits() {
    while (bytes.get() > maxBytes || count.get() > countMax) {
      int at = hand.getAndIncrement() & (slots.length() - 1);
      if (slots.get(at) != null) {
        set(at, null);
      }
    }
  }

  private void set(int at, Place place) {
    Place old = slots.getAndSet(at, place);
    bytes.addAndGet(bytesOf(place) - bytesOf(old));
    if ((old == null) != (place == null)) {
      count.addAndGet(old == null ? 1 : -1);
    }
  }

  private static long bytesOf(Place place) {
    return place == null ? 0 : place.kv.wire().length;
  }

  /** The version of {@code key} at a revision, or null if it is not cached. */
  KeyValue get(byte[] key, long main, int sub) {
    int first = first(KeyValue.hash(key, 0, key.length));
    Place place = slots.getAcquire(first);
    if (place == null || !place.isVersion(key, main, sub)) {
      place = slots.getAcquire(first + 1);
      if (place == null || !place.isVersion(key, main, sub)) {
        return null;
      }
    }
    if (place.unread != 0) { // readers of a quiet key must not write to a shared cache line
      place.unread = 0;
    }
    return place.kv;
  }

  /** The total length of all versions. */
  long bytes() {
    return bytes.get();
  }

  private int first(int hash) {
    return ((hash * SPREAD) >>> shift) << 1;
  }
}
