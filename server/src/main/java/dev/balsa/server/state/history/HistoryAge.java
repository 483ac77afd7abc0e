package dev.balsa.server.state.history;

import dev.balsa.server.platform.env.Clock;
import java.time.Instant;

/**
 * Finds the revision of some time ago, for automatic compaction. A clock that jumps ahead must not
 * make revisions look old, so the current time is the earlier of the wall clock and the start time
 * plus the elapsed monotonic time.
 */
public final class HistoryAge {

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final RevisionTimes times;
  private final Clock clock;
  private final long startMillis;
  private final long startNanos;

  /** Starts now. */
  public HistoryAge(RevisionTimes times, Clock clock) {
    this.times = times;
    this.clock = clock;
    this.startMillis = clock.wallMillis();
    this.startNanos = clock.nanoTime();
  }

  /**
   * The revision that was current this many nanoseconds ago; 0 if that is not known, or nothing had
   * been written.
   */
  public long revisionAgo(long nanos) {
    long steadyMillis = startMillis + (clock.nanoTime() - startNanos) / NANOS_PER_MILLI;
    long now = Math.min(clock.wallMillis(), steadyMillis);
    long revision = times.revisionNotAfter(Instant.ofEpochMilli(now - nanos / NANOS_PER_MILLI));
    return revision > 1 ? revision : 0;
  }
}
