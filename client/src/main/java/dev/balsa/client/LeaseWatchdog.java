package dev.balsa.client;

import dev.balsa.client.engine.Engine;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Carriers;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Looks after a client's leases from a thread that waits for no other part of the client. The
 * threads that renew them share locks with the application's virtual threads, and so can stall
 * while those occupy all {@link Carriers}. It gets them going again before a lease is over, and
 * reports the loss in time if that fails.
 *
 * <p>Guarded by the monitor of {@link LeaseRenewer}, which its own thread never takes.
 */
final class LeaseWatchdog implements AutoCloseable {

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Engine engine;
  private final Carriers carriers;
  private final Set<Lease> leases;

  /** Null until there is a lease, because many clients never need the thread. */
  private volatile ClientTimer timer;

  /** Whether a check is scheduled or under way. */
  private final AtomicBoolean checking = new AtomicBoolean();

  /** For its own thread: how many it has yet to warn of. */
  private int addedCarriers;

  LeaseWatchdog(Engine engine) {
    this.engine = engine;
    carriers = engine.environment().carriers();
    leases = engine.environment().newConcurrentSet();
  }

  void add(Lease lease) {
    timer = timer == null ? new ClientTimer(engine.environment()) : timer;
    leases.add(lease);
    checkAfter(CHECK_NANOS);
  }

  void remove(Lease lease) {
    leases.remove(lease);
  }

  private void checkAfter(long nanos) {
    if (!leases.isEmpty() && checking.compareAndSet(false, true)) {
      try {
        ClientTimer.Alarm ignored = timer.after(nanos, this::check);
      } catch (Throwable thrown) {
        checking.set(false);
        throw thrown;
      }
    }
  }

  /** If this throws, the timer runs it again. */
  private void check() {
    long nextNanos = CHECK_NANOS;
    boolean overdue = false;
    for (Lease each : leases) {
      long leftNanos = each.nanosUntilExpiry();
      if (leftNanos <= 0) {
        each.expire();
        leases.remove(each);
      } else {
        nextNanos = Math.min(nextNanos, leftNanos);
        overdue |= leftNanos < each.ttl().toNanos() / 2;
      }
    }
    if (overdue && carriers.addOneIfNeeded()) {
      addedCarriers++;
      nextNanos = 0;
    } else if (!overdue && addedCarriers > 0) {
      engine.timer().execute(warningAbout(addedCarriers)); // a logger has locks, too
      addedCarriers = 0;
    }
    checking.set(false);
    checkAfter(nextNanos);
  }

  private static Runnable warningAbout(int added) {
    String message =
        "leases were at risk because virtual threads occupied all carrier threads, so the client"
            + " started %d more for a while. Do long computations and native calls on platform threads";
    return () ->
        System.getLogger(LeaseWatchdog.class.getName())
            .log(System.Logger.Level.WARNING, message.formatted(added));
  }

  @Override
  public void close() {
    if (timer != null) {
      timer.close();
    }
  }
}
