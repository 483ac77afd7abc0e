package dev.balsa.client.recipes;

import dev.balsa.client.KeyValue;
import dev.balsa.client.recipes.JobState.Field;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The status of a {@link ScheduledJob} at one moment. Immutable. */
public final class JobStatus {

  /** What a job is doing. The first constant that applies is reported. */
  public enum State {
    /** An attempt is under way. */
    RUNNING,
    /** An operator has paused the job. */
    PAUSED,
    /** The job is disabled on the instances that have it. */
    DISABLED,
    /** No live instance has the job. */
    NO_INSTANCE,
    /** An attempt has failed, and none has succeeded since. */
    FAILING,
    /** The job waits for its next time, if its schedule has one. */
    WAITING
  }

  /**
   * An attempt that threw or was cut short.
   *
   * @param time when that was recorded
   * @param due the time for which it ran
   * @param instance where it ran; that instance has logged the stack trace
   * @param message the exception and its cause, up to 500 characters
   */
  public record Failure(Instant time, Instant due, String instance, String message) {}

  private final JobSnapshot snapshot;
  private final JobRecord record;
  private final JobState noted;
  private final Instant now;

  JobStatus(JobSnapshot snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
    record = snapshot.record();
    noted = snapshot.state();
  }

  /** Returns the name of the job. */
  public String name() {
    return snapshot.keys.name();
  }

  /** Returns what the job is doing. */
  public State state() {
    if (snapshot.isRunning()) {
      return State.RUNNING;
    } else if (isPaused()) {
      return State.PAUSED;
    } else if (snapshot.queue.isEmpty()) {
      return snapshot.has(snapshot.keys.disabled()) ? State.DISABLED : State.NO_INSTANCE;
    }
    return record.attempts() > 0 || noted.time(Field.FAILING_SINCE).isPresent()
        ? State.FAILING
        : State.WAITING;
  }

  /** Returns whether an operator has paused the job; a run may still be finishing. */
  public boolean isPaused() {
    return snapshot.has(snapshot.keys.paused());
  }

  /** Returns the instance that runs the job; empty if no live instance has it. */
  public Optional<String> leader() {
    return instances().stream().findFirst();
  }

  /** Returns the live instances that have the job, beginning with the leader. */
  public List<String> instances() {
    return snapshot.queue.stream().map(KeyValue::valueText).toList();
  }

  /** Returns the oldest due time that is not done; empty if the schedule has ended. */
  public Optional<Instant> due() {
    return Optional.ofNullable(record.due());
  }

  /** Returns how many attempts for {@link #due} have begun. */
  public int attempts() {
    return record.attempts();
  }

  /**
   * Returns when the next run or repeat is to begin; empty if none is planned, as while the job is
   * paused.
   */
  public Optional<Instant> next() {
    if (isSuspended()) {
      return Optional.empty();
    }
    return snapshot.isRunning() ? noted.time(Field.THEN) : noted.time(Field.RETRY_AT).or(this::due);
  }

  private boolean isSuspended() {
    return isPaused() || state() == State.DISABLED;
  }

  /**
   * Returns for how long a due time has been waiting for a success, even if it was given up for
   * later ones that failed, too. A first attempt counts as late only if it is still running when
   * the next run is due. A paused or disabled job is never late.
   */
  public Duration late() {
    boolean inTime =
        snapshot.isRunning() && record.attempts() == 1 && noted.text(Field.THEN).isPresent();
    return noted
        .time(Field.FAILING_SINCE)
        .or(() -> inTime ? noted.time(Field.THEN) : due())
        .filter(since -> since.isBefore(now) && !isSuspended())
        .map(since -> Duration.between(since, now))
        .orElse(Duration.ZERO);
  }

  /** Returns when a run last ended without an exception. */
  public Optional<Instant> lastSuccess() {
    return noted.time(Field.SUCCESS_AT);
  }

  /** Returns the last attempt that failed, even if a later one has succeeded. */
  public Optional<Failure> lastError() {
    return noted
        .time(Field.ERROR_AT)
        .map(
            time ->
                new Failure(
                    time,
                    noted.time(Field.ERROR_DUE).orElse(time),
                    noted.text(Field.ERROR_INSTANCE).orElse(""),
                    noted.text(Field.ERROR).orElse("")));
  }

  /** Returns whether the leader has yet to act on {@link Jobs#runNow} or {@link Jobs#skip}. */
  public boolean hasRequest() {
    return snapshot.has(snapshot.keys.runRequest()) || snapshot.has(snapshot.keys.skipRequest());
  }

  /** Whether a time is due, or a failure is on record that a skip would excuse. */
  boolean canSkip() {
    return record.isDue(now) || noted.time(Field.FAILING_SINCE).isPresent();
  }

  @Override
  public String toString() {
    return "job %s: %s, due %s, %s attempts%s"
        .formatted(
            name(),
            state(),
            record.dueText(),
            attempts(),
            lastError().map(error -> ", last error: " + error.message()).orElse(""));
  }
}
