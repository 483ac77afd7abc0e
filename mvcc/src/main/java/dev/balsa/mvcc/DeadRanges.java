package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Batch;
import java.util.Arrays;

/**
 * Finds the ranges of revisions in which a compaction leaves nothing, from the key index alone.
 *
 * <pre>
 *   versions   x x x x x x S x x x x x x x x S S x x x x x x x S x S x S S     x dead, S survivor
 *   bounds     |           | |               | | |             | | | | | | |
 *   deleted    [---------)   [-------------)     [-----------)
 * </pre>
 *
 * <p>Each survivor gets a bound on either side, so it has an interval to itself, and only intervals
 * with dead versions are deleted. They are deleted in ascending order and without leaving one out,
 * because a key must lose its oldest versions first. The ranges end where they stop paying.
 *
 * <p>The calls come in this order: {@link #survey} for every key that has changed since {@link
 * #after}, {@link #endSurvey}, {@link #count} for every dead version, {@link #choose}, {@link
 * #delete}.
 */
final class DeadRanges {

  /**
   * @param minRun the number of single deletions that cost as much as one range
   * @param longRun longer runs are split at about this length, because a store on the heap deletes
   *     their versions one by one
   * @param maxBounds limits the memory, and the time for sorting
   */
  record Limits(int minRun, int longRun, int maxBounds) {
    static final Limits DEFAULT = new Limits(16, 4_096, 1 << 17);
  }

  /** Counting this many versions, or deleting them in a range, is one unit of work. */
  static final int VERSIONS_PER_WORK = 32;

  private static final int WORK_PER_RANGE = 4;

  /** Survivors gather at the end, so the first runs are much longer than the average. */
  private static final int SKEW = 4;

  /** The ranges begin above this revision. */
  final long after;

  private final long compactRevision;
  private final long oldVersions;
  private final Limits limits;

  /** Positions as {@link #position} encodes them. */
  private long[] bounds = new long[16];

  private int size;

  /** No range goes beyond this position. */
  private long end;

  private long survivors;
  private long dead;

  /** The dead versions from each bound to the next. */
  private int[] counts;

  private int next;

  /**
   * @param after above this revision, the index must know every record of the history
   * @param oldVersions an upper bound of the number of dead versions
   */
  DeadRanges(long after, long compactRevision, long oldVersions, Limits limits) {
    this.after = after;
    this.compactRevision = compactRevision;
    this.oldVersions = oldVersions;
    this.limits = limits;
    // The compaction revision itself is left out: a watcher may still read its events.
    this.end = position(compactRevision, 0);
  }

  /** Even, and ordered like the revisions; revisions that are too far away lie beyond the end. */
  private long position(long main, long sub) {
    return (Math.min(main - after, Integer.MAX_VALUE - 1) << Integer.SIZE) + 2 * sub;
  }

  private long position(KeyHistory history, int entry) {
    return position(history.main(entry), history.sub(entry));
  }

  private long mainAt(long position) {
    return after + (position >>> Integer.SIZE);
  }

  private byte[] keyAt(long position) {
    return RevisionKey.of(mainAt(position), Integer.toUnsignedLong((int) position) / 2, false);
  }

  /** Notes the version that a key keeps. Returns false once too many are kept for ranges to pay. */
  boolean survey(KeyHistory history) {
    int kept = history.removableAt(compactRevision);
    dead += Math.max(0, kept - firstEntry(history));
    if (kept < history.size()
        && history.main(kept) > after
        && history.main(kept) < compactRevision) {
      survivors++;
      addBound(position(history, kept));
      addBound(position(history, kept) + 2);
    }
    return mayPay(oldVersions);
  }

  private boolean mayPay(long versions) {
    return versions >= limits.minRun && survivors * limits.minRun <= SKEW * versions;
  }

  /** The first entry of a history that a range could contain. */
  int firstEntry(KeyHistory history) {
    return history.find(after) + 1;
  }

  private void addBound(long position) {
    if (size == limits.maxBounds) { // gives up the upper half
      Arrays.sort(bounds, 0, size);
      size /= 2;
      end = Math.min(end, bounds[size]);
    }
    if (position < end) {
      bounds = size < bounds.length ? bounds : Arrays.copyOf(bounds, 2 * size);
      bounds[size++] = position;
    }
  }

  /** Returns whether the survey was complete, and the dead versions are worth counting. */
  boolean endSurvey() {
    if (!mayPay(dead) || !mayPay(oldVersions)) {
      return false;
    }
    long stride = Math.max(1, (mainAt(end) - after) / (1 + dead / limits.longRun));
    for (long main = after + 1; position(main, 0) < end; main += stride) {
      addBound(position(main, 0));
    }
    bounds = Arrays.copyOf(bounds, size + 1);
    bounds[size] = end;
    Arrays.sort(bounds);
    counts = new int[size];
    return true;
  }

  /** Counts the dead entries of a history from one position to before another. */
  void count(KeyHistory history, int from, int to) {
    for (int entry = from; entry < to && position(history, entry) < end; entry++) {
      // No bound is odd, so the search ends behind all that are equal.
      counts[-Arrays.binarySearch(bounds, position(history, entry) + 1) - 2]++;
    }
  }

  /** Ends the ranges where they have saved the most. Returns whether there are any. */
  boolean choose() {
    long saved = 0;
    long most = 0;
    size = 0;
    for (int i = 0; i < counts.length; i++) {
      saved += counts[i] == 0 ? 0 : counts[i] - limits.minRun;
      if (saved > most) {
        most = saved;
        size = i + 1;
      }
    }
    end = bounds[size];
    return size > 0;
  }

  /** Adds the next ranges to a batch, and returns the work for them. */
  int delete(Batch batch, int maxWork) {
    int work = 0;
    for (; next < size && work < maxWork; next++) {
      if (counts[next] > 0) {
        batch.deleteVersions(keyAt(bounds[next]), keyAt(bounds[next + 1]), counts[next]);
        work += WORK_PER_RANGE + counts[next] / VERSIONS_PER_WORK;
      }
    }
    return Math.min(work, maxWork);
  }

  boolean isDeleted() {
    return next == size;
  }

  /** How many of the oldest entries of a history lie before the end of the ranges. */
  int entriesBeforeEnd(KeyHistory history) {
    int count = history.find(mainAt(end) - 1) + 1;
    while (count < history.size() && position(history, count) < end) {
      count++;
    }
    return count;
  }
}
