package dev.balsa.client;

import dev.balsa.client.env.ClientEnvironment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Keeps the requests in flight, and enforces their deadlines. Thread-safe.
 *
 * <p>All requests share one timer, which is set to the earliest deadline of the requests in flight
 * at that moment. Most requests are answered long before, so a client with thousands of requests
 * per second sets it only once per request timeout. gRPC's own deadlines schedule and cancel a
 * timer for each call, on whichever event loop is next, and wake up that event loop for it.
 */
final class DeadlineMonitor implements WaitingWork {

  private final ClientTimer timer;
  private final ClientEnvironment environment;
  private final Set<Pending> pending;

  /** Read without a lock; written under this object's monitor. */
  private volatile Look next;

  DeadlineMonitor(ClientTimer timer, ClientEnvironment environment) {
    this.environment = environment;
    pending = environment.newConcurrentSet();
    this.timer = timer;
  }

  /** A call with a deadline. */
  interface Pending extends WaitingWork {

    /** The deadline, on the clock of {@link ClientEnvironment#nanoTime}. */
    long endNanos();

    /**
     * Called at most once for each {@link #add}, when the deadline has passed or the client is
     * closed.
     */
    void expire();

    /** The order in which copies are sent. */
    default long order() {
      return 0;
    }
  }

  /** A scheduled scan of the calls in flight. */
  private final class Look implements Runnable {
    private final long atNanos;
    private final ClientTimer.Alarm alarm;

    private Look(long atNanos) {
      this.atNanos = atNanos;
      alarm = timer.after(Math.max(0, atNanos - environment.nanoTime()), this);
    }

    @Override
    public void run() {
      scan();
    }
  }

  void add(Pending started) {
    pending.add(started);
    scheduleScan(started.endNanos());
  }

  void remove(Pending finished) {
    pending.remove(finished);
  }

  @Override
  public void reportWaits() {
    pending.forEach(Pending::reportWaits);
  }

  @Override
  public void failOver() {
    if (!pending.isEmpty()) {
      pending.stream().sorted(Comparator.comparingLong(Pending::order)).forEach(Pending::failOver);
    }
  }

  /** Ends all calls; for those that closing their channel does not end. */
  void expireAll() {
    expire(List.copyOf(pending));
  }

  private void expire(List<Pending> late) {
    for (Pending each : late) {
      if (pending.remove(each)) {
        each.expire();
      }
    }
  }

  /** Schedules a scan at this time, unless an earlier one is scheduled. */
  private void scheduleScan(long atNanos) {
    if (isBefore(atNanos, next)) {
      synchronized (this) {
        if (isBefore(atNanos, next)) {
          Look later = next;
          next = new Look(atNanos);
          if (later != null) {
            later.alarm.cancel();
          }
        }
      }
    }
  }

  private static boolean isBefore(long atNanos, Look scheduled) {
    return scheduled == null || atNanos - scheduled.atNanos < 0;
  }

  private void scan() {
    synchronized (this) {
      if (next != null) {
        next.alarm.cancel();
        next = null;
      }
    }
    long now = environment.nanoTime();
    Pending first = null;
    List<Pending> late = new ArrayList<>();
    for (Pending each : pending) {
      if (each.endNanos() - now <= 0) {
        late.add(each);
      } else if (first == null || each.endNanos() - first.endNanos() < 0) {
        first = each;
      }
    }
    if (first != null) {
      scheduleScan(first.endNanos());
    }
    expire(late);
  }
}
