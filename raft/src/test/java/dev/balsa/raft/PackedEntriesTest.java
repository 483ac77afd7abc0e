package dev.balsa.raft;

import static dev.balsa.raft.PackedEntries.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares {@link PackedEntries} with a map of entries. */
class PackedEntriesTest {

  @Property(tries = 100)
  void everyEntryRoundTrips(@ForAll long seed) {
    Random random = new Random(seed);
    long floor = random.nextBoolean() ? 0 : Integer.MAX_VALUE - random.nextInt(500);
    PackedEntries packed = new PackedEntries(floor);
    TreeMap<Long, Entry> naive = new TreeMap<>();
    for (int round = 0; round < 12; round++) {
      for (int i = random.nextInt(random.nextBoolean() ? 300 : 5); i > 0; i--) {
        Entry entry = entry(random, floor + naive.size() + 1);
        packed.add(entry);
        naive.put(entry.index(), entry);
      }
      floor += random.nextInt(naive.size() + 3);
      packed.dropTo(floor);
      naive.headMap(floor, true).clear();
      assertEquals(floor + naive.size(), packed.lastIndex());
      naive.forEach((index, entry) -> assertEquals(entry, packed.at(index)));
    }
  }

  /** Empty, small, of several blocks, or such that the next one begins a block. */
  private static Entry entry(Random random, long index) {
    int[] sizes = {0, 0, random.nextInt(100), BLOCK_BYTES / 4, random.nextInt(3) * BLOCK_BYTES};
    byte[] data = new byte[sizes[random.nextInt(sizes.length)]];
    for (int i = 0; i < data.length; i += 1 + random.nextInt(500)) {
      data[i] = (byte) random.nextInt();
    }
    EntryType[] types = EntryType.values();
    return new Entry(1 + random.nextInt(9), index, types[random.nextInt(types.length)], data);
  }

  @Example
  void blocksOfDroppedEntriesAreReused() {
    PackedEntries packed = new PackedEntries(0);
    addBlocks(packed, 100);
    packed.dropTo(100);
    assertEquals(100L * BLOCK_BYTES, packed.capacityBytes());
    addBlocks(packed, 100);
    assertEquals(100L * BLOCK_BYTES, packed.capacityBytes());
  }

  @Example
  void memoryIsReleasedWhenFewerEntriesAreKept() {
    PackedEntries packed = new PackedEntries(0);
    addBlocks(packed, 100);
    packed.dropTo(100);
    addBlocks(packed, 2);
    packed.dropTo(102);
    assertTrue(packed.capacityBytes() <= 2L * BLOCK_BYTES, packed.capacityBytes() + " bytes");
  }

  private static void addBlocks(PackedEntries packed, int count) {
    for (int i = 0; i < count; i++) {
      packed.add(new Entry(1, packed.lastIndex() + 1, EntryType.NORMAL, new byte[BLOCK_BYTES]));
    }
  }
}
