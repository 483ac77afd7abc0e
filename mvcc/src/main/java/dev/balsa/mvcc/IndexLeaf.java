package dev.balsa.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A leaf of the key index: its keys and their histories, packed into one array.
 *
 * <pre>
 *   | record | record | record | ...  free  ... | change | change |
 *                              ^ recordsEnd     ^ changesStart
 *
 *   record   key, length of the history (1 B), history     see IndexEncoder; a record's number is its slot
 *   change   main - baseRevision, 36 bits | sub, 21 bits | tombstone, 1 bit | slot, 6 bits
 * </pre>
 *
 * <p>A write goes into the free space and allocates nothing that stays: a new key as a record, out
 * of order, and a new entry of a known key as a change. Only when the space is used up is the leaf
 * packed again. Copying it for every write would be simpler, but under random writes each copy
 * survives the next young collection, which then has to move most of the young generation.
 *
 * <p>Bytes are written once, before the boundary that includes them moves, so readers need no lock.
 */
final class IndexLeaf extends IndexNode {

  /** Leaves with very long keys hold fewer of them, which bounds the cost of packing. */
  static final int MAX_KEY_BYTES = 32 << 10;

  /** The free space of a new leaf is a quarter of its records, within these limits. */
  private static final int MIN_FREE_BYTES = 256;

  private static final int MAX_FREE_BYTES = 1024;

  private static final long SLOT_MASK = MAX_SIZE - 1;
  private static final long TOMBSTONE = MAX_SIZE;
  private static final int SUB_SHIFT = 7;
  private static final int SUB_BITS = 21;
  private static final int MAIN_SHIFT = SUB_SHIFT + SUB_BITS;
  private static final VarHandle CHANGE =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** This object, and its place in a branch that is two thirds full. */
  private static final int OBJECT_BYTES = HeapSizes.object(7, 58) + 16;

  private final byte[] bytes;
  private volatile int recordsEnd;
  private volatile int changesStart;
  private int size;

  /** The total length of the keys. Other threads may read a value that is a little old. */
  private int keyBytes;

  /** The records up to this offset are in key order. */
  private final int sortedEnd;

  private final long baseRevision;

  /** By slot, the histories that are not packed; null if there are none. */
  private final KeyHistory[] longHistories;

  /** By slot, a location and its check; null until a large version is read. */
  private volatile long[] locations;

  /** The versions of all keys, cached for lists; null if they are not cached. Any thread. */
  volatile CachedLeafVersions cached;

  /** Whether a list has read this leaf since its last change. Any thread. */
  volatile boolean listed;

  /** By slot, the lease of each key; null if no key has one. See {@link Attachments}. */
  volatile LeaseKeys[] leases;

  /** See {@link #leasedUntil()}; counts only while the leaf has no leases. */
  private volatile long leasedUntil;

  /** What these leases know this leaf by. */
  LeaseKeys.Link link;

  /** Packs entries that are in key order and fit into one leaf. */
  IndexLeaf(List<IndexEntry> entries) {
    this(recordsOf(entries));
    long leased = 0;
    for (int slot = 0; slot < size; slot++) {
      IndexEntry entry = entries.get(slot);
      if (entry.leaf() != null) {
        leased = Math.max(leased, Math.min(entry.leaf().leasedUntil(), entry.leaf().newest));
      }
      LeaseKeys lease = entry.lease();
      if (lease != null) {
        if (leases == null) {
          leases = new LeaseKeys[MAX_SIZE];
        }
        leases[slot] = lease;
      }
      int last = entry.history().last();
      long location = entry.location(last);
      if (location != 0) {
        setLocation(slot, entry.history().entryHash(last), location);
      }
    }
    leasedUntil = leased;
  }

  private static LeafRecords recordsOf(List<IndexEntry> entries) {
    LeafRecords records = new LeafRecords();
    byte[] before = {};
    for (IndexEntry entry : entries) {
      byte[] key = entry.key();
      records.add(key, key.length, Arrays.mismatch(before, key), entry.history());
      before = key;
    }
    return records;
  }

  IndexLeaf(LeafRecords records) {
    super(records.firstKey);
    size = records.size;
    keyBytes = (int) records.keyBytes;
    sortedEnd = records.out.length();
    // A leaf of two keys usually begins a run of ascending keys.
    int free = size <= 2 ? MAX_FREE_BYTES : Math.min(MAX_FREE_BYTES, sortedEnd / 4);
    free = Math.max(MIN_FREE_BYTES, free);
    bytes = Arrays.copyOf(records.out.bytes(), (sortedEnd + free) & -Long.BYTES);
    longHistories = records.longHistories;
    baseRevision = records.newest;
    recordsEnd = sortedEnd;
    changesStart = bytes.length;
    live = records.live;
    unsettled = records.unsettled;
    newest = records.newest;
    liveSince = records.liveSince;
  }

  /** As many leaves as these entries need, which are in key order. */
  static List<IndexNode> pack(List<IndexEntry> entries) {
    if (entries.isEmpty()) {
      return List.of();
    }
    long keyBytes = 0;
    for (IndexEntry entry : entries) {
      keyBytes += entry.key().length;
    }
    boolean fits = entries.size() == 1 || (entries.size() <= MAX_SIZE && keyBytes <= MAX_KEY_BYTES);
    return fits ? List.of(new IndexLeaf(entries)) : split(entries, entries.size() / 2);
  }

  /** Packs the entries before a position and the others separately. */
  static List<IndexNode> split(List<IndexEntry> entries, int at) {
    List<IndexNode> leaves = new ArrayList<>(pack(entries.subList(0, at)));
    leaves.addAll(pack(entries.subList(at, entries.size())));
    return leaves;
  }

  @Override
  int size() {
    return size;
  }

  @Override
  List<IndexNode> mergedWith(IndexNode right) {
    List<IndexEntry> all = entries(null, null);
    all.addAll(((IndexLeaf) right).entries(null, null));
    return pack(all);
  }

  // ---- Any thread.

  /** The entry of a key; null if the leaf has none. */
  IndexEntry find(byte[] key) {
    IndexDecoder in = new IndexDecoder(bytes, 0, recordsEnd);
    int slot = in.seek(key);
    if (slot < 0) {
      return null;
    }
    boolean packed = in.unsignedByte() > 0;
    return new IndexEntry(
        key, packed ? withChanges(in.history(), slot) : longHistories[slot], this, slot);
  }

  /** The slot of a key; negative if the leaf has none. */
  int slotOf(byte[] key) {
    return new IndexDecoder(bytes, 0, recordsEnd).seek(key);
  }

  /** The lease of the key in a slot, or null. */
  LeaseKeys leaseAt(int slot) {
    LeaseKeys[] all = leases;
    return all == null ? null : all[slot];
  }

  /** No version in this leaf that was replaced or deleted after this revision had a lease. */
  long leasedUntil() {
    return leases != null ? Long.MAX_VALUE : leasedUntil;
  }

  /** Adds the keys of some slots to a list, given as one bit for each slot. */
  void addKeys(long slots, List<byte[]> keys) {
    IndexDecoder in = new IndexDecoder(bytes, 0, recordsEnd);
    for (long left = slots; left != 0; left >>>= 1) {
      in.nextKey(false);
      in.skip(in.unsignedByte());
      if ((left & 1) != 0) {
        keys.add(in.key());
      }
    }
  }

  /** The average length of the keys. */
  int averageKeyBytes() {
    return keyBytes / Math.max(1, size);
  }

  private KeyHistory withChanges(KeyHistory packed, int slot) {
    KeyHistory history = packed;
    for (int at = bytes.length - Long.BYTES, end = changesStart; at >= end; at -= Long.BYTES) {
      long change = (long) CHANGE.get(bytes, at);
      if ((change & SLOT_MASK) == slot) {
        history = apply(change, history);
      }
    }
    return history;
  }

  private KeyHistory apply(long change, KeyHistory history) {
    long main = baseRevision + (change >>> MAIN_SHIFT);
    int sub = (int) (change >>> SUB_SHIFT) & ((1 << SUB_BITS) - 1);
    return history.append(main, sub, (change & TOMBSTONE) != 0);
  }

  /** The entries of an interval in key order, in a new list. A null bound means none. */
  List<IndexEntry> entries(byte[] from, byte[] to) {
    long changedSlots = 0;
    for (int at = changesStart; at < bytes.length; at += Long.BYTES) {
      changedSlots |= 1L << ((long) CHANGE.get(bytes, at) & SLOT_MASK);
    }
    int end = recordsEnd;
    List<IndexEntry> entries = new ArrayList<>(MAX_SIZE + 1);
    IndexDecoder in = new IndexDecoder(bytes, 0, end);
    for (int slot = 0; in.hasMore(); slot++) {
      in.nextKey(false);
      int length = in.unsignedByte();
      if ((from != null && in.compareKey(from) < 0) || (to != null && in.compareKey(to) >= 0)) {
        in.skip(length);
        continue;
      }
      KeyHistory history = length == 0 ? longHistories[slot] : in.history();
      if ((changedSlots >>> slot & 1) != 0) {
        history = withChanges(history, slot);
      }
      entries.add(new IndexEntry(in.key(), history, this, slot));
    }
    if (end > sortedEnd) {
      entries.sort(IndexEntry.BY_KEY);
    }
    return entries;
  }

  /**
   * The location of the version with this hash. The check fails for any other version of the key,
   * and for a pair that is half written, so neither writes nor other readers need to coordinate.
   */
  long location(int slot, long versionHash) {
    long[] all = locations;
    if (all == null) {
      return 0;
    }
    long location = all[2 * slot];
    return (location ^ all[2 * slot + 1]) == versionHash ? location : 0;
  }

  void setLocation(int slot, long versionHash, long location) {
    long[] all = locations;
    if (all == null) {
      all = new long[2 * MAX_SIZE];
      locations = all;
    }
    all[2 * slot] = location;
    all[2 * slot + 1] = location ^ versionHash;
  }

  // ---- Apply thread.

  /** Notes that any version that has been replaced so far may have had a lease. */
  void markLeased() {
    leasedUntil = newest;
  }

  /** Adds a key that the leaf does not have; false if there is no space. */
  boolean tryAdd(byte[] key, KeyHistory history) {
    if (size == MAX_SIZE) {
      return false;
    }
    int end = recordsEnd;
    IndexEncoder out = new IndexEncoder(MAX_SIZE);
    out.key(key, key.length, -1 - new IndexDecoder(bytes, 0, end).seek(key));
    LeafRecords.putHistory(out, history);
    if (out.length() > changesStart - end) {
      return false;
    }
    System.arraycopy(out.bytes(), 0, bytes, end, out.length());
    size++;
    keyBytes += key.length;
    recordsEnd = end + out.length();
    return true;
  }

  /** Whether the history of a slot is an object that this leaf holds. */
  boolean hasLongHistory(int slot) {
    return longHistories != null && longHistories[slot] != null;
  }

  /** Stores the entry that was just appended to the history of a slot; false if it does not fit. */
  boolean tryAppend(int slot, long main, int sub, boolean tombstone) {
    if (hasLongHistory(slot)) {
      return true; // the leaf holds that very object
    }
    int at = changesStart - Long.BYTES;
    long step = main - baseRevision;
    if (at < recordsEnd || step >>> (Long.SIZE - MAIN_SHIFT) != 0 || sub >>> SUB_BITS != 0) {
      return false;
    }
    long change = step << MAIN_SHIFT | (long) sub << SUB_SHIFT | (tombstone ? TOMBSTONE : 0) | slot;
    CHANGE.set(bytes, at, change);
    changesStart = at;
    return true;
  }

  @Override
  void account(int liveDelta, int unsettledDelta, long main) {
    super.account(liveDelta, unsettledDelta, main);
    if (listed) {
      listed = false;
      cached = null;
    }
  }

  /** The length of the array with the records. */
  int sizeBytes() {
    return bytes.length;
  }

  /** The heap that this leaf takes, without its caches and its leases. */
  long heapBytes() {
    return packedBytes() + longHistoryBytes();
  }

  private long packedBytes() {
    return OBJECT_BYTES + HeapSizes.array(bytes.length) + HeapSizes.array(firstKey.length);
  }

  /** The part of {@link #heapBytes} for the keys that are deleted, if all keys are alike. */
  long deletedBytes() {
    return size == live ? 0 : packedBytes() * (size - live) / size;
  }

  /** The part of {@link #heapBytes} for the histories that are not packed. */
  long longHistoryBytes() {
    long sum = 0;
    if (longHistories != null) {
      sum += HeapSizes.references(longHistories.length);
      for (KeyHistory history : longHistories) {
        sum += history instanceof KeyVersions versions ? versions.heapBytes() : 0;
      }
    }
    return sum;
  }
}
