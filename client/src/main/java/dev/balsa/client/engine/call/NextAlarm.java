package dev.balsa.client.engine.call;

import dev.balsa.client.engine.connection.FailoverClock;
import java.util.concurrent.TimeUnit;

/**
 * The next time at which a wait ends. Only times before the tick after next need the timer: each
 * tick looks at all calls, and most are answered long before their deadline. Part of the {@link
 * DispatchCore}.
 */
final class NextAlarm {

  private static final long HORIZON_NANOS =
      TimeUnit.MILLISECONDS.toNanos(2 * FailoverClock.TICK_MILLIS);

  private boolean set;
  private long atNanos;

  /** Has the calls checked again at this time, or before it. */
  void require(long nanos, Step step) {
    step.needsTick = true;
    long delayNanos = nanos - step.nowNanos;
    if (delayNanos < HORIZON_NANOS && (!set || nanos - atNanos < 0)) {
      step.add(new Effect.SetAlarm(nanos, Math.max(0, delayNanos)));
      set = true;
      atNanos = nanos;
    }
  }

  /** Returns whether the alarm for this time was still the next one. */
  boolean rang(long nanos) {
    boolean current = set && atNanos == nanos;
    set &= !current;
    return current;
  }

  /** Forgets an alarm that is overdue, because setting it may have failed. */
  void tick(Step step) {
    set &= atNanos - step.nowNanos > 0;
  }
}
