package dev.balsa.mvcc.backend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.TableProperties;

/**
 * Rewrites the files of the history of which about half is deleted. RocksDB merges files by the
 * sizes of their levels, and does not know what a deletion would free. This class finds out with a
 * {@link TableSample}. All it knows comes from the files, so it does not matter which process wrote
 * them. Thread-safe; callers hold the backend's {@link NativeMemoryGuard}.
 */
final class SpaceReclaimer {

  /** About what a deletion takes in a file. */
  private static final int DELETION_BYTES = 12;

  /** A file is rewritten if that frees this much for each byte that it writes. */
  private static final double MIN_GAIN = 0.9;

  /** One step reads about this much to examine files. */
  private static final long STEP_BYTES = 512L << 20;

  /** Looking up the keys of a sample costs as much as reading this much in sequence. */
  private static final long LOOKUP_BYTES = 4L << 20;

  /** A file needs no sample if it keeps at most one in this many of its records and bytes. */
  private static final int NEARLY_EMPTY = 16;

  /** What is known about a file. */
  private static final class Table {
    final LiveFileMetaData file;
    final long records;
    final long deletions;
    final long valueBytes;

    /** Null until a deletion may concern the file. */
    TableSample sample;

    /** The sequence number up to which deletions are accounted for. */
    long examinedAt;

    volatile double deadFraction;

    /** The keys to rewrite; null as long as that does not pay. */
    Interval wasteful;

    Table(LiveFileMetaData file, TableProperties properties) {
      this.file = file;
      deletions = properties.getNumDeletions();
      records = properties.getNumEntries() - deletions;
      valueBytes = properties.getRawValueSize();
      examinedAt = file.smallestSeqno() - 1;
    }

    Interval keys() {
      return new Interval(file.smallestKey(), file.largestKey());
    }
  }

  /** Both ends are included. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Interval(byte[] first, byte[] last) {
    boolean overlaps(Interval other) {
      return Arrays.compareUnsigned(first, other.last) <= 0
          && Arrays.compareUnsigned(other.first, last) <= 0;
    }
  }

  /** The open snapshots of the database. */
  interface Snapshots {
    /** Whether one has a sequence number of at least {@code from} and less than {@code to}. */
    boolean hasBetween(long from, long to);
  }

  private interface TableRead<T> {
    T from(SstFileReader reader) throws RocksDBException;
  }

  private final RocksDB db;
  private final ColumnFamilyHandle history;
  private final RocksOptions options;
  private final ColumnFamilyCompaction merges;
  private final Snapshots snapshots;

  /** By file name; replaced as a whole. */
  private volatile Map<String, Table> tables = Map.of();

  SpaceReclaimer(
      RocksDB db,
      ColumnFamilyHandle history,
      RocksOptions options,
      ColumnFamilyCompaction merges,
      Snapshots snapshots) {
    this.db = db;
    this.history = history;
    this.options = options;
    this.merges = merges;
    this.snapshots = snapshots;
  }

  /** The bytes of deleted records that the steps so far have found and left in the files. */
  long deadBytes() throws RocksDBException {
    double bytes = 0;
    for (LiveFileMetaData file : files()) {
      Table table = tables.get(file.fileName());
      bytes += table == null ? 0 : table.deadFraction * file.size();
    }
    return Math.round(bytes);
  }

  /**
   * Examines some files, and rewrites those for which it pays. True if another step is needed.
   *
   * @param deletedBelow spares the newer files: a flushed file with both deletions and new records
   *     overlaps with them all
   */
  boolean step(byte[] deletedBelow) throws RocksDBException {
    return reclaim(
        STEP_BYTES, file -> Arrays.compareUnsigned(file.smallestKey(), deletedBelow) < 0);
  }

  /** The same for all files. */
  void examineAll() throws RocksDBException {
    reclaim(Long.MAX_VALUE, file -> true);
  }

  private synchronized boolean reclaim(long maxBytes, Predicate<LiveFileMetaData> concerned)
      throws RocksDBException {
    long sequence = db.getLatestSequenceNumber();
    List<Table> all = listTables();
    List<Table> deleting = all.stream().filter(table -> table.deletions > 0).toList();
    boolean unfinished = false;
    long bytes = 0;
    for (Table table : all) {
      if (table.wasteful == null
          && concerned.test(table.file)
          && deleting.stream().anyMatch(by -> mayDelete(by, table))) {
        if (bytes >= maxBytes) {
          unfinished = true;
          break;
        }
        bytes += LOOKUP_BYTES + (table.sample == null ? table.file.size() : 0);
        examine(table);
        table.examinedAt = sequence;
      }
      if (table.wasteful != null) {
        unfinished = true;
        if (!isPinned(table, table.examinedAt) && exists(table.file)) {
          merges.rewrite(history, table.wasteful.first, table.wasteful.last);
          table.wasteful = null;
        }
      }
    }
    // RocksDB's own merges may have moved deleted records into files that were not examined.
    return unfinished
        || (!deleting.isEmpty()
            && !files().stream().allMatch(file -> tables.containsKey(file.fileName())));
  }

  /**
   * Frees all that is deleted. RocksDB's merge leaves the files of the last level alone, but those
   * that were written while a snapshot was open still have deleted records.
   */
  void mergeAll() throws RocksDBException {
    long sequence = db.getLatestSequenceNumber();
    merges.merge(history);
    for (Table table : listTables()) {
      long written = table.file.largestSeqno();
      if (table.deletions > 0
          && written <= sequence
          && !isPinned(table, written)
          && exists(table.file)) {
        merges.rewrite(history, table.file.smallestKey(), table.file.largestKey());
      }
    }
  }

  private static boolean mayDelete(Table deleting, Table table) {
    return deleting.file.largestSeqno() > table.examinedAt
        && deleting.keys().overlaps(table.keys());
  }

  /** Whether a snapshot sees records of the file, but not all deletions up to {@code sequence}. */
  private boolean isPinned(Table table, long sequence) {
    return snapshots.hasBetween(table.file.smallestSeqno(), sequence);
  }

  /** The current files; those that have waited longest for an examination come first. */
  private synchronized List<Table> listTables() throws RocksDBException {
    List<Table> all = new ArrayList<>();
    List<LiveFileMetaData> files;
    // If a merge replaces a file before it is read, its deletions are in a file that is not listed.
    do {
      files = files();
      all.clear();
      Map<String, Table> byName = new HashMap<>();
      for (LiveFileMetaData file : files) {
        Table table = tables.get(file.fileName());
        if (table == null) {
          table = read(file, reader -> new Table(file, reader.getTableProperties()));
        }
        if (table != null) {
          byName.put(file.fileName(), table);
          all.add(table);
        }
      }
      tables = byName;
    } while (all.size() < files.size());
    all.sort(Comparator.comparingLong(table -> table.examinedAt));
    return all;
  }

  private void examine(Table table) throws RocksDBException {
    merges.requireRunning();
    Interval keys = table.keys();
    if (table.deletions * DELETION_BYTES * 2 > diskBytes(keys.first, keys.last)) {
      table.wasteful = keys; // the deletions themselves take half of the space
      return;
    }
    if (table.sample == null && table.records > 0) {
      if (isNearlyEmpty(table)) {
        table.deadFraction = 1;
        table.wasteful = keys;
        return;
      }
      table.sample =
          read(table.file, reader -> TableSample.of(reader, options.fullScan, this::diskBytes));
    }
    TableSample sample = table.sample;
    if (sample == null) {
      return;
    }
    // A file that was written while a snapshot was open may have records beside their deletions.
    boolean hidesRecords = sample.valueBytes() < table.valueBytes;
    double visible = hidesRecords ? sample.valueBytes() / (double) table.valueBytes : 1;
    double live = visible * liveFraction(sample.keys());
    table.deadFraction = 1 - live;
    long size = table.file.size();
    if ((1 - live) * (size + table.records * DELETION_BYTES) >= MIN_GAIN * live * size) {
      table.wasteful =
          hidesRecords || sample.keys().isEmpty()
              ? keys
              : new Interval(sample.first(), sample.last());
    }
  }

  /** Costs far less than a sample, because the iterator jumps over deleted ranges. */
  private boolean isNearlyEmpty(Table table) throws RocksDBException {
    byte[] last = table.file.largestKey();
    long records = table.records / NEARLY_EMPTY;
    long bytes = table.file.size() / NEARLY_EMPTY;
    byte[] probe = new byte[1];
    try (Slice end = new Slice(Arrays.copyOf(last, last.length + 1));
        ReadOptions bounded = new ReadOptions(options.list).setIterateUpperBound(end);
        RocksIterator live = db.newIterator(history, bounded)) {
      for (live.seek(table.file.smallestKey()); live.isValid(); live.next()) {
        bytes -= live.value(probe);
        if (--records < 0 || bytes < 0) {
          return false;
        }
      }
      live.status();
      return true;
    }
  }

  private double liveFraction(List<byte[]> keys) throws RocksDBException {
    byte[] probe = new byte[1];
    byte[] previous = null;
    boolean exists = false;
    int live = 0;
    for (byte[] key : keys) {
      if (!Arrays.equals(key, previous)) { // a large record is in the sample many times
        exists = db.get(history, options.list, key, probe) != RocksDB.NOT_FOUND;
      }
      previous = key;
      live += exists ? 1 : 0;
    }
    return live / (double) Math.max(1, keys.size());
  }

  private long diskBytes(byte[] from, byte[] to) {
    try (Slice start = new Slice(from);
        Slice limit = new Slice(to)) {
      List<Range> range = List.of(new Range(start, limit));
      return db.getApproximateSizes(history, range, SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }

  /** Returns null if a merge has replaced the file. */
  private <T> T read(LiveFileMetaData file, TableRead<T> read) throws RocksDBException {
    try (Options plain = new Options();
        SstFileReader reader = new SstFileReader(plain)) {
      reader.open(file.path() + file.fileName());
      return read.from(reader);
    } catch (RocksDBException e) {
      if (exists(file)) {
        throw e;
      }
      return null;
    }
  }

  private boolean exists(LiveFileMetaData file) throws RocksDBException {
    return files().stream().anyMatch(each -> each.fileName().equals(file.fileName()));
  }

  private List<LiveFileMetaData> files() throws RocksDBException {
    byte[] family = history.getName();
    return db.getLiveFilesMetaData().stream()
        .filter(file -> Arrays.equals(file.columnFamilyName(), family))
        .toList();
  }
}
