package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A cache of the keys of the leases that were asked for last. Collecting them from the index takes
 * a millisecond for a thousand. Guarded by {@link Attachments}.
 */
final class LeaseKeyCache {

  /** Fewer keys are collected quickly, and would only displace the others. */
  private static final int MIN_KEYS = 8;

  /** The header of a key's array, its padding and its place in the list. */
  private static final int KEY_OVERHEAD_BYTES = 32;

  private final long maxBytes;

  /** The keys in unsigned byte order; the least recently used lease comes first. */
  private final Map<LeaseKeys, List<byte[]>> lists = new LinkedHashMap<>(16, 0.75f, true);

  private long bytes;

  LeaseKeyCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** A copy of the cached keys; null if they are not cached. */
  List<byte[]> get(LeaseKeys lease) {
    List<byte[]> keys = lists.get(lease);
    return keys == null ? null : List.copyOf(keys);
  }

  /** Caches the current keys of a lease if that is worthwhile. */
  void offer(LeaseKeys lease, List<byte[]> keys) {
    long size = lease.keyBytes + (long) KEY_OVERHEAD_BYTES * lease.count;
    if (keys.size() >= MIN_KEYS && size <= maxBytes && !lists.containsKey(lease)) {
      lists.put(lease, new ArrayList<>(keys));
      bytes += size;
      evict();
    }
  }

  void attached(LeaseKeys lease, byte[] key) {
    List<byte[]> keys = lists.isEmpty() ? null : lists.get(lease);
    if (keys != null) {
      keys.add(-1 - Collections.binarySearch(keys, key, Arrays::compareUnsigned), key);
      bytes += key.length + KEY_OVERHEAD_BYTES;
      evict();
    }
  }

  void detached(LeaseKeys lease, byte[] key) {
    List<byte[]> keys = lists.isEmpty() ? null : lists.get(lease);
    if (keys != null) {
      keys.remove(Collections.binarySearch(keys, key, Arrays::compareUnsigned));
      bytes -= key.length + KEY_OVERHEAD_BYTES;
    }
  }

  void remove(LeaseKeys lease) {
    List<byte[]> keys = lists.remove(lease);
    if (keys != null) {
      release(keys);
    }
  }

  private void evict() {
    for (Iterator<List<byte[]>> oldest = lists.values().iterator(); bytes > maxBytes; ) {
      release(oldest.next());
      oldest.remove();
    }
  }

  private void release(List<byte[]> keys) {
    for (byte[] key : keys) {
      bytes -= key.length + KEY_OVERHEAD_BYTES;
    }
  }
}
