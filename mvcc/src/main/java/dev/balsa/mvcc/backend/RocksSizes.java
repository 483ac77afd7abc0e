package dev.balsa.mvcc.backend;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Measures the size of a {@link RocksBackend} and the part in use, and reclaims the rest. All calls
 * are made while holding the backend's {@link NativeMemoryGuard}.
 *
 * <p>A deletion is one more record until a compaction merges it with the record it deletes. Three
 * mechanisms do that: {@link SpaceReclaimer} rewrites the files of which about half can go; {@link
 * #reclaimSpace} flushes deletions from memory to a file, where it finds them, and compacts a small
 * store completely; and {@link #flushAndMerge} compacts everything if that frees enough space.
 */
final class RocksSizes {

  /** A history of up to this size is compacted completely, in a second or two. */
  static final long SMALL_BYTES = 64L << 20;

  /** Below this fraction of deleted records, a full compaction is not worthwhile. */
  private static final double MIN_DEAD_FRACTION = 0.05;

  /** Limits the time that a measurement takes while flushes and compactions keep ending. */
  private static final int MAX_ATTEMPTS = 5;

  private interface SizeReads<T> {
    T run() throws RocksDBException;
  }

  private final RocksDB db;
  private final ColumnFamilyHandle small;
  private final ColumnFamilyHandle history;
  private final FlushOptions flush;
  private final ColumnFamilyCompaction merges;
  private final SpaceReclaimer reclaimer;
  private final UnflushedBytes unflushed;

  /** Records minus deletions by path, for files whose counts RocksDB does not have in memory. */
  private volatile Map<String, Long> oldFiles = Map.of();

  RocksSizes(
      RocksDB db,
      ColumnFamilyHandle small,
      ColumnFamilyHandle history,
      RocksOptions options,
      SpaceReclaimer.Snapshots snapshots) {
    this.db = db;
    this.small = small;
    this.history = history;
    this.flush = options.flush;
    this.merges = new ColumnFamilyCompaction(db);
    this.reclaimer = new SpaceReclaimer(db, history, options, merges, snapshots);
    this.unflushed = new UnflushedBytes(options.maxWaitingBytes);
  }

  void wrote(Batch batch) {
    unflushed.wrote(batch.historyRecords(), batch.contentBytes());
  }

  /** Size of the files and of the unflushed records. */
  long bytes() throws RocksDBException {
    return inFiles(small) + consistently(this::historyBytes);
  }

  /**
   * Repeats the reads if RocksDB has replaced memtables or files of the history between them.
   * Otherwise records that a flush or a compaction has moved would be missed or counted twice.
   */
  private <T> T consistently(SizeReads<T> reads) throws RocksDBException {
    for (int attempt = 1; ; attempt++) {
      long version = number("current-super-version-number");
      T result = reads.run();
      if (attempt == MAX_ATTEMPTS || version == number("current-super-version-number")) {
        return result;
      }
    }
  }

  private long historyBytes() throws RocksDBException {
    return inFiles(history) + unflushed.ofLast(recordsInMemory());
  }

  private long inFiles(ColumnFamilyHandle family) throws RocksDBException {
    return db.getLongProperty(family, "rocksdb.live-sst-files-size");
  }

  private long recordsInMemory() throws RocksDBException {
    return number("num-entries-active-mem-table") + number("num-entries-imm-mem-tables");
  }

  private long deletionsInMemory() throws RocksDBException {
    return number("num-deletes-active-mem-table") + number("num-deletes-imm-mem-tables");
  }

  private long number(String property) throws RocksDBException {
    return db.getLongProperty(history, "rocksdb." + property);
  }

  /** An estimate. */
  long bytesInUse(long historyRecords) throws RocksDBException {
    return inFiles(small)
        + consistently(() -> Math.round((1 - deadFraction(historyRecords)) * historyBytes()));
  }

  /**
   * The deleted fraction of the history: of its records, or of its bytes if that is known to be
   * more.
   */
  private double deadFraction(long historyRecords) throws RocksDBException {
    long stored = countRecords();
    double ofBytes = Math.min(1, reclaimer.deadBytes() / (double) Math.max(1, historyBytes()));
    return stored <= 0 ? 0 : Math.max(ofBytes, 1 - historyRecords / (double) stored);
  }

  /** Records of the history in files and in memory, including those deleted since. */
  long storedRecords() throws RocksDBException {
    return consistently(this::countRecords);
  }

  private long countRecords() throws RocksDBException {
    return recordsInMemory() - deletionsInMemory() + recordsInFiles();
  }

  /** Takes the files and their counts from one listing. */
  private long recordsInFiles() throws RocksDBException {
    long records = 0;
    for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
      if (Arrays.equals(file.columnFamilyName(), historyName())) {
        // RocksDB has no counts for files that existed when the database was opened.
        Long known = oldFiles.get(file.path() + file.fileName());
        if (known == null && file.numEntries() == 0) {
          return readRecordsInFiles();
        }
        records += known != null ? known : file.numEntries() - file.numDeletions();
      }
    }
    return records;
  }

  /** Reads from every file that is not open, so the counts are kept for later calls. */
  private long readRecordsInFiles() throws RocksDBException {
    Map<String, Long> counts = new TreeMap<>();
    db.getPropertiesOfAllTables(history)
        .forEach((path, file) -> counts.put(path, file.getNumEntries() - file.getNumDeletions()));
    oldFiles = counts;
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  private static byte[] historyName() {
    return "key".getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * One at a time: each flush takes a memtable, however empty, and writes stop when none is left.
   */
  synchronized void flush() throws RocksDBException {
    db.flush(flush, List.of(small, history));
  }

  void reclaimSpace() throws RocksDBException {
    flush();
    if (inFiles(history) <= SMALL_BYTES) {
      merges.merge(history);
    }
  }

  boolean reclaimStep(byte[] deletedBelow) throws RocksDBException {
    return reclaimer.step(deletedBelow);
  }

  void flushAndMerge(long historyRecords) throws RocksDBException {
    flush();
    merges.merge(small);
    if (!isWorthMerging(historyRecords)) {
      reclaimer.examineAll(); // the few deleted records may be large
    }
    if (isWorthMerging(historyRecords)) {
      reclaimer.mergeAll();
    }
  }

  private boolean isWorthMerging(long historyRecords) throws RocksDBException {
    return inFiles(history) <= SMALL_BYTES
        || consistently(() -> deadFraction(historyRecords)) > MIN_DEAD_FRACTION;
  }

  void purge(boolean withHistory) throws RocksDBException {
    flush();
    merges.rewrite(small);
    if (withHistory) {
      merges.rewrite(history);
    }
  }

  /** Whether no replaced file waits for its deletion. */
  boolean isPurged() throws RocksDBException {
    return db.getLongProperty(small, "rocksdb.obsolete-sst-files-size") == 0;
  }

  /** Cancels running compactions and rejects later ones. */
  void stopMerging() {
    merges.stop();
  }
}
