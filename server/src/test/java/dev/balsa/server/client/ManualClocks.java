package dev.balsa.server.client;

import dev.balsa.client.env.SystemEnvironment;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicLong;

/** The environment of a client whose clocks and timers advance only when the test says so. */
class ManualClocks extends SystemEnvironment {

  private record Due(long nanos, Runnable task, Object id) {}

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong sleptMillis = new AtomicLong();
  private final AtomicLong unfinished = new AtomicLong();
  private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::nanos));

  /**
   * Advances both clocks, and runs the timers that become due on this thread. The client's ticks
   * then follow each other faster than a server answers, so a request under way looks late.
   */
  void advance(Duration time) {
    long end = nanos.get() + time.toNanos();
    for (Due next = takeDue(end); next != null; next = takeDue(end)) {
      next.task().run();
    }
    nanos.set(end);
  }

  /** Moves both clocks at once, as a pause of the process does. Each overdue timer runs once. */
  void pause(Duration time) {
    nanos.addAndGet(time.toNanos());
    advance(Duration.ZERO);
  }

  /** Whether the tasks without a delay have ended, which run on a thread of their own. */
  boolean isIdle() {
    return unfinished.get() == 0;
  }

  private synchronized Due takeDue(long end) {
    if (due.isEmpty() || due.peek().nanos() > end) {
      return null;
    }
    Due next = due.remove();
    nanos.accumulateAndGet(next.nanos(), Math::max);
    return next;
  }

  /** Moves only the wall clock, as a machine's sleep or a correction of its time does. */
  void jump(Duration time) {
    sleptMillis.addAndGet(time.toMillis());
  }

  @Override
  public long nanoTime() {
    return nanos.get();
  }

  @Override
  public long wallMillis() {
    return nanos.get() / 1_000_000 + sleptMillis.get();
  }

  private synchronized Runnable add(long delay, Runnable task) {
    Object id = new Object();
    due.add(new Due(nanos.get() + delay, task, id));
    return () -> remove(id);
  }

  private synchronized void remove(Object id) {
    due.removeIf(each -> each.id().equals(id));
  }

  @Override
  public Scheduler newScheduler() {
    Scheduler immediate = super.newScheduler();
    return new Scheduler() {
      // A scheduler runs one task at a time, although this one uses two threads.
      private Runnable inTurn(Runnable task) {
        return () -> {
          synchronized (this) {
            task.run();
          }
        };
      }

      @Override
      public Runnable after(long delay, Runnable task) {
        if (delay > 0) {
          return add(delay, inTurn(task));
        }
        unfinished.incrementAndGet();
        Runnable cancel = immediate.after(0, inTurn(task));
        Runnable unused = immediate.after(0, unfinished::decrementAndGet);
        return cancel;
      }

      @Override
      public void close() {
        immediate.close();
      }
    };
  }
}
