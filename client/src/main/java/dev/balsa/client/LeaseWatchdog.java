package dev.balsa.client;

import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.threads.ClientTimer;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports the expiry of a client's leases from a timer of its own, because the threads that renew
 * them can stall. They share locks with the application's threads, and the JDK may hand such a lock
 * to a virtual thread that has no carrier (JDK-8369019).
 *
 * <p>Callers hold the monitor of {@code LeaseRenewer}, which its own thread never takes.
 */
final class LeaseWatchdog implements AutoCloseable {

  /** A lease. These methods must not wait for a thread that may have stalled. */
  interface Watched {
    long nanosUntilExpiry();

    void expire();
  }

  /** A new lease, or one after a sleep of the machine, lasts at least this long. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Engine engine;
  private final Set<Watched> leases;

  /** Null until there is a lease, because many clients never need the thread. */
  private volatile ClientTimer timer;

  /** Whether a check is scheduled or under way. */
  private final AtomicBoolean checking = new AtomicBoolean();

  LeaseWatchdog(Engine engine) {
    this.engine = engine;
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
    for (Watched each : leases) {
      long leftNanos = each.nanosUntilExpiry();
      if (leftNanos <= 0) {
        each.expire();
      } else {
        pauseNanos = Math.min(pauseNanos, leftNanos);
      }
    }
    checking.set(false);
    checkAfter(pauseNanos);
  }

  @Override
  public void close() {
    if (timer != null) {
      timer.close();
    }
  }
}
