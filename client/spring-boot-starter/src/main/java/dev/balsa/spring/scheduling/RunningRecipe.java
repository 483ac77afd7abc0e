package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.springframework.scheduling.config.ScheduledTask;

/**
 * A job, group or worker that has been started.
 *
 * @param measured the {@link ScheduledJob}, {@link PartitionGroup} or {@link WorkQueue}; null if it
 *     has no metrics
 * @param task what Actuator shows of an annotated job
 */
record RunningRecipe(
    Runnable shutdown, Predicate<Duration> close, Object measured, Optional<ScheduledTask> task) {

  /** How long interrupted work may take to end, and to give up its lease. */
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(5);

  RunningRecipe(Runnable shutdown, Predicate<Duration> close, Object measured) {
    this(shutdown, close, measured, Optional.empty());
  }

  static RunningRecipe of(ScheduledJob job) {
    return new RunningRecipe(job::shutdown, job::close, job);
  }

  static RunningRecipe of(PartitionGroup group) {
    return new RunningRecipe(group::shutdown, group::close, group);
  }

  static RunningRecipe of(Worker worker) {
    return new RunningRecipe(worker::shutdown, worker::close, null);
  }

  /** A queue has metrics, but nothing to stop. */
  static RunningRecipe of(WorkQueue<?> queue) {
    return new RunningRecipe(() -> {}, _ -> true, queue);
  }

  /** Closes recipes side by side, so that none begins new work while another one finishes. */
  static CompletableFuture<Void> closeAll(List<RunningRecipe> recipes, Duration timeout) {
    recipes.forEach(each -> each.shutdown().run());
    Runnable close =
        () -> {
          List<RunningRecipe> interrupted = closeWithin(recipes, timeout);
          if (!closeWithin(interrupted, CLEANUP_TIMEOUT).isEmpty()) {
            JobLifecycle.LOG.log(
                System.Logger.Level.WARNING,
                "a job, partition or task has not ended {0} s after its interrupt. The shutdown continues,"
                    + " and another instance takes over when the lease has expired",
                CLEANUP_TIMEOUT.toSeconds());
          }
        };
    return CompletableFuture.runAsync(close, RunningRecipe::onNewThread);
  }

  /** Interrupts and returns the recipes that do not end in time. */
  private static List<RunningRecipe> closeWithin(List<RunningRecipe> recipes, Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    return recipes.stream()
        .filter(each -> !each.close().test(Duration.ofNanos(end - System.nanoTime())))
        .toList();
  }

  private static void onNewThread(Runnable task) {
    Thread thread = new Thread(task, "balsa-job-stop");
    thread.setDaemon(true);
    thread.start();
  }
}
