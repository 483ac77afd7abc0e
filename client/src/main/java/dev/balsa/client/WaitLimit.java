package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long an acquisition waits for other owners. It never cuts a request short, so a free lock is
 * granted however small the limit is.
 */
record WaitLimit(long startNanos, long nanos) {

  static final WaitLimit FOREVER = new WaitLimit(0, Long.MAX_VALUE);

  /** Below this, a waiter may have to leave as soon as it has joined the queue. */
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  static WaitLimit of(Duration timeout, ClientContext engine) {
    long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    return new WaitLimit(engine.nanoTime(), nanos);
  }

  boolean isForever() {
    return nanos == Long.MAX_VALUE;
  }

  boolean isShort() {
    return nanos < SHORT_NANOS;
  }

  /** Returns the time that is left, which is negative if the limit has passed. */
  long leftNanos(long nowNanos) {
    return isForever() ? nanos : nanos - (nowNanos - startNanos);
  }
}
