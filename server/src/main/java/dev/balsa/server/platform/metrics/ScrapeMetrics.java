package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import java.util.List;

/** {@code promhttp_*}: metrics about the scrapes themselves. Thread-safe. */
public final class ScrapeMetrics extends Series {

  private final Gauge inFlight =
      gauge("promhttp_metric_handler_requests_in_flight", "Scrapes in progress.");

  private final Counter requests =
      counter("promhttp_metric_handler_requests_total", "Scrapes by HTTP status code.", "code");

  ScrapeMetrics(CollectorRegistry registry) {
    super(registry);
    List.of("200", "500", "503").forEach(requests::labels); // exported as 0 from the start
  }

  /** Counts a started scrape. */
  public void began() {
    inFlight.inc();
  }

  /** Counts a finished scrape by its HTTP status. */
  public void ended(int status) {
    inFlight.dec();
    requests.labels(Integer.toString(status)).inc();
  }
}
