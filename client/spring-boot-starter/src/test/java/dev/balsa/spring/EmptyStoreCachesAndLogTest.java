package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.MapCache;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.client.recipes.Partition;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.scheduling.BalsaPartitioned;
import dev.balsa.spring.scheduling.BalsaScheduled;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.spring.test.WithBalsa;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.test.annotation.DirtiesContext;

/** Emptying the store and advancing the clock leave no stale cache, and no warning in the log. */
@SpringBootTest(classes = EmptyStoreCachesAndLogTest.Application.class)
@ImportAutoConfiguration({BalsaAutoConfiguration.class, JobsAutoConfiguration.class})
@WithBalsa(emptyStore = true, ports = true)
@DirtiesContext
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EmptyStoreCachesAndLogTest {

  static class Application {
    final AtomicInteger runs = new AtomicInteger();

    @Bean
    @Primary
    BalsaClient client(EmbeddedBalsa balsa) {
      return balsa.clientBuilder().build();
    }

    @Bean
    BalsaClient overTcp(@Value("${balsa.endpoints}") String endpoints) {
      return BalsaClient.builder().endpoints(endpoints).namespace("tcp/").build();
    }

    @Bean
    LeaderWork reports(BalsaClient client) {
      return LeaderWork.start(client, "reports", "", any -> new CountDownLatch(1).await());
    }

    @BalsaScheduled(name = "jobs/invoices", cron = "0 0 3 1 1 *", zone = "UTC")
    void yearly() {
      runs.incrementAndGet();
    }

    @BalsaPartitioned(name = "groups/mail", partitions = "2")
    void deliver(Partition partition) throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  @Autowired private Application application;
  @Autowired private EmbeddedBalsa balsa;
  @Autowired private Map<String, BalsaClient> beans;

  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
  private final Logger log = (Logger) LoggerFactory.getLogger("dev.balsa");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          // The server may warn of a busy machine.
          if (event.getLevel().isGreaterOrEqual(Level.WARN)
              && event.getLoggerName().matches("dev\\.balsa\\.(client\\.recipes|spring)\\..*")) {
            warnings.add(event.toString());
          }
        }
      };
  private BalsaClient noBean;
  private List<BalsaClient> clients;
  private List<MapCache<String>> caches;

  @BeforeAll
  void startTheCaches() {
    appender.start();
    log.addAppender(appender);
    noBean = balsa.clientBuilder().namespace("other/").build();
    clients = List.of(beans.get("client"), beans.get("overTcp"), noBean);
    caches = clients.stream().map(EmptyStoreCachesAndLogTest::slowCache).toList();
  }

  private static MapCache<String> slowCache(BalsaClient client) {
    ValueCodec<String> slow =
        ValueCodec.ofText(
            value -> value,
            text -> {
              Thread.sleep(text.isEmpty() ? 0 : 200); // so the cache lags, as on a busy machine
              return text;
            });
    return client.kv().map("orders/", slow).cache().await();
  }

  @AfterAll
  void nothingWasLogged() {
    log.detachAppender(appender);
    noBean.close();
    assertEquals(List.of(), List.copyOf(warnings));
  }

  @RepeatedTest(3)
  void everyCacheOfEveryClientIsEmpty() {
    caches.forEach(each -> assertEquals(Map.of(), each.snapshot()));

    clients.forEach(each -> each.kv().put("orders/1", "").await());
    caches.forEach(each -> each.sync().await());
    clients.forEach(each -> each.kv().put("orders/2", "slow").await());
  }

  @RepeatedTest(3)
  void theRecipesWorkAfterTheClockHasAdvanced() {
    int runs = application.runs.get();
    balsa.faults().advanceClock(Duration.ofDays(366));
    assertEquals(runs + 1, application.runs.get());
    Eventually.until(
        "the group's keys",
        () -> balsa.client().kv().get(Get.prefix("groups/")).await().count() > 2);
  }
}
