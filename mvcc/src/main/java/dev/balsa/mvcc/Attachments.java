package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Which keys are attached to which lease, without a second copy of the keys: a leaf of the key
 * index has the lease of each of its keys, and a lease has the leaves that hold its keys.
 *
 * <pre>
 *   lease id -&gt; LeaseKeys -&gt; Link -&gt; IndexLeaf
 *                   ^                    | leases[slot]
 *                   +--------------------+
 * </pre>
 *
 * <p>Only the apply thread changes it, under this object's monitor. Other threads find the slots
 * there, and decode the keys outside it, because the bytes of a record never change.
 */
final class Attachments {

  private static final long LEAF_BYTES =
      HeapSizes.references(IndexNode.MAX_SIZE) + LeaseKeys.Link.BYTES;

  /** Below this capacity, the table of leases is not worth shrinking. */
  private static final int MIN_SHRUNK_CAPACITY = 1024;

  /** Some keys of a leaf, as one bit for each slot. */
  private record Slots(IndexLeaf leaf, long mask) {}

  /** The leases that have keys. */
  private final Long2ObjectHashMap<LeaseKeys> leases = new Long2ObjectHashMap<>();

  private final LeaseKeyCache cache;
  private final LeaseMatchCache matches;
  private LongConsumer emptied = leaseId -> {};
  private int links;
  private long heapBytes;

  /** Raised before each change, so that a thread that has seen the change sees the count. */
  private volatile long changes;

  Attachments(long cacheBytes) {
    cache = new LeaseKeyCache(cacheBytes / 2);
    matches = new LeaseMatchCache(cacheBytes / 2);
  }

  /** See {@link LeaseTable#onEmptied}. */
  void onEmptied(LongConsumer listener) {
    emptied = listener;
  }

  /** How often a key was attached or detached, including the open batch. */
  long changes() {
    return changes;
  }

  /** Apply thread. */
  boolean isEmpty() {
    return leases.isEmpty();
  }

  /** Apply thread. */
  long heapBytes() {
    long capacity = leases.capacity();
    return heapBytes + HeapSizes.array(capacity * Long.BYTES) + HeapSizes.references(capacity);
  }

  /** The number of keys of a lease. */
  synchronized int count(long leaseId) {
    LeaseKeys lease = leases.get(leaseId);
    return lease == null ? 0 : lease.count;
  }

  /** The heap that the revocation of a lease needs while it is applied. */
  synchronized long revocationBytes(long leaseId) {
    LeaseKeys lease = leases.get(leaseId);
    return lease == null ? 0 : Writer.deletionBytes(lease.count, lease.keyBytes);
  }

  /** The keys of a lease in unsigned byte order. */
  List<byte[]> keysOf(long leaseId) {
    LeaseKeys lease;
    List<Slots> slots;
    long changesBefore;
    synchronized (this) {
      lease = leases.get(leaseId);
      List<byte[]> known = lease == null ? List.of() : cache.get(lease);
      if (known != null) {
        return known;
      }
      slots = slotsOf(lease);
      changesBefore = changes;
    }
    List<byte[]> keys = keysIn(slots);
    synchronized (this) {
      if (changes == changesBefore) {
        cache.offer(lease, keys);
      }
    }
    return keys;
  }

  /** See {@link LeaseTable#allKeysMatch}. */
  boolean allMatch(long leaseId, Predicate<byte[]> test, long generation) {
    LeaseMatchCache.Mismatches mismatches;
    List<Slots> slots;
    synchronized (this) {
      LeaseKeys lease = leases.get(leaseId);
      if (lease == null) {
        return true;
      }
      mismatches = matches.get(lease, test, generation);
      if (mismatches.complete) {
        return mismatches.count == 0;
      }
      slots = slotsOf(lease);
    }
    int found = mismatchesIn(slots, test);
    synchronized (this) {
      mismatches.count += found;
      mismatches.complete = true;
    }
    return found == 0;
  }

  private static int mismatchesIn(List<Slots> slots, Predicate<byte[]> test) {
    int count = 0;
    List<byte[]> keys = new ArrayList<>();
    for (Slots each : slots) {
      keys.clear();
      each.leaf.addKeys(each.mask, keys);
      for (byte[] key : keys) {
        count += test.test(key) ? 0 : 1;
      }
    }
    return count;
  }

  private static List<Slots> slotsOf(LeaseKeys lease) {
    List<Slots> all = new ArrayList<>();
    lease.forEachLeaf(leaf -> all.add(new Slots(leaf, maskOf(leaf.leases, lease))));
    return all;
  }

  private static long maskOf(LeaseKeys[] bySlot, LeaseKeys wanted) {
    long mask = 0;
    for (int slot = 0; slot < bySlot.length; slot++) {
      mask |= bySlot[slot] == wanted ? 1L << slot : 0;
    }
    return mask;
  }

  private static List<byte[]> keysIn(List<Slots> slots) {
    List<byte[]> keys = new ArrayList<>(slots.size());
    slots.forEach(each -> each.leaf.addKeys(each.mask, keys));
    keys.sort(Arrays::compareUnsigned);
    return Collections.unmodifiableList(keys);
  }

  /**
   * Attaches a key of a current leaf to a lease and detaches it from any other; 0 only detaches.
   */
  synchronized void attach(IndexLeaf leaf, int slot, byte[] key, long leaseId) {
    LeaseKeys before = leaf.leaseAt(slot);
    if (leaseId == (before == null ? 0 : before.leaseId)) {
      return;
    }
    countChange();
    LeaseKeys after = leaseId == 0 ? null : leases.computeIfAbsent(leaseId, this::newLease);
    if (leaf.leases == null) {
      leaf.leases = new LeaseKeys[IndexNode.MAX_SIZE];
      link(leaf);
    }
    leaf.leases[slot] = after;
    if (after != null) {
      after.count++;
      after.keyBytes += key.length;
      add(after, leaf);
      cache.attached(after, key);
      matches.changed(after, key, 1);
    }
    if (before != null) {
      detached(before, leaf, key);
    }
  }

  private LeaseKeys newLease(long leaseId) {
    LeaseKeys lease = new LeaseKeys(leaseId);
    heapBytes += lease.heapBytes();
    return lease;
  }

  private void detached(LeaseKeys lease, IndexLeaf leaf, byte[] key) {
    lease.count--;
    lease.keyBytes -= key.length;
    cache.detached(lease, key);
    matches.changed(lease, key, -1);
    if (lease.count == 0) {
      forget(lease);
      emptied.accept(lease.leaseId);
    } else if (maskOf(leaf.leases, lease) == 0) {
      remove(lease, leaf);
    }
    unlinkIfUnused(leaf);
  }

  /** Detaches all keys of a lease. */
  synchronized void detachAll(long leaseId) {
    LeaseKeys lease = leases.get(leaseId);
    if (lease == null) {
      return;
    }
    countChange();
    for (Slots each : slotsOf(lease)) {
      for (long left = each.mask; left != 0; left &= left - 1) {
        each.leaf.leases[Long.numberOfTrailingZeros(left)] = null;
      }
      unlinkIfUnused(each.leaf);
    }
    forget(lease);
  }

  /**
   * Points the leases to leaves that have taken the place of others. The replaced leaves keep their
   * leases, because a snapshot of the index may be saved from them.
   */
  synchronized void replaced(List<IndexLeaf> removed, List<IndexLeaf> added) {
    if (removed.size() == 1 && added.size() == 1) {
      IndexLeaf leaf = added.get(0);
      leaf.link = removed.get(0).link;
      if (leaf.link != null) {
        leaf.link.leaf = leaf;
      }
      return;
    }
    for (IndexLeaf leaf : removed) {
      if (leaf.leases != null) {
        heapBytes -= LEAF_BYTES;
        for (LeaseKeys lease : leaf.leases) {
          if (lease != null) {
            remove(lease, leaf);
          }
        }
      }
    }
    for (IndexLeaf leaf : added) {
      if (leaf.leases != null) {
        link(leaf);
        for (LeaseKeys lease : leaf.leases) {
          if (lease != null) {
            add(lease, leaf);
          }
        }
      }
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes
  private void countChange() {
    changes++;
  }

  private void link(IndexLeaf leaf) {
    leaf.link = new LeaseKeys.Link(links++, leaf);
    heapBytes += LEAF_BYTES;
  }

  private void unlinkIfUnused(IndexLeaf leaf) {
    if (maskOf(leaf.leases, null) == -1L) {
      leaf.markLeased(); // first, because readers look at the leases first
      leaf.leases = null;
      leaf.link = null;
      heapBytes -= LEAF_BYTES;
    }
  }

  private void add(LeaseKeys lease, IndexLeaf leaf) {
    heapBytes -= lease.heapBytes();
    lease.add(leaf.link);
    heapBytes += lease.heapBytes();
  }

  private void remove(LeaseKeys lease, IndexLeaf leaf) {
    heapBytes -= lease.heapBytes();
    lease.remove(leaf.link);
    heapBytes += lease.heapBytes();
  }

  private void forget(LeaseKeys lease) {
    heapBytes -= lease.heapBytes();
    cache.remove(lease);
    matches.remove(lease);
    leases.remove(lease.leaseId);
    if (leases.capacity() > MIN_SHRUNK_CAPACITY && leases.size() < leases.capacity() / 8) {
      leases.compact();
    }
  }
}
