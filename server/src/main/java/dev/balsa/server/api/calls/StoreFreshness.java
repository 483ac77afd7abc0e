package dev.balsa.server.api.calls;

import dev.balsa.server.platform.env.Clock;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks when this member's store was last known to be current: it contains every write that was
 * acknowledged before that time. A linearizable read proves it for the time at which it began.
 * Thread-safe.
 */
public final class StoreFreshness {

  private static final long NEVER = Long.MIN_VALUE;

  private final Clock clock;
  private final AtomicLong currentAt = new AtomicLong(NEVER);

  public StoreFreshness(Clock clock) {
    this.clock = clock;
  }

  /** Whether the store lacks no write that was acknowledged longer ago than this. */
  public boolean isWithin(long boundNanos) {
    long last = currentAt.get();
    return last != NEVER && clock.nanoTime() - last <= boundNanos;
  }

  /** Notes that a linearizable read which began at this time has its view. */
  public void confirmed(long startNanos) {
    var unused =
        currentAt.accumulateAndGet(
            startNanos, (last, now) -> last == NEVER || now - last > 0 ? now : last);
  }
}
