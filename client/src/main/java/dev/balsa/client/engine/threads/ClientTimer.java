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
    Task guarded = new Task(task, false);
    guarded.unschedule = scheduler.after(nanos, guarded);
    return guarded;
  }

  /** Runs a task repeatedly, with a fixed delay. */
  public Alarm every(long nanos, Runnable task) {
    Task guarded = new Task(task, true);
    guarded.unschedule = scheduler.every(nanos, guarded);
    return guarded;
  }

  @Override
  public void execute(Runnable task) {
    Alarm ignored = after(0, task);
  }

  /** A task that is its own handler for {@link Recovery}. */
  private final class Task implements Runnable, Alarm, Consumer<Throwable> {
    private final Runnable action;
    private final boolean periodic;
    private volatile Runnable unschedule;
    private volatile boolean cancelled;
    private boolean failing;

    private Task(Runnable action, boolean periodic) {
      this.action = action;
      this.periodic = periodic;
    }

    @Override
    public void run() {
      Recovery.guard(Task::attempt, this, this);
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
      if (!periodic) {
        unschedule = scheduler.after(Recovery.PAUSE_NANOS, this);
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
