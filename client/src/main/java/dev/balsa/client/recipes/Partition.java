package dev.balsa.client.recipes;

import dev.balsa.client.Compare;

/** One ownership of a partition of a {@link PartitionGroup}, from start to stop. Thread-safe. */
public interface Partition {

  /** Returns the number of the partition, counted from 0. */
  int number();

  /** Returns a condition for transactions that is true while this instance owns the partition. */
  Compare held();

  /** Returns the fencing token: a number that is greater for every later owner of the partition. */
  long fence();

  /**
   * Returns whether this instance owns the partition, as far as the client knows. The answer comes
   * from the clock, so it is false after a long pause even before the work is told to stop. Once it
   * has been false, it stays false, and the partition is stopped.
   */
  boolean isHeld();
}
