package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.util.HashSet;
import java.util.Set;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Compactions of a column family, which take time proportional to its size and can be cancelled:
 * what is compacted by then stays compacted, the rest is unchanged. Thread-safe.
 */
final class ColumnFamilyCompaction {

  private final RocksDB db;

  // ---- Guarded by this. Option objects are also changed and freed while holding it.

  private final Set<CompactRangeOptions> inFlight = new HashSet<>();
  private boolean stopped;

  ColumnFamilyCompaction(RocksDB db) {
    this.db = db;
  }

  /**
   * Compacts the family in parallel with RocksDB's own compactions and without stalling writes.
   *
   * @throws MvccException CLOSED if {@link #stop} was called before or during the compaction
   */
  void merge(ColumnFamilyHandle family) throws RocksDBException {
    merge(family, null, null, BottommostLevelCompaction.kIfHaveCompactionFilter);
  }

  /** Like {@link #merge}, but rewrites every file, so that no overwritten record remains. */
  void rewrite(ColumnFamilyHandle family) throws RocksDBException {
    rewrite(family, null, null);
  }

  /** Rewrites the files with keys from {@code first} to {@code last}; null for no limit. */
  void rewrite(ColumnFamilyHandle family, byte[] first, byte[] last) throws RocksDBException {
    merge(family, first, last, BottommostLevelCompaction.kForceOptimized);
  }

  private void merge(
      ColumnFamilyHandle family, byte[] first, byte[] last, BottommostLevelCompaction lastLevel)
      throws RocksDBException {
    CompactRangeOptions beside = begin().setBottommostLevelCompaction(lastLevel);
    try {
      db.compactRange(family, first, last, beside);
    } catch (RocksDBException e) {
      Status status = e.getStatus();
      boolean ended = status != null && status.getCode() == Status.Code.Incomplete;
      if (ended && isStopped()) {
        throw closing();
      }
      throw e;
    } finally {
      end(beside);
    }
  }

  /** Throws CLOSED after {@link #stop}. */
  synchronized void requireRunning() {
    if (stopped) {
      throw closing();
    }
  }

  private synchronized CompactRangeOptions begin() {
    requireRunning();
    // RocksDB can cancel a compaction later only if its options set the cancelled flag to false at
    // the start.
    CompactRangeOptions beside =
        new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setAllowWriteStall(false)
            .setCanceled(false);
    inFlight.add(beside);
    return beside;
  }

  private synchronized void end(CompactRangeOptions merge) {
    inFlight.remove(merge);
    merge.close();
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  private static MvccException closing() {
    return new MvccException(Kind.CLOSED, "the backend is closing");
  }

  /** Cancels running compactions and rejects later ones. Does not wait. Idempotent. */
  synchronized void stop() {
    stopped = true;
    // The order of cancellation has no visible effect.
    inFlight.forEach(merge -> merge.setCanceled(true));
  }
}
