package dev.balsa.server.etcdcompat.takeover;

import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import java.util.function.LongConsumer;

/** Logs the progress of a takeover every few seconds. */
final class TakeoverProgress {

  private static final long INTERVAL_NANOS = 3_000_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final Log LOG = Log.of(TakeoverProgress.class);

  private final Clock clock;
  private final long beganNanos;
  private long loggedNanos;

  TakeoverProgress(Clock clock) {
    this.clock = clock;
    this.beganNanos = clock.nanoTime();
    this.loggedNanos = beganNanos;
  }

  /**
   * Returns the callback to which a step reports how much it has done.
   *
   * @param total the amount of work in the step
   */
  LongConsumer of(String step, String unit, long total) {
    return done -> {
      long now = clock.nanoTime();
      if (now - loggedNanos >= INTERVAL_NANOS) {
        loggedNanos = now;
        LOG.info(step, unit, done, "of", total, "took", took());
      }
    };
  }

  /** The time since the takeover began. */
  String took() {
    return (clock.nanoTime() - beganNanos) / NANOS_PER_MILLI + "ms";
  }
}
