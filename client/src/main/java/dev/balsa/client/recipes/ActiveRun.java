package dev.balsa.client.recipes;

import dev.balsa.client.Compare;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.env.ClientEnvironment;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Optional;

/** An attempt of a job on this instance, from its beginning until its outcome is recorded. */
final class ActiveRun implements JobRun {

  final CallbackThread thread;
  final Lease lease;

  /** The leader's key as the transaction that began the attempt has rewritten it. */
  final KeyValue key;

  private final ClientEnvironment environment;
  private final RecipeReporter reporter;
  private final JobRecord begun;
  private final JobRecord next;
  private final boolean repeat;
  private volatile boolean over;

  /** Whether the task has returned or thrown without having been cut short. */
  private volatile boolean completed;

  /** Used only by the host's thread. */
  private boolean hasOutcome;

  ActiveRun(
      ClientEnvironment environment,
      RecipeReporter reporter,
      JobSettings job,
      Lease lease,
      JobTurn turn,
      Runnable afterwards) {
    this.environment = environment;
    this.reporter = reporter;
    this.lease = lease;
    key = turn.own;
    begun = turn.record;
    next = turn.next();
    repeat = turn.isRepeat();
    thread =
        new CallbackThread(
            environment, "balsa-job-" + job.keys().name(), () -> call(job.task()), afterwards);
  }

  private void call(ScheduledJob.Task task) throws Exception {
    try {
      if (isHeld()) {
        task.run(this);
      }
    } finally {
      completed = !over && !lease.lost().isDone();
      over = true;
    }
  }

  void warnIfSlow() {
    reporter.warnIfSlow(
        () -> thread.hasEnded() || !thread.hasStarted(),
        () ->
            Optional.of("is still running for " + due() + ", although " + next.due() + " is due")
                .filter(any -> next.isDue(JobHost.now(environment))));
  }

  /**
   * Interrupts the task if it has lost its right to run, and logs how it has ended.
   *
   * @return false if it has ended without an outcome to record
   */
  boolean supervise(boolean lost) {
    if (!thread.hasEnded()) {
      if (lost) {
        cutShort();
      }
    } else if (lost || !completed) {
      Throwable trace = RecipeReporter.isExpected(thread.failure()) ? null : thread.failure();
      reporter.logLoss(Level.WARNING, "was cut short in its " + this, trace);
      return false;
    } else if (!hasOutcome) {
      hasOutcome = true;
      if (thread.failure() != null) {
        String message = "failed in attempt " + begun.attempts() + " for " + due();
        reporter.log(Level.ERROR, message, thread.failure());
      }
    }
    return true;
  }

  /** Whether {@link #supervise} has found that the task has returned or thrown. */
  boolean hasOutcome() {
    return hasOutcome;
  }

  void cutShort() {
    over = true;
    thread.abort();
  }

  @Override
  public Instant due() {
    return begun.due();
  }

  @Override
  public boolean isRepeat() {
    return repeat;
  }

  /**
   * A condition on the key's creation would be true during later runs, and in a backup from before
   * this one.
   */
  @Override
  public Compare held() {
    return Compare.modRevision(KeyRange.key(key.key())).equalTo(key.modRevision());
  }

  @Override
  public long fence() {
    return key.createRevision();
  }

  /** A lease recovers from a jump of the wall clock, but the task may have stopped by then. */
  @Override
  public boolean isHeld() {
    if (!lease.isAlive()) {
      over = true;
    }
    return !over;
  }

  @Override
  public String toString() {
    return (repeat ? "repeated run for " : "run for ") + due();
  }
}
