package dev.balsa.mvcc.backend;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.zip.Deflater;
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

  private static final int MAX_WEIGHED_BYTES = 16 << 10;

  /** Tells how many bytes the keys of an interval take on disk, to the nearest block. */
  interface DiskUsage {
    long between(byte[] from, byte[] to);
  }

  /** About a block of records: its first key, and its size on disk. */
  private record Block(byte[] start, int records, long bytes) {}

  /** Reads the whole file. The choice is random, so that no regular pattern can mislead it. */
  static TableSample of(SstFileReader file, ReadOptions options, DiskUsage disk)
      throws RocksDBException {
    SplittableRandom random = new SplittableRandom(file.getTableProperties().getDataSize());
    List<Block> blocks = new ArrayList<>();
    ByteBuffer probe = ByteBuffer.allocate(1);
    byte[] start = null;
    byte[] key = null;
    int blockRecords = 0;
    long blockBytes = 0;
    long valueBytes = 0;
    try (SstFileReaderIterator records = file.newIterator(options)) {
      for (records.seekToFirst(); records.isValid(); records.next()) {
        key = records.key();
        if (blockBytes >= RocksOptions.BLOCK_BYTES) {
          blocks.add(new Block(start, blockRecords, disk.between(start, key)));
          blockRecords = 0;
          blockBytes = 0;
        }
        start = blockRecords++ == 0 ? key : start;
        int length = records.value(probe.clear());
        valueBytes += length;
        blockBytes += key.length + length;
      }
      records.status();
      if (key == null) {
        return new TableSample(List.of(), null, null, 0);
      }
      byte[] end = Arrays.copyOf(key, key.length + 1);
      blocks.add(new Block(start, blockRecords, disk.between(start, end)));
      return new TableSample(choose(blocks, records, random), blocks.get(0).start, key, valueBytes);
    }
  }

  /** One key from each of {@link #KEYS} equal parts of the file. */
  private static List<byte[]> choose(
      List<Block> blocks, SstFileReaderIterator records, SplittableRandom random)
      throws RocksDBException {
    List<byte[]> keys = new ArrayList<>(KEYS);
    long bytes = blocks.stream().mapToLong(Block::bytes).sum();
    long end = blocks.get(0).bytes;
    Deflater deflater = new Deflater(Deflater.BEST_SPEED); // its window stands for the dictionary
    try {
      NavigableMap<Long, byte[]> weighted = null;
      for (int at = 0; keys.size() < KEYS; ) {
        double offset = (keys.size() + random.nextDouble()) * bytes / KEYS;
        while (end < offset) {
          end += blocks.get(++at).bytes;
          weighted = null;
        }
        weighted = weighted == null ? weigh(blocks.get(at), records, deflater) : weighted;
        keys.add(weighted.higherEntry(random.nextLong(weighted.lastKey())).getValue());
      }
    } finally {
      deflater.end();
    }
    return List.copyOf(keys);
  }

  /**
   * The keys of a block, by about where their records end in it. The file does not tell how well
   * each of them compresses, so they are compressed once more.
   */
  private static NavigableMap<Long, byte[]> weigh(
      Block block, SstFileReaderIterator records, Deflater deflater) throws RocksDBException {
    NavigableMap<Long, byte[]> keys = new TreeMap<>();
    ByteBuffer value = ByteBuffer.allocate(MAX_WEIGHED_BYTES);
    byte[] compressed = new byte[2 * MAX_WEIGHED_BYTES];
    long end = 0;
    for (records.seek(block.start);
        records.isValid() && keys.size() < block.records;
        records.next()) {
      if (records.value(value.clear()) > MAX_WEIGHED_BYTES) {
        end = Math.max(end + 1, block.bytes); // it is the last one, and takes the rest
      } else {
        deflater.setInput(value);
        end += 1 + deflater.deflate(compressed, 0, compressed.length, Deflater.SYNC_FLUSH);
      }
      keys.put(end, records.key());
    }
    records.status();
    return keys;
  }
}
