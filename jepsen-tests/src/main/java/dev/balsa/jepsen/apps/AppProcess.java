package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.jepsen.sim.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The process of an application, with its clocks. It may be paused, short of memory, or killed. */
final class AppProcess {

  private static final long MICRO = 1_000L;
  private static final long EPOCH_MILLIS = 1_700_000_000_000L;

  final AppRun run;
  final String name;
  private final SimRandom random;

  /** Lanes that became ready during a pause. */
  private final List<Lane> held = new ArrayList<>();

  private long clockOffsetNanos;
  private long wallOffsetMillis;
  private long movedNanos = -1;
  private long sleptNanos;
  private long wokeNanos = Long.MIN_VALUE / 2;
  private long setBackNanos = Long.MIN_VALUE / 2;
  private int pauses;
  private long errorOneIn;
  private Predicate<String> mayFail = any -> true;
  private long disturbedNanos = Long.MIN_VALUE / 2;
  private boolean ended;

  AppProcess(AppRun run, String name) {
    this.run = run;
    this.name = name;
    random = SimRandom.of(run.seed, "process " + name);
    // Some monotonic clocks overflow during the run.
    clockOffsetNanos =
        random.oneIn(4) ? Long.MAX_VALUE - random.between(0, 30_000) * MILLI : random.nextLong();
  }

  long nanoTime() {
    return run.now() + clockOffsetNanos;
  }

  long wallMillis() {
    return EPOCH_MILLIS + run.now() / MILLI + wallOffsetMillis;
  }

  /** No client can notice a sleep if its wall clock is set back at the same time. */
  void moveWallClock(long millis) {
    if (!isPaused()) {
      wallOffsetMillis += millis;
      movedNanos = run.now();
      setBackNanos = millis < 0 ? run.now() : setBackNanos;
    }
  }

  /** Whether the client has had the time to notice the last jump of the wall clock. */
  boolean maySleep() {
    return !isPaused()
        && (movedNanos < 0 || Math.min(undisturbedNanos(), run.now() - movedNanos) > 500 * MILLI);
  }

  /** For how long the monotonic clock has stood still in all. */
  long sleptNanos() {
    return sleptNanos;
  }

  /** Whether the wall clock was set back after a sleep that ended within this time. */
  boolean hidesSleep(long withinNanos) {
    return setBackNanos >= wokeNanos && run.now() - wokeNanos < withinNanos;
  }

  boolean hasEnded() {
    return ended;
  }

  boolean isPaused() {
    return pauses > 0;
  }

  boolean isPausedTwice() {
    return pauses > 1;
  }

  void end() {
    ended = true;
  }

  /** Stops all threads until {@link #resume}. Pauses may overlap. */
  void pause() {
    pauses++;
  }

  void resume() {
    if (--pauses == 0) {
      disturbedNanos = run.now();
      held.forEach(Lane::schedule);
      held.clear();
    }
  }

  /** Pauses the process and its monotonic clock. */
  void sleep(long nanos) {
    pause();
    run.after(
        nanos,
        () -> {
          clockOffsetNanos -= nanos;
          sleptNanos += nanos;
          wokeNanos = run.now();
          resume();
        });
  }

  /** Makes one in this many allocations fail; 0 for none. */
  void failAllocations(long oneIn) {
    failAllocations(oneIn, any -> true);
  }

  /** Lets only some allocations fail, which are known by their purpose, such as "a timer". */
  void failAllocations(long oneIn, Predicate<String> purposes) {
    mayFail = purposes;
    errorOneIn = oneIn;
    disturbedNanos = run.now();
  }

  /** Called where the client's real environment would allocate memory. */
  void allocate(String what) {
    if (!ended && random.oneIn(errorOneIn) && mayFail.test(what)) {
      run.cluster.count("errors injected");
      InjectedError error = new InjectedError(what);
      note("has no memory for " + what);
      run.traceOrigin(error);
      throw error;
    }
  }

  /** For how long the process has neither been paused nor short of memory. */
  long undisturbedNanos() {
    return errorOneIn > 0 || isPaused()
        ? 0
        : run.now() - Math.max(disturbedNanos, run.cluster.delayedNanos());
  }

  void note(String what) {
    if (!ended) {
      run.cluster.note(name + " " + what);
    }
  }

  /** Runs a task soon, beside all others. */
  void execute(Runnable task) {
    new Lane().execute(task);
  }

  /** Runs tasks in order, as a thread does. Each begins after a short random delay. */
  final class Lane {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;

    void execute(Runnable task) {
      if (!ended) {
        tasks.add(task);
        if (!busy) {
          busy = true;
          schedule();
        }
      }
    }

    /**
     * Adds a task after a delay on the monotonic clock.
     *
     * @return an action that cancels it
     */
    Runnable after(long nanos, Runnable task) {
      Alarm alarm = new Alarm(nanoTime() + Math.min(nanos, Long.MAX_VALUE / 4), task);
      alarm.set();
      return alarm::cancel;
    }

    private void schedule() {
      long micros = random.oneIn(20) ? random.logBetween(100, 5_000) : random.between(1, 100);
      run.after(micros * MICRO, this::runNext);
    }

    private void runNext() {
      if (ended) {
        return;
      } else if (isPaused()) {
        held.add(this);
        return;
      }
      run.scheduler.runIn(AppProcess.this, tasks.remove());
      busy = !tasks.isEmpty();
      if (busy) {
        schedule();
      }
    }

    private final class Alarm {
      private final long dueNanos;
      private final Runnable task;
      private Runnable cancelEvent;
      private boolean cancelled;

      Alarm(long dueNanos, Runnable task) {
        this.dueNanos = dueNanos;
        this.task = task;
      }

      void set() {
        cancelEvent = run.cluster.after(dueNanos - nanoTime(), () -> execute(this::ring));
      }

      void ring() {
        if (cancelled) {
          return;
        } else if (nanoTime() - dueNanos < 0) { // the machine has slept
          set();
        } else {
          task.run();
        }
      }

      void cancel() {
        cancelled = true;
        cancelEvent.run();
      }
    }
  }
}
