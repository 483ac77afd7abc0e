package dev.balsa.mvcc.backend;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Keeps the deletions in the history from filling memtables faster than the disk takes them,
 * because RocksDB stops all writes once every memtable waits for its flush. While one waits,
 * deletions get half of the next. So they never end it, and still get their share of a disk that
 * puts keep busy. Thread-safe.
 */
final class DeletionThrottle {

  /** About what a single deletion takes in a memtable. */
  private static final int DELETION_BYTES = 48;

  private final RocksDB db;
  private final ColumnFamilyHandle history;
  private final long deletionsInMemtable;

  /** The range deletions in the current memtable, which RocksDB does not report. */
  private long ranges;

  private long lastEntries;

  DeletionThrottle(RocksDB db, ColumnFamilyHandle history, RocksOptions options) {
    this.db = db;
    this.history = history;
    this.deletionsInMemtable = options.history.writeBufferSize() / DELETION_BYTES;
  }

  synchronized void wrote(Batch batch) {
    ranges += batch.ranges();
  }

  /** See {@link Backend#takesDeletions}. */
  synchronized boolean isOpen() throws RocksDBException {
    long entries = db.getLongProperty(history, "rocksdb.num-entries-active-mem-table");
    if (entries < lastEntries) { // a new memtable; overlooking one only makes deletions wait
      ranges = 0;
    }
    lastEntries = entries;
    long singles = db.getLongProperty(history, "rocksdb.num-deletes-active-mem-table");
    return (ranges < RocksOptions.RANGES_IN_MEMORY / 2 && singles < deletionsInMemtable / 2)
        || db.getLongProperty(history, "rocksdb.num-immutable-mem-table") == 0;
  }
}
