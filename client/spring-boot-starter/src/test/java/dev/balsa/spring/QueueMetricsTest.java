package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.scheduling.RecipeMetrics;
import dev.balsa.testkit.BalsaTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The gauges of a work queue, without Spring. */
@BalsaTest
@Timeout(60)
class QueueMetricsTest {

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final AtomicInteger requests = new AtomicInteger();
  private final ClientInterceptor counting =
      new ClientInterceptor() {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
          if (method.getFullMethodName().startsWith("etcdserverpb.KV/")) {
            requests.incrementAndGet();
          }
          return next.newCall(method, options);
        }
      };

  private int scrapes;

  /** Returns the backlog, the dead letters and the age. */
  private List<Double> scrape() {
    scrapes++;
    return registry
        .scrape()
        .lines()
        .filter(line -> line.matches("balsa_queue_\\w+\\{name=\"mails\"} .*"))
        .sorted()
        .map(line -> Double.valueOf(line.substring(line.indexOf(' '))))
        .toList();
  }

  @Test
  void eachScrapeShowsThePresentWithOneRequest(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().interceptors(counting).build();
        RecipeMetrics metrics = RecipeMetrics.of(WorkQueue.of(client, "mails", String.class))) {
      metrics.bindTo(registry);
      Eventually.equal(List.of(0.0, 0.0, 0.0), this::scrape);
      requests.set(0);
      scrapes = 0;
      WorkQueue.of(balsa.client(), "mails", String.class).add("hello").await();
      balsa.faults().advanceClock(Duration.ofHours(1));
      // On a busy machine, the first one may give up waiting.
      List<Double> values =
          Eventually.value("gauges", this::scrape, all -> !all.contains(Double.NaN));
      assertEquals(List.of(1.0, 0.0), values.subList(0, 2));
      assertTrue(values.get(2) >= 3_599, values::toString);
      assertTrue(requests.get() >= 1 && requests.get() <= scrapes, requests + " in " + scrapes);
    }
  }

  @Test
  void anOutageGivesNoValueAndHoldsUpNoScrape(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().requestTimeout(Duration.ofHours(1)).build();
        RecipeMetrics metrics = RecipeMetrics.of(WorkQueue.of(client, "mails", String.class))) {
      metrics.bindTo(registry);
      Eventually.equal(List.of(0.0, 0.0, 0.0), this::scrape);
      balsa.faults().pause(balsa.member(0));
      assertEquals(List.of(Double.NaN, Double.NaN, Double.NaN), scrape());
      assertEquals(List.of(Double.NaN, Double.NaN, Double.NaN), scrape());
      balsa.faults().resume(balsa.member(0));
      Eventually.equal(List.of(0.0, 0.0, 0.0), this::scrape);
    }
  }
}
