package dev.balsa.wal.disk;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * The content of a simulated file in sectors, with the bytes on the platter if they differ from
 * those that a program reads. Sectors that were never written take no memory.
 */
final class FileContent {

  static final int SECTOR_BYTES = 512;

  /**
   * The unit that a file system fills with zeros where a file is truncated; everything after it
   * becomes a hole.
   */
  private static final int BLOCK_SECTORS = 8;

  private static final long BLOCK_BYTES = (long) BLOCK_SECTORS * SECTOR_BYTES;

  private static final byte[] ZEROS = new byte[SECTOR_BYTES];

  private final TreeMap<Long, byte[]> sectors = new TreeMap<>();

  /** The platter's content of sectors changed since the last sync. */
  private final TreeMap<Long, byte[]> unsynced = new TreeMap<>();

  /** The platter's content of sectors whose new bytes were lost in a failed sync. */
  private final TreeMap<Long, byte[]> dropped = new TreeMap<>();

  /** Blocks that the file system's metadata records as written. */
  private final Set<Long> filled = new TreeSet<>();

  /**
   * Blocks that were being written for the first time when a sync failed. The file system still
   * records them as empty, whatever is written to them later; only truncating the file there gives
   * it new blocks.
   */
  private final Set<Long> unreachableBlocks = new TreeSet<>();

  private long sizeBytes;
  private long syncedSizeBytes;

  /**
   * End of the bytes written since the last sync; the file's length reaches the platter with them.
   */
  private long writtenEnd;

  /** Whether a failed sync may have lost a length that can still be read. */
  private boolean lengthDropped;

  private Object lockOwner;

  long sizeBytes() {
    return sizeBytes;
  }

  boolean lock(Object owner) {
    if (lockOwner != null) {
      return false;
    }
    lockOwner = owner;
    return true;
  }

  @SuppressWarnings("ReferenceEquality")
  void unlock(Object owner) {
    if (lockOwner == owner) {
      lockOwner = null;
    }
  }

  void unlock() {
    lockOwner = null;
  }

  int read(ByteBuffer target, long position) {
    int total = 0;
    while (target.hasRemaining() && position + total < sizeBytes) {
      long at = position + total;
      int inSector = (int) (at % SECTOR_BYTES);
      int count =
          (int) Math.min(Math.min(SECTOR_BYTES - inSector, target.remaining()), sizeBytes - at);
      target.put(sector(at / SECTOR_BYTES), inSector, count);
      total += count;
    }
    return total;
  }

  void write(ByteBuffer source, long position) {
    long at = position;
    while (source.hasRemaining()) {
      int inSector = (int) (at % SECTOR_BYTES);
      int count = Math.min(SECTOR_BYTES - inSector, source.remaining());
      source.get(changeable(at / SECTOR_BYTES), inSector, count);
      at += count;
    }
    sizeBytes = Math.max(sizeBytes, at);
    writtenEnd = Math.max(writtenEnd, at);
  }

  void resize(long newSize) {
    if (newSize < sizeBytes) {
      long firstGone = (newSize + SECTOR_BYTES - 1) / SECTOR_BYTES;
      for (Long sector : Map.copyOf(sectors.tailMap(firstGone)).keySet()) {
        remember(sector);
        sectors.remove(sector);
      }
      if (newSize % SECTOR_BYTES != 0) {
        byte[] last = changeable(newSize / SECTOR_BYTES);
        Arrays.fill(last, (int) (newSize % SECTOR_BYTES), SECTOR_BYTES, (byte) 0);
      }
      for (long zeros = firstGone; zeros % BLOCK_SECTORS != 0; zeros++) {
        Arrays.fill(changeable(zeros), (byte) 0);
      }
      long firstFree = (newSize + BLOCK_BYTES - 1) / BLOCK_BYTES;
      unreachableBlocks.removeIf(block -> block >= firstFree);
      filled.removeIf(block -> block >= firstFree);
      lengthDropped = false; // the file system itself makes a shorter length durable
      writtenEnd = Math.min(writtenEnd, newSize);
    } else {
      writtenEnd = newSize;
    }
    sizeBytes = newSize;
  }

  /** The number of bytes that a write would newly allocate. */
  long growth(long position, long count) {
    long growth = 0;
    for (long at = position / SECTOR_BYTES; at * SECTOR_BYTES < position + count; at++) {
      growth += sectors.containsKey(at) ? 0 : SECTOR_BYTES;
    }
    return growth;
  }

  long occupiedBytes() {
    return (long) sectors.size() * SECTOR_BYTES;
  }

  void sync() {
    unsynced.keySet().forEach(this::reach);
    unsynced.clear();
    syncedSizeBytes = lengthDropped ? Math.max(syncedSizeBytes, writtenEnd) : sizeBytes;
    lengthDropped = syncedSizeBytes < sizeBytes;
    writtenEnd = 0;
  }

  /**
   * Called when a sector was written to the platter, where it can be read after a crash unless its
   * block is in {@link #unreachableBlocks}.
   */
  private void reach(long sector) {
    long block = sector / BLOCK_SECTORS;
    if (!sectors.containsKey(sector)) {
      dropped.remove(sector); // a hole, which the file system has recorded
    } else if (unreachableBlocks.contains(block)) {
      dropped.putIfAbsent(sector, ZEROS);
    } else {
      dropped.remove(sector);
      filled.add(block);
    }
  }

  /**
   * Simulates a failed sync as on Linux: some sectors and a new length reach the platter, others do
   * not. Those are marked as clean and will never be written, but can be read until the machine
   * stops. Only writing them again followed by a sync brings them to the platter, and not even that
   * if the block was a new one. Holes are metadata of the file system, which are not lost.
   */
  void failSync(RandomGenerator random) {
    unsynced.forEach(
        (sector, platter) -> {
          boolean fails = random.nextBoolean() && sectors.containsKey(sector);
          if (fails && !filled.contains(sector / BLOCK_SECTORS)) {
            unreachableBlocks.add(sector / BLOCK_SECTORS);
          }
          if (fails) {
            dropped.putIfAbsent(sector, platter);
          } else {
            reach(sector);
          }
        });
    unsynced.clear();
    lengthDropped |= sizeBytes > syncedSizeBytes && random.nextBoolean();
    syncedSizeBytes = lengthDropped ? Math.min(syncedSizeBytes, sizeBytes) : sizeBytes;
    writtenEnd = 0;
  }

  /**
   * Simulates a crash of the machine: any part of what was not synced may have reached the platter.
   */
  void crash(RandomGenerator random) {
    int keepOf8 =
        random.nextInt(9); // 0 loses everything, 8 nothing, values in between tear writes.
    unsynced.forEach(
        (sector, platter) -> {
          if (random.nextInt(8) >= keepOf8) {
            sectors.put(sector, platter);
          }
        });
    sectors.putAll(dropped);
    unsynced.clear();
    dropped.clear();
    if (sizeBytes != syncedSizeBytes && (lengthDropped || random.nextInt(8) >= keepOf8)) {
      sizeBytes = syncedSizeBytes;
    }
    lengthDropped = false;
    writtenEnd = 0;
    unreachableBlocks.clear();
    filled.clear();
    sectors.keySet().forEach(sector -> filled.add(sector / BLOCK_SECTORS));
    sectors.tailMap((sizeBytes + SECTOR_BYTES - 1) / SECTOR_BYTES).clear();
    syncedSizeBytes = sizeBytes;
    lockOwner = null;
  }

  void flipBit(long bit) {
    long sector = bit / 8 / SECTOR_BYTES;
    byte[] bytes = sectors.computeIfAbsent(sector, missing -> new byte[SECTOR_BYTES]);
    bytes[(int) (bit / 8 % SECTOR_BYTES)] ^= (byte) (1 << (bit % 8));
  }

  private byte[] sector(long sector) {
    return sectors.getOrDefault(sector, ZEROS);
  }

  private byte[] changeable(long sector) {
    remember(sector);
    return sectors.computeIfAbsent(sector, missing -> new byte[SECTOR_BYTES]);
  }

  private void remember(long sector) {
    unsynced.computeIfAbsent(sector, missing -> sector(sector).clone());
  }
}
