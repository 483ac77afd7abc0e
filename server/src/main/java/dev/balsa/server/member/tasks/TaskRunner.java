package dev.balsa.server.member.tasks;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs periodic tasks in the order in which they were added. A task runs as soon as its interval
 * has passed, its conditions hold and its previous run has ended. Node agent only.
 */
public final class TaskRunner {
  private final List<Schedule> all = new ArrayList<>();
  private final List<Schedule> eager = new ArrayList<>();
  private final List<Schedule> onDemand = new ArrayList<>();
  private final Consumer<UncheckedIOException> onFileError;
  private long nowNanos;

  /** Creates a runner without tasks, at the given time. */
  public TaskRunner(long nowNanos) {
    this(
        nowNanos,
        failure -> {
          throw failure;
        });
  }

  /** The same with a handler for the file errors of tasks. Unless it throws, all tasks go on. */
  public TaskRunner(long nowNanos, Consumer<UncheckedIOException> onFileError) {
    this.nowNanos = nowNanos;
    this.onFileError = onFileError;
  }

  /** Adds a task without an interval. */
  public Schedule eachTick(PeriodicTask task) {
    return every(0, task);
  }

  /** Adds a task that is due at once, and then an interval after the beginning of each run. */
  public Schedule every(long intervalNanos, PeriodicTask task) {
    Schedule schedule = new Schedule(intervalNanos, task);
    all.add(schedule);
    return schedule;
  }

  /** Runs the tasks that are due. */
  public void tick(long atNanos, boolean leads) {
    nowNanos = atNanos;
    for (Schedule each : all) {
      each.runIfDue(leads);
    }
  }

  /** Runs the due tasks that do not wait for a tick; see {@link Schedule#alsoBetweenTicks}. */
  public void statusChanged(boolean leads) {
    for (Schedule each : eager) {
      each.runIfDue(leads);
    }
  }

  /** Runs tasks whatever their intervals; see {@link Schedule#alsoOnDemand}. */
  public void runOnDemand(long atNanos, boolean leads) {
    nowNanos = atNanos;
    for (Schedule each : onDemand) {
      each.dueNanos = atNanos;
      each.runIfDue(leads);
    }
  }

  /** When one task runs. */
  public final class Schedule {
    private final long intervalNanos;
    private final PeriodicTask task;
    private final TaskRun run = new TaskRun();
    private BooleanSupplier condition = () -> true;
    private boolean onLeader;
    private boolean skips;
    private long dueNanos = nowNanos;

    private Schedule(long intervalNanos, PeriodicTask task) {
      this.intervalNanos = intervalNanos;
      this.task = task;
    }

    /** Runs the task only while this member leads. */
    public Schedule onLeader() {
      onLeader = true;
      return this;
    }

    /** Sets the task's condition, which is never tested during a run. */
    public Schedule when(BooleanSupplier holds) {
      condition = holds;
      return this;
    }

    /**
     * Skips a run that cannot begin when it is due, and waits an interval before the first. So a
     * start or an election does not set off expensive work.
     */
    public void skippingMissedRuns() {
      skips = true;
      dueNanos += intervalNanos;
    }

    /** Also runs the task when the state of consensus changes, because a start waits for it. */
    public void alsoBetweenTicks() {
      eager.add(this);
    }

    /** Also runs the task when a test that has advanced the clock waits for it. */
    public void alsoOnDemand() {
      onDemand.add(this);
    }

    private void runIfDue(boolean leads) {
      run.nowNanos = nowNanos;
      run.leads = leads;
      long withinNanos = run.withinNanos;
      if (withinNanos >= 0) {
        run.withinNanos = -1;
        dueNanos = nowNanos + Math.min(withinNanos, dueNanos - nowNanos);
      }
      if (nowNanos - dueNanos < 0) {
        return;
      }
      boolean begins = (leads || !onLeader) && run.hasEnded() && condition.getAsBoolean();
      if (begins || skips) {
        dueNanos = nowNanos + intervalNanos;
      }
      if (begins) {
        try {
          task.run(run);
        } catch (UncheckedIOException failure) {
          onFileError.accept(failure);
        }
      }
    }
  }
}
