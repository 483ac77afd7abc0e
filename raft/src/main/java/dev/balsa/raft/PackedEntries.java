package dev.balsa.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies of consecutive entries, in blocks of memory that are reused. Not thread-safe.
 *
 * <p>Applied entries are kept for members that lag, and rarely read. As objects, they would all
 * reach the old generation of the heap and die there, so that a busy member would stop for a full
 * collection every second.
 */
final class PackedEntries {

  static final int BLOCK_BYTES = 32 << 10;

  /** Covers the entries between two checkpoints, but not what a lagging member once needed. */
  private static final int MAX_SPARE_BLOCKS = (64 << 20) / BLOCK_BYTES;

  private static final int MIN_SLOTS = 64;

  /** The data of the entries, one after another. The first block has the number firstBlock. */
  private final List<byte[]> blocks = new ArrayList<>();

  private final ArrayDeque<byte[]> spare = new ArrayDeque<>();
  private long firstBlock;

  /** The position after the data of the last entry. */
  private long end;

  // Rings with a slot for each entry; their length is a power of two.
  private long[] starts = new long[MIN_SLOTS];
  private long[] terms = new long[MIN_SLOTS];
  private EntryType[] types = new EntryType[MIN_SLOTS];

  /** The entries are those in (floor, last]. */
  private long floor;

  private long last;

  private boolean addedSinceDrop;

  /** Starts empty, before the entry that follows this index. */
  PackedEntries(long floor) {
    this.floor = floor;
    this.last = floor;
  }

  /** The index of the last entry; the floor if there is none. */
  long lastIndex() {
    return last;
  }

  long termAt(long index) {
    return terms[slot(index)];
  }

  EntryType typeAt(long index) {
    return types[slot(index)];
  }

  int sizeAt(long index) {
    return (int) (startOf(index + 1) - startOf(index));
  }

  /** A new copy of an entry. */
  Entry at(long index) {
    byte[] data = new byte[sizeAt(index)];
    long position = startOf(index);
    for (int done = 0; done < data.length; ) {
      int offset = (int) (position % BLOCK_BYTES);
      int count = Math.min(data.length - done, BLOCK_BYTES - offset);
      System.arraycopy(blockAt(position), offset, data, done, count);
      done += count;
      position += count;
    }
    return new Entry(termAt(index), index, typeAt(index), data);
  }

  /** Adds the entry that follows the last one. */
  void add(Entry entry) {
    if (last - floor == starts.length) {
      resize(2 * starts.length);
    }
    int slot = slot(++last);
    starts[slot] = end;
    terms[slot] = entry.term();
    types[slot] = entry.type();
    byte[] data = entry.data();
    for (int done = 0; done < data.length; ) {
      int offset = (int) (end % BLOCK_BYTES);
      if (offset == 0) {
        blocks.add(spare.isEmpty() ? new byte[BLOCK_BYTES] : spare.pop());
      }
      int count = Math.min(data.length - done, BLOCK_BYTES - offset);
      System.arraycopy(data, done, blockAt(end), offset, count);
      done += count;
      end += count;
    }
    addedSinceDrop = true;
  }

  /** Drops the entries up to an index. If it is beyond the last one, the next entry follows it. */
  void dropTo(long index) {
    if (addedSinceDrop) {
      addedSinceDrop = false;
      releaseUnused();
    }
    floor = index;
    last = Math.max(last, index);
    int unused = (int) (startOf(floor + 1) / BLOCK_BYTES - firstBlock);
    if (unused > 0) {
      List<byte[]> freed = blocks.subList(0, unused);
      spare.addAll(freed.subList(0, Math.min(unused, MAX_SPARE_BLOCKS - spare.size())));
      freed.clear();
      firstBlock += unused;
    }
  }

  /** Gives up the memory that was not needed since the last drop. */
  private void releaseUnused() {
    spare.clear();
    if (starts.length > MIN_SLOTS && last - floor < starts.length / 4) {
      resize(starts.length / 2);
    }
  }

  /** For tests: the bytes of all blocks, used or spare. */
  long capacityBytes() {
    return (long) (blocks.size() + spare.size()) * BLOCK_BYTES;
  }

  private long startOf(long index) {
    return index > last ? end : starts[slot(index)];
  }

  private byte[] blockAt(long position) {
    return blocks.get((int) (position / BLOCK_BYTES - firstBlock));
  }

  private int slot(long index) {
    return (int) index & (starts.length - 1);
  }

  private void resize(int slots) {
    long[] newStarts = new long[slots];
    long[] newTerms = new long[slots];
    EntryType[] newTypes = new EntryType[slots];
    for (long index = floor + 1; index <= last; index++) {
      int to = (int) index & (slots - 1);
      newStarts[to] = startOf(index);
      newTerms[to] = termAt(index);
      newTypes[to] = typeAt(index);
    }
    starts = newStarts;
    terms = newTerms;
    types = newTypes;
  }
}
