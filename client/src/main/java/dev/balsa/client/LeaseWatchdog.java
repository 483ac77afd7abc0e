package dev.balsa.client;

import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Carriers;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Monitors a client's leases on a timer of its own. The threads that renew them share locks with
 * the application's virtual threads, and so can stall while those occupy all {@link Carriers}. It
 * adds a carrier once a lease is half over, and reports the expiry if that does not help.
 *
 * <p>Callers hold the monitor of {@code LeaseRenewer}, which its own thread never takes.
 */
final class LeaseWatchdog implements AutoCloseable {

  /** A lease. These methods must not wait for a thread that may have stalled. */
  interface Watched {
    long ttlNanos();

    long nanosUntilExpiry();

    void expire();
  }

  /** A new lease, or one after a sleep of the machine, lasts at least this long. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** While a renewal is overdue. It gives an added carrier time to end the stall. */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Engine engine;
  private final Carriers carriers;
  private final Set<Watched> leases;

  /** Null until there is a lease, because many clients never need the thread. */
  private volatile ClientTimer timer;

  /** Whether a check is scheduled or under way. */
  private final AtomicBoolean checking = new AtomicBoolean();

  /** Since the last warning. Used only by the checks. */
  private int addedCarriers;

  LeaseWatchdog(Engine engine) {
    this.engine = engine;
    carriers = engine.environment().carriers();
    leases = engine.environment().newConcurrentSet();
  }

  void add(Watched lease) {
    timer = timer == null ? new ClientTimer(engine.environment()) : timer;
    leases.add(lease);
    checkAfter(MAX_PAUSE_NANOS);
  }

  void remove(Watched lease) {
    leases.remove(lease);
  }

  private void checkAfter(long nanos) {
    if (!leases.isEmpty() && checking.compareAndSet(false, true)) {
      ClientTimer.Alarm alarm = null;
      try {
        alarm = timer.after(nanos, this::check);
      } finally {
        if (alarm == null) {
          checking.set(false);
        }
      }
    }
  }

  /** If this throws, the timer runs it again. */
  private void check() {
    long pauseNanos = MAX_PAUSE_NANOS;
    boolean overdue = false;
    for (Watched each : leases) {
      long leftNanos = each.nanosUntilExpiry();
      if (leftNanos <= 0) {
        each.expire();
      } else {
        long untilHalfNanos = leftNanos - each.ttlNanos() / 2;
        overdue |= untilHalfNanos <= 0;
        pauseNanos =
            Math.min(pauseNanos, Math.min(leftNanos, Math.max(untilHalfNanos, MIN_PAUSE_NANOS)));
      }
    }
    if (overdue && carriers.addOneIfNeeded()) {
      addedCarriers++;
    } else if (!overdue && addedCarriers > 0) {
      warnLater(addedCarriers);
      addedCarriers = 0;
    }
    checking.set(false);
    checkAfter(pauseNanos);
  }

  /** Not on this thread, because virtual threads share the logger's locks, too. */
  private void warnLater(int added) {
    String message =
        "leases were at risk because virtual threads occupied all carrier threads, so the client"
            + " started %d more. Do long computations and native calls on platform threads";
    Runnable warn =
        () ->
            System.getLogger(LeaseWatchdog.class.getName())
                .log(System.Logger.Level.WARNING, message.formatted(added));
    engine.environment().newThread("balsa-client-warning", warn).start();
  }

  @Override
  public void close() {
    if (timer != null) {
      timer.close();
    }
  }
}
