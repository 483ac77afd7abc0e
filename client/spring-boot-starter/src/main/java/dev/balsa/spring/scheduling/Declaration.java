package dev.balsa.spring.scheduling;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import java.lang.annotation.Annotation;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringUtils;

/** What an annotation declares, with the present values of its placeholders. */
sealed interface Declaration {

  /**
   * Returns what an annotation declares; empty for a disabled job that has no name.
   *
   * @param resolver replaces placeholders
   */
  static Optional<Declaration> of(
      BeanMethod target, Annotation annotation, UnaryOperator<String> resolver) {
    if (annotation instanceof BalsaPartitioned group) {
      return Optional.of(
          new Group(
              target,
              resolver.apply(group.name()),
              resolver.apply(group.partitions()),
              resolver.apply(group.ttl())));
    }
    if (annotation instanceof BalsaWorker worker) {
      return Optional.of(
          new QueueWorker(
              target,
              resolver.apply(worker.queue()),
              resolver.apply(worker.concurrency()),
              resolver.apply(worker.attempts()),
              resolver.apply(worker.backoff()),
              resolver.apply(worker.maxBackoff()),
              resolver.apply(worker.ttl())));
    }
    BalsaScheduled job = (BalsaScheduled) annotation;
    String cron = resolver.apply(job.cron());
    if (!cron.equals(Scheduled.CRON_DISABLED)) {
      return Optional.of(
          new Job(
              target,
              resolver.apply(job.name()),
              cron,
              resolver.apply(job.zone()),
              job.missed(),
              resolver.apply(job.ttl())));
    }
    try {
      return Optional.of(resolver.apply(job.name()))
          .filter(name -> !name.isEmpty())
          .map(Disabled::new);
    } catch (IllegalArgumentException unresolved) { // nothing about a disabled job is a mistake
      return Optional.empty();
    }
  }

  /** Names the job, group or queue in messages; no two declarations may share it. */
  String subject();

  /** Checks the settings, and returns what starts the job, group or worker. */
  Supplier<RunningRecipe> prepare(BalsaClient client);

  private static Duration duration(String text) {
    return DurationStyle.detectAndParse(text, ChronoUnit.SECONDS);
  }

  private static int number(String attribute, String text) {
    if (!text.matches("\\d{1,9}")) {
      throw new IllegalArgumentException(attribute + " must be a number, not \"" + text + '"');
    }
    return Integer.parseInt(text);
  }

  /** A method with {@link BalsaScheduled}. */
  record Job(
      BeanMethod target, String name, String cron, String zone, MissedRuns missed, String ttl)
      implements Declaration {

    @Override
    public String subject() {
      return "job " + name;
    }

    @Override
    public Supplier<RunningRecipe> prepare(BalsaClient client) {
      BeanMethod.Invoker invoker = target.invoker(JobRun.class);
      ScheduledJob.Builder job =
          ScheduledJob.builder(client, name, CronSchedule.of(cron, zoneId()))
              .missed(missed)
              .ttl(duration(ttl));
      return () ->
          new ObservedJob(target, invoker, cron, () -> Jobs.of(client).runNow(name)).start(job);
    }

    /** {@code @Scheduled} also accepts the names of {@link java.util.TimeZone}, such as PST. */
    private ZoneId zoneId() {
      try {
        return zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone);
      } catch (DateTimeException e) {
        return StringUtils.parseTimeZoneString(zone).toZoneId();
      }
    }
  }

  /** A method with {@link BalsaScheduled} whose cron expression is {@code -}. */
  record Disabled(String name) implements Declaration {

    @Override
    public String subject() {
      return "disabled job " + name;
    }

    @Override
    public Supplier<RunningRecipe> prepare(BalsaClient client) {
      return () -> {
        ScheduledJob job = ScheduledJob.builder(client, name, after -> null).disable();
        return new RunningRecipe(job::shutdown, job::close, null);
      };
    }
  }

  /** A method with {@link BalsaPartitioned}. */
  record Group(BeanMethod target, String name, String partitions, String ttl)
      implements Declaration {

    @Override
    public String subject() {
      return "group " + name;
    }

    @Override
    public Supplier<RunningRecipe> prepare(BalsaClient client) {
      BeanMethod.Invoker invoker = target.invoker(Partition.class);
      PartitionGroup.Builder group =
          PartitionGroup.builder(client, name, number("partitions", partitions)).ttl(duration(ttl));
      return () -> RunningRecipe.of(group.run(invoker::invoke));
    }
  }

  /** A method with {@link BalsaWorker}. */
  record QueueWorker(
      BeanMethod target,
      String name,
      String concurrency,
      String attempts,
      String backoff,
      String maxBackoff,
      String ttl)
      implements Declaration {

    @Override
    public String subject() {
      return "queue " + name;
    }

    @Override
    public Supplier<RunningRecipe> prepare(BalsaClient client) {
      WorkerMethod method = new WorkerMethod(target, name);
      WorkQueue<?> queue = method.queue(client);
      Worker.Builder<?> builder =
          queue
              .worker(number("concurrency", concurrency))
              .attempts(number("attempts", attempts))
              .backoff(duration(backoff), duration(maxBackoff))
              .ttl(duration(ttl));
      return () -> {
        Worker worker = builder.start(method::handle);
        return new RunningRecipe(worker::shutdown, worker::close, queue);
      };
    }
  }
}
