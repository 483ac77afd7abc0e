package dev.balsa.api;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How stale the data may be from which a member answers a {@link RangeRequest}. etcd has no such
 * field: its members ignore it, and answer with a linearizable read.
 */
public final class StalenessBound {

  private StalenessBound() {}

  /** Sets the bound; replaces an earlier one. */
  public static void set(RangeRequest.Builder request, Duration bound) {
    WireExtension.MAX_STALENESS_NANOS.set(
        request, Math.max(0, TimeUnit.NANOSECONDS.convert(bound)));
  }

  /** Returns the bound in nanoseconds; 0 if there is none. */
  public static long nanosOf(RangeRequest request) {
    return WireExtension.MAX_STALENESS_NANOS.varintIn(request).orElse(0L);
  }
}
