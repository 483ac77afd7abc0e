package dev.balsa.server.state.history;

import java.util.Arrays;

/**
 * A list of marks: revisions from which on a number applies, which is a second or a user.
 * Immutable; the arrays are shared, and newer values append to them.
 */
final class TimeMarks {

  static final TimeMarks NONE = new TimeMarks(new long[0], new long[0], 0, 0, true);

  private final long[] revisions;
  private final long[] numbers;
  private final int from;
  private final int to;

  /** Whether the numbers never decrease, because no clock was set back. */
  private final boolean ordered;

  private TimeMarks(long[] revisions, long[] numbers, int from, int to, boolean ordered) {
    this.revisions = revisions;
    this.numbers = numbers;
    this.from = from;
    this.to = to;
    this.ordered = ordered;
  }

  int size() {
    return to - from;
  }

  long revision(int position) {
    return revisions[from + position];
  }

  long number(int position) {
    return numbers[from + position];
  }

  boolean isOrdered() {
    return ordered;
  }

  /**
   * Returns a list with another mark. May be called only once on each value, because the new mark
   * goes into the shared array.
   */
  TimeMarks with(long revision, long number) {
    long[] allRevisions = revisions;
    long[] allNumbers = numbers;
    int start = from;
    int end = to;
    if (end == revisions.length) {
      int room = Math.max(64, size() + size() / 2);
      allRevisions = Arrays.copyOf(Arrays.copyOfRange(revisions, from, to), room);
      allNumbers = Arrays.copyOf(Arrays.copyOfRange(numbers, from, to), room);
      start = 0;
      end = size();
    }
    allRevisions[end] = revision;
    allNumbers[end] = number;
    boolean goesOn = end == start || allNumbers[end - 1] <= number;
    return new TimeMarks(allRevisions, allNumbers, start, end + 1, ordered && goesOn);
  }

  /** Returns a list without the first marks. */
  TimeMarks after(int count) {
    return new TimeMarks(revisions, numbers, from + count, to, ordered);
  }

  /**
   * Thins out the first marks: drops those that closely follow another one, until at most half of
   * them are left.
   */
  TimeMarks thinned(int count) {
    long width = 1;
    TimeMarks kept;
    do {
      width *= 2;
      kept = NONE;
      for (int i = 0; i < count; i++) {
        if (i == 0 || Math.abs(number(i) - kept.number(kept.size() - 1)) >= width) {
          kept = kept.with(revision(i), number(i));
        }
      }
    } while (kept.size() > count / 2);
    for (int i = count; i < size(); i++) {
      kept = kept.with(revision(i), number(i));
    }
    return kept;
  }

  /** The position of the first mark with this second or a later one; the size if there is none. */
  int atOrAfter(long number) {
    int found = Arrays.binarySearch(numbers, from, to, number);
    if (found < 0) {
      return -found - 1 - from;
    }
    while (found > from && numbers[found - 1] == number) {
      found--;
    }
    return found - from;
  }

  /** The position of the last mark up to this revision; -1 if there is none. */
  int upTo(long revision) {
    int found = Arrays.binarySearch(revisions, from, to, revision);
    return found < 0 ? -found - 2 - from : found - from;
  }

  /**
   * The plausible marks if a clock was wrong for a while: the longest subsequence in which the time
   * never decreases, without times in the future. If a clock was wrong by some amount for some
   * time, answers are wrong by at most the shorter of the two.
   */
  TimeMarks plausible(long now) {
    int[] ends = new int[size()]; // for each length, the subsequence whose last number is lowest
    int[] before = new int[size()];
    int longest = 0;
    for (int i = 0; i < size(); i++) {
      if (number(i) > now) {
        continue;
      }
      int length = lengthBefore(ends, longest, number(i));
      before[i] = length == 0 ? -1 : ends[length - 1];
      ends[length] = i;
      longest = Math.max(longest, length + 1);
    }
    long[] trueRevisions = new long[longest];
    long[] trueNumbers = new long[longest];
    int at = longest == 0 ? -1 : ends[longest - 1];
    for (int i = longest - 1; i >= 0; i--) {
      trueRevisions[i] = revision(at);
      trueNumbers[i] = number(at);
      at = before[at];
    }
    return new TimeMarks(trueRevisions, trueNumbers, 0, longest, true);
  }

  /** The length of the longest subsequence that a mark with this number can continue. */
  private int lengthBefore(int[] ends, int longest, long number) {
    int low = 0;
    int high = longest;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (number(ends[middle]) <= number) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
