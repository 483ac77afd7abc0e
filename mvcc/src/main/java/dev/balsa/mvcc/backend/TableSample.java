package dev.balsa.mvcc.backend;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Keys of a table file, each of which stands for the same number of bytes on disk. The fraction of
 * them that is deleted estimates what rewriting the file would free. Counting records would not: a
 * few of them may take most of the space, because they are large or do not compress.
 *
 * @param keys empty if the file has no record that it does not delete itself
 * @param first the least key of these records
 * @param last their greatest key
 * @param valueBytes the length of their values
 */
@SuppressWarnings("ArrayRecordComponent")
record TableSample(List<byte[]> keys, byte[] first, byte[] last, long valueBytes) {

  /** The estimate has a standard error of at most 6 percent of the file. */
  private static final int KEYS = 64;

  /** Tells how many bytes the keys of an interval take on disk, to the nearest block. */
  interface DiskUsage {
    long between(byte[] from, byte[] to);
  }

  /** About a block of records: one of its keys, and its size on disk. */
  private record Block(byte[] key, long bytes) {}

  /** Reads the whole file. The choice is random, so that no regular pattern can mislead it. */
  static TableSample of(SstFileReader file, ReadOptions options, DiskUsage disk)
      throws RocksDBException {
    SplittableRandom random = new SplittableRandom(file.getTableProperties().getDataSize());
    List<Block> blocks = new ArrayList<>();
    ByteBuffer probe = ByteBuffer.allocate(1);
    byte[] first = null;
    byte[] start = null;
    byte[] key = null;
    byte[] chosen = null;
    long blockBytes = 0;
    long valueBytes = 0;
    try (SstFileReaderIterator records = file.newIterator(options)) {
      for (records.seekToFirst(); records.isValid(); records.next()) {
        key = records.key();
        first = first == null ? key : first;
        if (blockBytes >= RocksOptions.BLOCK_BYTES) {
          blocks.add(new Block(chosen, disk.between(start, key)));
          blockBytes = 0;
        }
        start = blockBytes == 0 ? key : start;
        int length = records.value(probe.clear());
        valueBytes += length;
        blockBytes += key.length + length;
        if (random.nextLong(blockBytes) < key.length + length) {
          chosen = key;
        }
      }
      records.status();
    }
    if (key == null) {
      return new TableSample(List.of(), null, null, 0);
    }
    blocks.add(new Block(chosen, disk.between(start, Arrays.copyOf(key, key.length + 1))));
    return new TableSample(choose(blocks, random), first, key, valueBytes);
  }

  /** One key from each of {@link #KEYS} equal parts of the file. */
  private static List<byte[]> choose(List<Block> blocks, SplittableRandom random) {
    List<byte[]> keys = new ArrayList<>(KEYS);
    long bytes = blocks.stream().mapToLong(Block::bytes).sum();
    long end = blocks.get(0).bytes;
    for (int at = 0; keys.size() < KEYS; ) {
      double offset = (keys.size() + random.nextDouble()) * bytes / KEYS;
      while (end < offset) {
        end += blocks.get(++at).bytes;
      }
      keys.add(blocks.get(at).key);
    }
    return List.copyOf(keys);
  }
}
