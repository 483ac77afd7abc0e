package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.JobStatus;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.pages.Examples;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.scheduling.BalsaPartitioned;
import dev.balsa.spring.scheduling.BalsaScheduled;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.testkit.BalsaTest;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Jobs and partitions follow the application's life cycle and configuration, and have metrics. */
@BalsaTest
@Timeout(120)
class SharedWorkTest {

  private final Map<String, Object> properties = new ConcurrentHashMap<>();
  private EmbeddedBalsa balsa;

  /** Has the last phase before the annotated methods, as an executor or a web server nearly has. */
  static class Service implements SmartLifecycle {
    final List<String> events = new CopyOnWriteArrayList<>();
    final CountDownLatch working = new CountDownLatch(1);

    void work(Partition partition) throws InterruptedException {
      try {
        events.add("work starts");
        working.countDown();
        new CountDownLatch(1).await();
      } finally {
        events.add("work ends");
      }
    }

    @Override
    public void start() {
      events.add("service starts");
    }

    @Override
    public void stop() {
      events.add("service stops");
    }

    @Override
    public boolean isRunning() {
      return events.contains("service starts") && !events.contains("service stops");
    }

    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 1;
    }
  }

  record Mailboxes(Service service) {
    @BalsaPartitioned(name = "mail", partitions = "${partitions:1}")
    void deliver(Partition partition) throws InterruptedException {
      service.work(partition);
    }
  }

  static class Billing {
    final List<JobRun> runs = new CopyOnWriteArrayList<>();
    volatile boolean fails;

    @BalsaScheduled(
        name = "billing",
        cron = "${cron:@daily}",
        zone = "UTC",
        missed = MissedRuns.ALL)
    void bill(JobRun run) throws IOException {
      runs.add(run);
      if (fails) {
        throw new IOException("thrown by the test");
      }
    }
  }

  @BeforeEach
  void remember(EmbeddedBalsa started) {
    balsa = started;
  }

  private AnnotationConfigApplicationContext application(Class<?>... beans) {
    var context = new AnnotationConfigApplicationContext();
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("t", properties));
    context.register(JobsAutoConfiguration.class);
    context.registerBean(BalsaClient.class, () -> balsa.clientBuilder().build());
    List.of(beans).forEach(context::register);
    return context;
  }

  private void awaitKey(String key) {
    try (var changes = balsa.client().watches().iterate(Watch.key(key).fromRevision(1))) {
      assertFalse(changes.next().events().isEmpty());
    }
  }

  @Test
  void partitionsStartLastAndStopFirst() throws Exception {
    Service service;
    try (var context = application(Service.class, Mailboxes.class)) {
      context.refresh();
      service = context.getBean(Service.class);
      service.working.await();
    }
    assertEquals(
        List.of("service starts", "work starts", "work ends", "service stops"), service.events);
  }

  @Test
  void aGroupThatIsABeanStopsFirstToo() throws Exception {
    Service service = new Service();
    PartitionGroup.Listener listener =
        new PartitionGroup.Listener() {
          @Override
          public void start(Partition partition) {
            service.working.countDown();
          }

          @Override
          public void stop(Partition partition) {
            service.events.add("work ends");
          }
        };
    try (var context = application()) {
      context.registerBean(Service.class, () -> service);
      context.registerBean(
          PartitionGroup.class,
          () -> PartitionGroup.builder(balsa.client(), "mail", 1).start(listener));
      context.refresh();
      service.working.await();
    }
    assertEquals(List.of("service starts", "work ends", "service stops"), service.events);
  }

  @Test
  void aWrongNumberOfPartitionsFailsTheStartAndIsNamed() {
    properties.put("partitions", "1,000");
    try (var context = application(Service.class, Mailboxes.class)) {
      String message = assertThrows(IllegalStateException.class, context::refresh).getMessage();
      assertTrue(message.matches("invalid @BalsaPartitioned on .*not \"1,000\""), message);
    }
  }

  @Test
  void aJobFollowsItsCronValueAndOmitsTheTimesWhileItWasDisabled() {
    try (var context = application(Billing.class)) {
      context.refresh();
      List<JobRun> runs = context.getBean(Billing.class).runs;
      Runnable publish = () -> context.publishEvent(new ConfigurationChanged(Set.of("cron")));
      properties.put("cron", "every night");
      publish.run();
      balsa.faults().advanceClock(Duration.ofDays(1));
      assertEquals(1, runs.size());

      properties.put("cron", "-");
      publish.run();
      awaitKey("billing/#job/disabled");
      balsa.faults().advanceClock(Duration.ofDays(5));
      properties.put("cron", "@hourly");
      publish.run();
      balsa.faults().advanceClock(Duration.ZERO);
      balsa.faults().advanceClock(Duration.ofHours(3));
      assertEquals(4, runs.size(), runs::toString);
    }
  }

  @Test
  void prometheusGetsEverySeriesOfTheAlertsUntilTheApplicationStops() throws Exception {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try (var context = application(Billing.class, Service.class, Mailboxes.class)) {
      context.registerBean(WorkQueue.class, () -> WorkQueue.of(balsa.client(), "q", String.class));
      context.registerBean(PrometheusMeterRegistry.class, () -> registry);
      context.refresh();
      context.getBean(Billing.class).fails = true;
      context.getBean(Service.class).working.await();
      assertEquals(0, registry.get("balsa.group.partitions.idle").gauge().value());
      assertEquals(1, registry.get("balsa.group.partitions.owned").gauge().value());
      balsa.faults().advanceClock(Duration.ofDays(2));

      JobStatus status = Jobs.of(balsa.client()).status("billing").orElseThrow();
      assertTrue(status.lastError().isPresent(), status::toString);
      assertTrue(registry.get("balsa.job.late").gauge().value() > 86_400);
      assertEquals(1, registry.get("balsa.job.leader").gauge().value());
      String page = registry.scrape();
      String shipped =
          Files.readString(Examples.root().resolve("tools/monitoring/job-alerts.yml"))
              + Files.readString(Examples.root().resolve("client/jobs-and-partitions.md"));
      List<String> names =
          Pattern.compile("balsa_\\w+").matcher(shipped).results().map(MatchResult::group).toList();
      assertEquals(11, names.size(), names::toString);
      names.forEach(name -> assertTrue(page.contains("\n" + name + "{name=\""), name));
      context.stop();
      assertEquals(List.of(), registry.getMeters());
    }
  }
}
