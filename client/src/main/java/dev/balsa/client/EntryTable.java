package dev.balsa.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/**
 * A hash table with linear probing over the entries of a tree. One thread changes it. Others may
 * read it meanwhile, but then have to discard the result.
 *
 * <p>It leaves out the entries that are too far from their slots, so that IDs with equal hash codes
 * are found in the tree's logarithmic time.
 */
final class EntryTable<V extends CacheEntry<?>> {

  private static final int MAX_PROBES = 256;
  private static final int MIN_SLOTS = 16;

  private final CacheEntry<?>[] slots;
  private final int shift;
  private boolean complete = true;

  /** Creates a table that is at most half full. */
  EntryTable(SortedTree<V> entries) {
    slots = new CacheEntry<?>[Math.max(MIN_SLOTS, 4 * Integer.highestOneBit(entries.size()))];
    shift = Integer.numberOfLeadingZeros(slots.length) + 1;
    entries.forEach(this::put);
  }

  /** Whether the table is neither too small nor far too large for so many entries. */
  boolean suits(int count) {
    return count <= slots.length / 2 && count + 1 >= slots.length / MIN_SLOTS;
  }

  /** Whether an ID that is not found does not exist. */
  boolean isComplete() {
    return complete;
  }

  private int home(int hash) {
    return (hash * 0x9e3779b9) >>> shift; // Fibonacci hashing
  }

  private int wrap(int index) {
    return index & (slots.length - 1);
  }

  /** Returns null unless the ID is found, and is plain; see {@link IdHash#isPlain}. */
  V findPlain(String id) {
    // A copy and a comparison of arrays take less time than a loop over the characters.
    return find(id.getBytes(ISO_8859_1), IdHash.of(id));
  }

  V find(Bytes id) {
    return find(id.toByteArray(), id.idHash());
  }

  @SuppressWarnings("unchecked")
  private V find(byte[] id, int hash) {
    int slot = slotOf(id, hash);
    return slot < 0 ? null : (V) slots[slot];
  }

  /** Returns the slot that has the ID, or else the free one for it; -1 if there is neither. */
  private int slotOf(byte[] id, int hash) {
    for (int i = home(hash), end = i + MAX_PROBES; i < end; i++) {
      CacheEntry<?> each = slots[wrap(i)];
      if (each == null || (each.hash == hash && Arrays.equals(each.id, id))) {
        return wrap(i);
      }
    }
    return -1;
  }

  void put(V entry) {
    int slot = slotOf(entry.id, entry.hash);
    if (slot < 0) {
      complete = false;
    } else {
      slots[slot] = entry;
    }
  }

  /** Moves later entries back into the gap, at which a search for them would otherwise end. */
  void remove(V entry) {
    int gap = slotOf(entry.id, entry.hash);
    if (gap < 0 || slots[gap] == null) {
      return;
    }
    slots[gap] = null;
    for (int i = wrap(gap + 1); slots[i] != null && wrap(i - gap) < MAX_PROBES; i = wrap(i + 1)) {
      if (wrap(i - home(slots[i].hash)) >= wrap(i - gap)) {
        slots[gap] = slots[i];
        slots[i] = null;
        gap = i;
      }
    }
  }
}
