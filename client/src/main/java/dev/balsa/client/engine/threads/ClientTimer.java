package dev.balsa.client.engine.threads;

import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The client's timer: one daemon thread for short tasks. A task that throws is run again, because
 * many tasks set the alarm for the next one. So every task must be safe to repeat.
 */
public final class ClientTimer implements Executor, AutoCloseable {

  private final Consumer<Task> repeat = Task::repeat;
  private final ClientEnvironment.Scheduler scheduler;

  public ClientTimer(ClientEnvironment environment) {
    scheduler = environment.newScheduler();
  }

  /** A scheduled task that can be cancelled. */
  @FunctionalInterface
  public interface Alarm {
    void cancel();
  }

  /** Runs a task after a delay; never if the client is closed before. */
  public Alarm after(long nanos, Runnable task) {
    return new Task(task, 0).schedule(nanos);
  }

  /** Runs a task repeatedly, with a fixed delay. */
  public Alarm every(long nanos, Runnable task) {
    return new Task(task, nanos).schedule(nanos);
  }

  @Override
  public void execute(Runnable task) {
    Alarm ignored = after(0, task);
  }

  /** A task that is its own handler for {@link Recovery}. */
  private final class Task implements Runnable, Alarm, Consumer<Throwable> {
    private final Runnable action;

    /** 0 for a task that runs once. */
    private final long periodNanos;

    private volatile Runnable unschedule;
    private volatile boolean cancelled;
    private boolean failing;

    private Task(Runnable action, long periodNanos) {
      this.action = action;
      this.periodNanos = periodNanos;
    }

    private Task schedule(long nanos) {
      unschedule = scheduler.after(nanos, this);
      return this;
    }

    private void repeat() {
      schedule(periodNanos);
    }

    @Override
    public void run() {
      Recovery.guard(Task::attempt, this, this);
      if (periodNanos > 0 && !cancelled) {
        Recovery.run(repeat, this);
      }
    }

    private void attempt() {
      if (!cancelled) {
        Deliveries.run(action);
      }
      failing = false;
    }

    @Override
    public void accept(Throwable thrown) {
      if (!failing) {
        Recovery.log(ClientTimer.class, "scheduled client task failed; it will run again", thrown);
      }
      if (periodNanos == 0) {
        schedule(Recovery.PAUSE_NANOS);
      }
      failing = true;
    }

    @Override
    public void cancel() {
      cancelled = true;
      unschedule.run();
    }
  }

  @Override
  public void close() {
    scheduler.close();
  }
}
