package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.JobStatus;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.WorkQueue;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The Micrometer gauges of a job, partition group or work queue, with the tag {@code name}. Only
 * those of a queue send a request. The starter registers them for annotated methods and for beans;
 * the class also works without Spring. Thread-safe.
 */
public final class RecipeMetrics implements MeterBinder, AutoCloseable {

  private static final String SECONDS = "seconds";

  private final String name;
  private final List<Reading> readings;
  private final List<Runnable> removals = new CopyOnWriteArrayList<>();

  private record Reading(String metric, String unit, String description, Supplier<Number> value) {}

  private RecipeMetrics(String name, Reading... readings) {
    this.name = name;
    this.readings = List.of(readings);
  }

  /** Returns the gauges {@code balsa.job.*}. A time that does not exist is NaN. */
  public static RecipeMetrics of(ScheduledJob job) {
    return new RecipeMetrics(
        job.status().name(),
        new Reading(
            "balsa.job.late",
            SECONDS,
            "For how long a due time has been waiting for a success",
            () -> job.status().late().toMillis() / 1e3),
        new Reading(
            "balsa.job.last.success.timestamp",
            SECONDS,
            "When a run last succeeded, on any instance",
            () -> seconds(job.status().lastSuccess())),
        new Reading(
            "balsa.job.last.error.timestamp",
            SECONDS,
            "When a run last failed, on any instance",
            () -> seconds(job.status().lastError().map(JobStatus.Failure::time))),
        new Reading(
            "balsa.job.next.timestamp",
            SECONDS,
            "When the next run or repeat is to begin",
            () -> seconds(job.status().next())),
        new Reading(
            "balsa.job.attempts",
            null,
            "Attempts that have begun for the time that is due",
            () -> job.status().attempts()),
        new Reading(
            "balsa.job.paused",
            null,
            "1 if an operator has paused the job",
            () -> job.status().isPaused() ? 1 : 0),
        new Reading(
            "balsa.job.leader",
            null,
            "1 if this instance leads the job",
            () -> job.isLeader() ? 1 : 0));
  }

  /** Returns the gauges {@code balsa.group.*}. */
  public static RecipeMetrics of(PartitionGroup group) {
    int partitions = group.status().partitions();
    return new RecipeMetrics(
        group.status().name(),
        new Reading("balsa.group.partitions", null, "Partitions of the group", () -> partitions),
        new Reading(
            "balsa.group.partitions.owned",
            null,
            "Partitions that this instance owns",
            () -> group.owned().size()),
        new Reading(
            "balsa.group.partitions.idle",
            null,
            "Partitions that have no owner or keep failing on it; all while this instance is cut off",
            () -> group.status().idle().size()));
  }

  /**
   * Returns the gauges {@code balsa.queue.*}. They share one request in each scrape, and are NaN if
   * it fails or takes more than a second.
   */
  public static RecipeMetrics of(WorkQueue<?> queue) {
    QueueSampler sampler = new QueueSampler(queue);
    return new RecipeMetrics(
        queue.name(),
        new Reading(
            "balsa.queue.backlog",
            null,
            "Tasks that wait for a worker, or for their turn in a group",
            sampler.gauge(status -> (double) status.backlog())),
        new Reading(
            "balsa.queue.oldest.due.age",
            SECONDS,
            "For how long the next task to start has been due",
            sampler.gauge(status -> status.oldestDueAge().toMillis() / 1e3)),
        new Reading(
            "balsa.queue.dead.letters",
            null,
            "Tasks that have used up their attempts",
            sampler.gauge(status -> (double) status.deadLetters())));
  }

  private static double seconds(Optional<Instant> time) {
    return time.map(found -> found.toEpochMilli() / 1e3).orElse(Double.NaN);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (Reading each : readings) {
      Gauge gauge =
          Gauge.builder(each.metric(), each.value())
              .baseUnit(each.unit())
              .description(each.description())
              .tag("name", name)
              .register(registry);
      removals.add(() -> registry.remove(gauge));
    }
  }

  /** Removes the gauges. Call it with the job or group, which would otherwise look overdue. */
  @Override
  public void close() {
    removals.forEach(Runnable::run);
  }
}
