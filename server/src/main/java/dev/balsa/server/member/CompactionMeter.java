package dev.balsa.server.member;

import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.metrics.MvccMetrics;
import java.time.Duration;

/** Metrics of compactions. Apply agent. */
final class CompactionMeter {

  private static final long NANOS_PER_MILLI = 1_000_000L;
  private static final double MILLIS_PER_SECOND = 1e3;
  private static final long NONE = Long.MIN_VALUE;

  private final MvccMetrics metrics;
  private final Clock clock;

  /** When the first step of the current compaction began; {@link #NONE} if there is none. */
  private long compactionNanos = NONE;

  private long stepNanos;
  private long countedVersions;
  private Duration lastDuration = Duration.ZERO;

  CompactionMeter(MvccMetrics metrics, Clock clock) {
    this.metrics = metrics;
    this.clock = clock;
  }

  /** Starts timing a step; returns the time. */
  long stepBegins() {
    stepNanos = clock.nanoTime();
    if (compactionNanos == NONE) {
      compactionNanos = stepNanos;
    }
    return stepNanos;
  }

  /**
   * Records a step; returns the time.
   *
   * @param versions versions removed since the store was opened
   * @param finished whether nothing is left to remove
   */
  long stepEnds(long versions, boolean finished) {
    long now = clock.nanoTime();
    // Whole milliseconds, as etcd observes them. A step works on the index and the store
    // together.
    double pauseMillis = wholeMillis(now - stepNanos);
    metrics.compactionPauseMillis.observe(pauseMillis);
    metrics.indexCompactionPauseMillis.observe(pauseMillis);
    if (versions > countedVersions) {
      metrics.compactionKeys.inc((double) (versions - countedVersions));
    }
    countedVersions = versions; // falls when the store is replaced by a snapshot
    if (finished) {
      lastDuration = Duration.ofNanos(now - compactionNanos);
      metrics.compactionTotalMillis.observe(wholeMillis(now - compactionNanos));
      metrics.compactionLast.set(Math.floor(clock.wallMillis() / MILLIS_PER_SECOND));
      compactionNanos = NONE;
    }
    return now;
  }

  /** How long the last finished compaction took, from its first step in this process. */
  Duration lastDuration() {
    return lastDuration;
  }

  private static double wholeMillis(long nanos) {
    long millis = nanos / NANOS_PER_MILLI;
    return (double) millis;
  }
}
