package dev.balsa.mvcc.backend;

import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * Estimates how many written bytes are still in memory and not in a file. RocksDB reports the
 * number of these records, but only the bytes allocated for them: a megabyte for the first one.
 * Thread-safe.
 */
final class UnflushedBytes {

  /** Sizes are stored in steps of this many bytes and interpolated in between. */
  private static final long STEP_BYTES = 64 << 10;

  private record Mark(long records, long bytes) {}

  /**
   * Records written more than this many bytes ago are certainly in files, so their sizes are
   * dropped.
   */
  private final long maxWaitingBytes;

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long records;
  private long bytes;

  /**
   * @param maxWaitingBytes an upper bound for the bytes in memory
   */
  UnflushedBytes(long maxWaitingBytes) {
    this.maxWaitingBytes = maxWaitingBytes;
    marks.add(new Mark(0, 0));
  }

  synchronized void wrote(int moreRecords, long moreBytes) {
    records += moreRecords;
    bytes += moreBytes;
    if (bytes - marks.getLast().bytes >= STEP_BYTES && records > marks.getLast().records) {
      marks.add(new Mark(records, bytes));
      while (marks.size() > 1 && bytes - second().bytes >= maxWaitingBytes) {
        marks.removeFirst();
      }
    }
  }

  /** The total size of the last {@code count} records; drops the sizes of older ones. */
  synchronized long ofLast(long count) {
    long before = records - count;
    if (before <= 0) {
      return bytes;
    }
    while (marks.size() > 1 && second().records <= before) {
      marks.removeFirst();
    }
    Mark from = marks.getFirst();
    Mark to = marks.size() > 1 ? second() : new Mark(records, bytes);
    long span = Math.max(1, to.records - from.records);
    double part = Math.min(1, (before - from.records) / (double) span);
    return bytes - from.bytes - (long) (part * (to.bytes - from.bytes));
  }

  /** For tests: the number of stored sizes. */
  synchronized int marks() {
    return marks.size();
  }

  private Mark second() {
    Iterator<Mark> each = marks.iterator();
    Mark unused = each.next();
    return each.next();
  }
}
