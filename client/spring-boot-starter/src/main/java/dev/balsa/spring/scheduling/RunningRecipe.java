package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A job or group that has been started.
 *
 * @param measured the {@link ScheduledJob} or {@link PartitionGroup}; null if it has no metrics
 */
record RunningRecipe(Runnable shutdown, Predicate<Duration> close, Object measured) {

  static RunningRecipe of(ScheduledJob job) {
    return new RunningRecipe(job::shutdown, job::close, job);
  }

  static RunningRecipe of(PartitionGroup group) {
    return new RunningRecipe(group::shutdown, group::close, group);
  }

  /** Closes recipes side by side, so that none begins new work while another one finishes. */
  static CompletableFuture<Void> closeAll(List<RunningRecipe> recipes, Duration timeout) {
    recipes.forEach(each -> each.shutdown().run());
    long end = System.nanoTime() + timeout.toNanos();
    Runnable close =
        () -> recipes.forEach(each -> each.closeWithin(Duration.ofNanos(end - System.nanoTime())));
    return CompletableFuture.runAsync(close, RunningRecipe::onNewThread);
  }

  private void closeWithin(Duration left) {
    boolean unused = close.test(left); // the recipe logs work that it cuts short
  }

  private static void onNewThread(Runnable task) {
    Thread thread = new Thread(task, "balsa-job-stop");
    thread.setDaemon(true);
    thread.start();
  }
}
