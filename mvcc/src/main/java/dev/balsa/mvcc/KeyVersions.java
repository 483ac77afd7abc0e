package dev.balsa.mvcc;

import java.util.Arrays;

/**
 * A {@link KeyHistory} with more than one entry. The apply thread appends in place, because a new
 * object for each put would outlive the young generation and cause full garbage collections.
 *
 * <p>Its entries are those in {@code [from, to)} and are never written again. An append raises
 * {@link #to} last, and a larger array replaces one only after it has all entries, so readers need
 * no lock. A compacted history shares its arrays with the one that it replaces, which gets no more
 * entries.
 */
final class KeyVersions extends KeyHistory {

  private static final long TOMBSTONE = Long.MIN_VALUE;
  private static final int INITIAL_CAPACITY = 3;

  /** Main revisions in ascending order; the sign bit marks a tombstone. */
  private volatile long[] mains;

  /** Sub revisions, parallel to mains; null while all are 0. */
  private volatile int[] subs;

  /**
   * Start positions of the generations after the first, ascending; null while there is only one
   * generation.
   */
  private volatile int[] starts;

  private volatile int startCount;
  private final int from;
  private volatile int to;

  /**
   * Create revision and version of the entry at {@code from}, whose predecessors may be compacted.
   */
  private final long firstCreate;

  private final long firstVersion;

  private KeyVersions(
      long[] mains,
      int[] subs,
      int[] starts,
      int startCount,
      int from,
      int to,
      long firstCreate,
      long firstVersion) {
    this.mains = mains;
    this.subs = subs;
    this.starts = starts;
    this.startCount = startCount;
    this.from = from;
    this.to = to;
    this.firstCreate = firstCreate;
    this.firstVersion = firstVersion;
  }

  /** Extends a one-entry history by one entry. */
  static KeyVersions pair(KeyHistory first, long main, int sub, boolean tombstone) {
    long[] mains = new long[INITIAL_CAPACITY];
    mains[0] = first.isTombstone(0) ? first.main(0) | TOMBSTONE : first.main(0);
    int[] subs = null;
    if (first.sub(0) != 0) {
      subs = new int[INITIAL_CAPACITY];
      subs[0] = first.sub(0);
    }
    return new KeyVersions(mains, subs, null, 0, 0, 1, first.createRevision(0), first.version(0))
        .append(main, sub, tombstone);
  }

  /** See {@link KeyHistory#restored}. */
  static KeyVersions restored(
      long[] mains, boolean[] tombstones, int[] subs, long firstCreate, long firstVersion) {
    int[] starts = new int[mains.length];
    int startCount = 0;
    for (int i = 0; i < mains.length; i++) {
      if (i > 0 && tombstones[i - 1]) {
        starts[startCount++] = i;
      }
      if (tombstones[i]) {
        mains[i] |= TOMBSTONE;
      }
    }
    return new KeyVersions(
        mains,
        subs,
        startCount == 0 ? null : Arrays.copyOf(starts, startCount),
        startCount,
        0,
        mains.length,
        firstCreate,
        firstVersion);
  }

  @Override
  int size() {
    return to - from;
  }

  @Override
  long main(int position) {
    return mains[from + position] & ~TOMBSTONE;
  }

  @Override
  int sub(int position) {
    int[] all = subs;
    return all == null ? 0 : all[from + position];
  }

  @Override
  boolean isTombstone(int position) {
    return mains[from + position] < 0;
  }

  @Override
  long createRevision(int position) {
    int start = generationStart(from + position);
    return start <= from ? firstCreate : mains[start];
  }

  @Override
  long version(int position) {
    int start = generationStart(from + position);
    return start <= from ? firstVersion + position : from + position - start + 1L;
  }

  /** The last generation start at or before an absolute position; -1 for the first generation. */
  private int generationStart(int absolute) {
    int count = startCount; // before the array, which is replaced before the count is raised
    int[] all = starts;
    if (count == 0 || all[0] > absolute) {
      return -1;
    }
    if (all[count - 1] <= absolute) {
      return all[count - 1];
    }
    int found = Arrays.binarySearch(all, 0, count, absolute);
    return all[found >= 0 ? found : -found - 2];
  }

  @Override
  KeyHistory put(long main, int sub) {
    return append(main, sub, false);
  }

  @Override
  KeyHistory tombstone(long main, int sub) {
    return append(main, sub, true);
  }

  /** Synchronized against {@link #setLocation}, which must not record a replaced version. */
  private synchronized KeyVersions append(long main, int sub, boolean tombstone) {
    int at = to;
    if (at == mains.length) {
      grow(at + size() / 2 + 1);
    }
    if (sub != 0 && subs == null) {
      subs = new int[mains.length];
    }
    if (subs != null) {
      subs[at] = sub;
    }
    if (mains[at - 1] < 0) {
      startGeneration(at);
    }
    mains[at] = tombstone ? main | TOMBSTONE : main;
    clearLocation();
    to = at + 1;
    return this;
  }

  private void grow(int capacity) {
    mains = Arrays.copyOf(mains, capacity);
    if (subs != null) {
      subs = Arrays.copyOf(subs, capacity);
    }
  }

  private void startGeneration(int at) {
    int count = startCount;
    if (starts == null) {
      starts = new int[2];
    } else if (count == starts.length) {
      starts = Arrays.copyOf(starts, count * 2);
    }
    starts[count] = at;
    startCount = count + 1;
  }

  /** The same entries in new arrays, moved to the front. */
  private KeyVersions copy(int capacity) {
    int size = size();
    long[] movedMains = new long[capacity];
    System.arraycopy(mains, from, movedMains, 0, size);
    int[] movedSubs = null;
    if (subs != null) {
      movedSubs = new int[capacity];
      System.arraycopy(subs, from, movedSubs, 0, size);
    }
    int firstLater = 0;
    while (firstLater < startCount && starts[firstLater] <= from) {
      firstLater++;
    }
    int later = startCount - firstLater;
    int[] movedStarts = null;
    if (later > 0) {
      movedStarts = new int[later];
      for (int i = 0; i < later; i++) {
        movedStarts[i] = starts[firstLater + i] - from;
      }
    }
    return new KeyVersions(
        movedMains, movedSubs, movedStarts, later, 0, size, firstCreate, firstVersion);
  }

  @Override
  KeyHistory withoutOldest(int count) {
    int rest = size() - count;
    if (count == 0 || rest == 0) {
      return count == 0 ? this : null;
    }
    if (rest == 1) {
      return KeyHistory.of(
          main(count), sub(count), isTombstone(count), createRevision(count), version(count));
    }
    KeyVersions cut =
        new KeyVersions(
            mains,
            subs,
            starts,
            startCount,
            from + count,
            to,
            createRevision(count),
            version(count));
    // Freeing the removed entries costs a copy, so wait until they take half of the array.
    return rest <= mains.length / 2 ? cut.copy(rest + 1) : cut;
  }

  @Override
  int find(long revision) {
    int high = to - 1; // before the array, which is replaced before the end is raised
    long[] all = mains;
    if ((all[high] & ~TOMBSTONE) <= revision) {
      return high - from;
    }
    int low = from;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if ((all[middle] & ~TOMBSTONE) <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1 - from;
  }
}
