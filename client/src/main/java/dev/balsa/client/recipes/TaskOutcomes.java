package dev.balsa.client.recipes;

import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.recipes.StepBatches.Step;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides what becomes of a task after an attempt, records that, and logs it. A record takes effect
 * only if the attempt still holds the task. Used only by the worker's thread.
 */
final class TaskOutcomes {

  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final WorkerSettings<?> settings;
  private final TaskKeys keys;
  private final ClientEnvironment environment;
  private final StepBatches batches;
  private final RecipeReporter reporter;
  private final LongSupplier nowMillis;
  private long nextUnreadableLogNanos;

  TaskOutcomes(
      WorkerSettings<?> settings,
      StepBatches batches,
      RecipeReporter reporter,
      LongSupplier nowMillis) {
    this.settings = settings;
    this.batches = batches;
    this.reporter = reporter;
    this.nowMillis = nowMillis;
    keys = settings.store().keys();
    environment = ClientEnvironment.of(settings.store().client());
    nextUnreadableLogNanos = environment.nanoTime();
  }

  /** Records the end of an attempt of this worker, and runs an action once the store has it. */
  void ended(ActiveTask<?> task, Supplier<Set<String>> liveWorkers, Runnable afterwards) {
    TaskState state = task.state;
    long fence = task.fence();
    switch (task.outcome()) {
      case RETURNED -> finish(state, fence, afterwards);
      // A finished task is still held only if a restore has undone its transaction.
      case HANDED_BACK, FINISHED -> handBack(state, fence, afterwards);
      case CUT_SHORT -> cutShort(state, fence, afterwards);
      case UNREADABLE -> {
        logUnreadable(task);
        KeyChanges changes = keys.reschedule(state.unreadable(liveWorkers.get()));
        record(state, fence, changes, _ -> afterwards.run());
      }
      case null -> failed(state, fence, task.failure(), afterwards);
    }
  }

  void finish(TaskState task, long fence, Runnable afterwards) {
    record(task, fence, keys.finish(task, nowMillis.getAsLong()), _ -> afterwards.run());
  }

  void handBack(TaskState task, long fence, Runnable afterwards) {
    record(task, fence, keys.reschedule(task.handedBack()), _ -> afterwards.run());
  }

  /** A first attempt is always repeated, because its handler may never have been called. */
  void cutShort(TaskState task, long fence, Runnable afterwards) {
    String error = "the attempt was cut short: its instance died or lost its lease";
    Verdict verdict = judge(task, error, Math.max(2, settings.attempts()));
    record(
        task,
        fence,
        verdict.changes(),
        recorded -> {
          if (recorded) {
            String message = "has taken back %s from %s, which died or lost its lease; %s";
            message = message.formatted(task, task.instance(), verdict.text());
            reporter.logLoss(verdict.level(), message, null);
          }
          afterwards.run();
        });
  }

  private void failed(TaskState task, long fence, Throwable thrown, Runnable afterwards) {
    Verdict verdict = judge(task, RecipeReporter.describe(thrown), settings.attempts());
    record(
        task,
        fence,
        verdict.changes(),
        recorded -> {
          String message =
              "has failed in attempt %d at %s; %s"
                  .formatted(
                      task.attempts(),
                      task,
                      recorded ? verdict.text() : "that attempt no longer holds it");
          reporter.log(recorded ? verdict.level() : Level.WARNING, message, thrown);
          afterwards.run();
        });
  }

  private record Verdict(KeyChanges changes, Level level, String text) {}

  private Verdict judge(TaskState task, String error, int attempts) {
    long now = nowMillis.getAsLong();
    TaskState failed = task.failed(error, now);
    if (task.attempts() >= attempts) {
      return new Verdict(keys.bury(failed, now), Level.ERROR, "it is now a dead letter");
    }
    long delay = settings.delayMillis(task.attempts(), environment.random());
    return new Verdict(
        keys.reschedule(failed.dueAt(now + delay, now)),
        Level.WARNING,
        "it is repeated in " + DurationText.of(Duration.ofMillis(delay)));
  }

  private void logUnreadable(ActiveTask<?> task) {
    long now = environment.nanoTime();
    if (now - nextUnreadableLogNanos >= 0) {
      nextUnreadableLogNanos = now + LOG_INTERVAL_NANOS;
      String message = "cannot read %s, which waits for a worker that can: %s";
      reporter.log(Level.WARNING, message.formatted(task.state, task.failure().getMessage()), null);
    }
  }

  private void record(TaskState task, long fence, KeyChanges changes, Consumer<Boolean> then) {
    batches.add(
        new Step(
            changes,
            changes.when(keys.held(task.uid(), fence)),
            result -> then.accept(result.succeeded())));
  }
}
