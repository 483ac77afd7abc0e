package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import java.time.Instant;

/** One run of a {@link ScheduledJob}. Thread-safe. */
public interface JobRun {

  /**
   * Returns the time for which the job runs, which may be long ago. A repeat has the same time, so
   * it can serve as an idempotency key.
   */
  Instant due();

  /** Returns whether an earlier run for this time may have done some or all of the work. */
  boolean isRepeat();

  /**
   * Returns a condition for transactions that is true while this instance leads the job and has
   * begun no later run.
   */
  Compare held();

  /** Returns the fencing token: a number that is greater for every later leader of the job. */
  long fence();

  /**
   * Returns whether the run may continue, as far as the client knows. Once this has returned false,
   * it stays false, and the run is repeated even if the task returns normally.
   */
  boolean isHeld();
}
