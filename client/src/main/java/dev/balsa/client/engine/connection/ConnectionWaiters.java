package dev.balsa.client.engine.connection;

import dev.balsa.client.engine.threads.ClientTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** The streams that wait for a connection. Thread-safe. */
final class ConnectionWaiters {

  private static final int MAX_WAITING = 10_000;

  private final ClientTimer timer;
  private final ConcurrentLinkedQueue<Waiter> waiters = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();

  ConnectionWaiters(ClientTimer timer) {
    this.timer = timer;
  }

  private final class Waiter {
    private final Runnable go;
    private ClientTimer.Alarm alarm;
    private boolean gone;

    private Waiter(Runnable go) {
      this.go = go;
    }

    private synchronized boolean leave() {
      if (gone) {
        return false;
      }
      gone = true;
      if (alarm != null) {
        alarm.cancel();
      }
      waiting.decrementAndGet();
      return true;
    }
  }

  /**
   * Runs {@code go} at the next {@link #wakeAll}, or {@code late} after a timeout.
   *
   * @return false if too many are waiting already; then neither will run
   */
  boolean add(long maxNanos, Runnable go, Runnable late) {
    if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
      return false;
    }
    Waiter waiter = new Waiter(go);
    waiter.alarm =
        timer.after(
            maxNanos,
            () -> {
              waiters.remove(waiter);
              if (waiter.leave()) {
                late.run();
              }
            });
    waiters.add(waiter);
    return true;
  }

  /**
   * Lets all try again. Each gets one attempt: repeating one that has to wait again would keep this
   * thread from making the connection.
   */
  void wakeAll() {
    List<Waiter> woken = new ArrayList<>();
    for (Waiter each = waiters.poll(); each != null; each = waiters.poll()) {
      woken.add(each);
    }
    for (Waiter each : woken) {
      if (each.leave()) {
        each.go.run();
      }
    }
  }
}
