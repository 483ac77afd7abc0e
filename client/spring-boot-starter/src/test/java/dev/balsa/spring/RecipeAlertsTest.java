package dev.balsa.spring;

import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.pages.Examples;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.alerts.AlertRules;
import dev.balsa.programs.alerts.Scrape;
import dev.balsa.spring.scheduling.RecipeMetrics;
import dev.balsa.testkit.BalsaTest;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The alerts about jobs, partitions and queues, on the metrics of real ones. */
@Tag("extended")
@Needs(Program.PROMTOOL)
@BalsaTest
class RecipeAlertsTest {

  private final AlertRules rules =
      new AlertRules(Examples.root().resolve("tools/monitoring/job-alerts.yml"));
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final CountDownLatch broken = new CountDownLatch(1);

  private void fires(String... alerts) {
    Eventually.equal(
        Set.of(alerts),
        () ->
            rules.ifItLasts(
                Scrape.EMPTY,
                Scrape.EMPTY.withPage("a", registry.scrape()),
                Duration.ofMinutes(5)));
  }

  private void work() throws IOException {
    if (broken.getCount() == 0) {
      throw new IOException("thrown by the test");
    }
  }

  @Test
  void aJobIsOverdueOnlyOnceItFails(EmbeddedBalsa balsa) {
    try (ScheduledJob job =
            ScheduledJob.builder(balsa.client(), "report", JobSchedule.every(Duration.ofHours(1)))
                .start(run -> work());
        RecipeMetrics metrics = RecipeMetrics.of(job)) {
      metrics.bindTo(registry);
      balsa.faults().advanceClock(Duration.ofHours(2));
      fires();
      broken.countDown();
      balsa.faults().advanceClock(Duration.ofHours(2));
      fires("BalsaJobOverdue/critical");
    }
  }

  @Test
  void aPartitionRunsNowhereOnlyOnceItKeepsFailing(EmbeddedBalsa balsa) {
    try (PartitionGroup group =
            PartitionGroup.builder(balsa.client(), "mail", 2)
                .run(
                    partition -> {
                      broken.await();
                      work();
                    });
        RecipeMetrics metrics = RecipeMetrics.of(group)) {
      metrics.bindTo(registry);
      fires();
      broken.countDown();
      fires("BalsaPartitionWithoutOwner/critical");
    }
  }

  @Test
  void aQueueIsOverdueWithoutAWorkerAndHasDeadLettersWithAFailingOne(EmbeddedBalsa balsa) {
    WorkQueue<String> queue = WorkQueue.of(balsa.client(), "mails", String.class);
    try (RecipeMetrics metrics = RecipeMetrics.of(queue)) {
      metrics.bindTo(registry);
      queue.add("hello").await();
      fires();
      balsa.faults().advanceClock(Duration.ofMinutes(6));
      fires("BalsaQueueOverdue/critical");
      broken.countDown();
      try (Worker _ = queue.worker(1).attempts(1).start(_ -> work())) {
        fires("BalsaQueueHasDeadLetters/warning");
      }
    }
  }
}
