package dev.balsa.mvcc;

import java.util.Arrays;

/**
 * An open-addressing hash table from lease id to a row of numbers. It stores a million leases in a
 * few hundred arrays, so that the garbage collector does not trace or copy an object for each
 * lease. Not thread-safe.
 *
 * <p>{@link #find} and {@link #add} select a row; the methods that take a column use the selected
 * row, until a lease is added or removed.
 *
 * <pre>
 *   parts[hash of the id's high bits]  ->  | id | numbers | 0 | ... | id | numbers |
 *                                            a row           free     ids with equal hashes are neighbours
 * </pre>
 *
 * <p>Each part grows and shrinks on its own, so that no call rehashes a large table. Servers count
 * their ids upwards, so the newest leases share a part, which stays in the processor's cache.
 */
public final class LeaseRows {

  private static final int PARTS = 256;
  private static final int MIN_ROWS = 4;
  private static final int PART_SHIFT = 56;

  /**
   * Ids that differ only in this many low bits are in the same part. With more, a part would double
   * by megabytes at a time.
   */
  private static final int NEARBY_BITS = 10;

  private static final int HOME_SHIFT = 24;
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
  private static final long[] NOTHING = {};

  /** Longs per row, a power of two, and its exponent. */
  private final int width;

  private final int widthShift;
  private final long[][] parts = new long[PARTS][];
  private final int[] counts = new int[PARTS];
  private int size;
  private long heapBytes;

  /** The part and the row selected by {@link #find} or {@link #add}. */
  private long[] part = NOTHING;

  private int at;

  /**
   * Creates an empty table.
   *
   * @param numbers the number of columns besides the id; one or three waste no memory
   */
  public LeaseRows(int numbers) {
    this.widthShift = Integer.SIZE - Integer.numberOfLeadingZeros(numbers);
    this.width = 1 << widthShift;
    clear();
  }

  /** The number of leases. */
  public int size() {
    return size;
  }

  /** Removes all leases. */
  public void clear() {
    Arrays.fill(parts, NOTHING);
    Arrays.fill(counts, 0);
    size = 0;
    heapBytes = 0;
  }

  /** The bytes of the Java heap that the rows take, used or free. */
  public long heapBytes() {
    return heapBytes;
  }

  /** Selects the row of a lease; false if there is none. */
  public boolean find(long id) {
    long hash = hash(id);
    part = parts[partOf(id)];
    if (part.length == 0 || id == 0) {
      return false;
    }
    at = place(part, id, hash);
    return part[at] == id;
  }

  /**
   * Selects the row of a lease and creates it, filled with zeros, if there is none.
   *
   * @param id not 0, which means "no lease"
   */
  public void add(long id) {
    if (id == 0) {
      throw new IllegalArgumentException("lease ID must not be 0");
    }
    if (find(id)) {
      return;
    }
    long hash = hash(id);
    int number = partOf(id);
    if ((counts[number] + 1) * 4L > rows(part) * 3L) {
      part = resized(part, Math.max(MIN_ROWS, 2 * rows(part)));
      parts[number] = part;
    }
    at = place(part, id, hash);
    part[at] = id;
    counts[number]++;
    size++;
  }

  /** A number in the selected row. */
  public long get(int column) {
    return part[at + 1 + column];
  }

  /** Sets a number in the selected row. */
  public void set(int column, long number) {
    part[at + 1 + column] = number;
  }

  /** Sets a number in all rows. */
  public void fill(int column, long number) {
    for (long[] each : parts) {
      for (int row = 0; row < each.length; row += width) {
        if (each[row] != 0) {
          each[row + 1 + column] = number;
        }
      }
    }
  }

  /** Removes a lease; false if it does not exist. */
  public boolean remove(long id) {
    if (!find(id)) {
      return false;
    }
    int number = partOf(id);
    counts[number]--;
    size--;
    int free = at;
    // A row between here and the next free one may have been displaced by the removed row: move it
    // back.
    for (int next = after(free); part[next] != 0; next = after(next)) {
      int home = home(part, hash(part[next]));
      boolean stays = free < next ? free < home && home <= next : free < home || home <= next;
      if (!stays) {
        System.arraycopy(part, next, part, free, width);
        free = next;
      }
    }
    Arrays.fill(part, free, free + width, 0);
    if (counts[number] == 0) { // or leases with scattered IDs would leave every part behind
      heapBytes -= (long) part.length * Long.BYTES;
      part = NOTHING;
      parts[number] = part;
    } else if (rows(part) > MIN_ROWS && counts[number] * 8L < rows(part)) {
      part = resized(part, rows(part) / 2);
      parts[number] = part;
    }
    return true;
  }

  /** The ids of all leases, in the order of their rows. */
  public long[] ids() {
    return numbers(-1);
  }

  /** The numbers of a column, in the same order. */
  public long[] numbers(int column) {
    long[] numbers = new long[size];
    int count = 0;
    for (long[] each : parts) {
      for (int row = 0; row < each.length; row += width) {
        if (each[row] != 0) {
          numbers[count++] = each[row + 1 + column];
        }
      }
    }
    return numbers;
  }

  private int after(int row) {
    return (row + width) & (part.length - 1);
  }

  private static long hash(long id) {
    long mixed = id * MULTIPLIER;
    return (mixed ^ (mixed >>> 32)) * MULTIPLIER;
  }

  private static int partOf(long id) {
    return (int) (hash(id >>> NEARBY_BITS) >>> PART_SHIFT);
  }

  private int rows(long[] some) {
    return some.length >>> widthShift;
  }

  /** The first row to try for a lease; the number of rows is a power of two. */
  private int home(long[] some, long hash) {
    return ((int) (hash >>> HOME_SHIFT) & (rows(some) - 1)) << widthShift;
  }

  /** The row of a lease, or the free row where it would go. */
  private int place(long[] some, long id, long hash) {
    int row = home(some, hash);
    while (some[row] != id && some[row] != 0) {
      row = (row + width) & (some.length - 1);
    }
    return row;
  }

  private long[] resized(long[] old, int rows) {
    long[] fresh = new long[rows * width];
    heapBytes += (long) (fresh.length - old.length) * Long.BYTES;
    for (int row = 0; row < old.length; row += width) {
      if (old[row] != 0) {
        int to = place(fresh, old[row], hash(old[row]));
        System.arraycopy(old, row, fresh, to, width);
      }
    }
    return fresh;
  }

  /** For tests: the number of rows, used or free. */
  long capacity() {
    return Arrays.stream(parts).mapToLong(this::rows).sum();
  }
}
