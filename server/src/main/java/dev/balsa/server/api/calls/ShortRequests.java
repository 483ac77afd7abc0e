package dev.balsa.server.api.calls;

import java.util.function.LongSupplier;

/**
 * Tells whether clients have recently sent other requests than {@linkplain LongReads long reads}.
 * Thread-safe.
 */
final class ShortRequests {

  /** How long a request counts as recent. */
  static final long RECENT_NANOS = 1_000_000_000L;

  private final LongSupplier nanoTime;

  /** A flag instead of a time or a count, so that a request usually only reads it. */
  private volatile boolean noted = true;

  /** When {@link #noted} was last found set. Guarded by this. */
  private long notedNanos;

  ShortRequests(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Notes a request. */
  void note() {
    if (!noted) {
      noted = true;
    }
  }

  /** Whether there was a request recently. A request is dated when this method first sees it. */
  synchronized boolean isAnyRecent() {
    long now = nanoTime.getAsLong();
    if (noted) {
      noted = false;
      notedNanos = now;
    }
    return now - notedNanos < RECENT_NANOS;
  }
}
