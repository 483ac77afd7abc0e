package dev.balsa.client.recipes;

/**
 * What a {@link ScheduledJob} does with due times that passed while no instance could run it:
 * during a failover, an outage, a pause, or a long run of the same job. A run that was cut short is
 * repeated at least once with each of these.
 */
public enum MissedRuns {
  /** Runs the job once, for the latest of the missed times. */
  ONCE,
  /** Runs the job for each missed time, oldest first. */
  ALL,
  /** Waits for the next due time, unless the latest one was missed by less than a second. */
  SKIP
}
