package dev.balsa.server.api.pages;

import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.env.LimitedExecutor;
import dev.balsa.server.platform.metrics.Metrics;
import java.io.IOException;
import java.io.StringWriter;
import java.util.function.Consumer;

/**
 * {@code /metrics}: all metrics in Prometheus' text format, or as OpenMetrics if the client prefers
 * that. Collected in the background, because some values are read from disk.
 */
final class MetricsPage implements HttpPage {

  private static final String TEXT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
  private static final String OPEN_TYPE =
      "application/openmetrics-text; version=1.0.0; charset=utf-8";

  private final BackgroundExecutor background;
  private final Metrics metrics;

  MetricsPage(BackgroundExecutor background, Metrics metrics) {
    this.background = new LimitedExecutor(background);
    this.metrics = metrics;
  }

  @Override
  public void get(HttpQuery query, Consumer<PageResponse> reply) {
    boolean open =
        weight(query.accept(), "application/openmetrics-text")
            > weight(query.accept(), "text/plain");
    metrics.scrapes.began();
    if (!background.execute(() -> finish(gather(open), reply))) {
      finish(PageResponse.error(503, "too many requests"), reply);
    }
  }

  private void finish(PageResponse answer, Consumer<PageResponse> reply) {
    metrics.scrapes.ended(answer.status());
    reply.accept(answer);
  }

  private PageResponse gather(boolean open) {
    StringWriter text = new StringWriter();
    try {
      if (open) {
        metrics.writeOpenMetrics(text);
      } else {
        metrics.write(text);
      }
    } catch (IOException | RuntimeException e) {
      return PageResponse.error(500, "metrics: " + e);
    }
    return PageResponse.ok(open ? OPEN_TYPE : TEXT_TYPE, text.toString());
  }

  /**
   * Returns the client's preference for a type, from 0 to 1 (RFC 9110, section 12.5.1). If the
   * header lists the type several times, the highest value counts.
   */
  static double weight(String accept, String type) {
    double best = 0;
    for (String range : accept.split(",", -1)) {
      String[] parts = range.split(";", -1);
      if (parts[0].strip().equalsIgnoreCase(type)) {
        best = Math.max(best, quality(parts));
      }
    }
    return best;
  }

  private static double quality(String[] parts) {
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].strip();
      if (parameter.startsWith("q=")) {
        try {
          return Double.parseDouble(parameter.substring(2));
        } catch (NumberFormatException e) {
          return 0; // an invalid preference counts as none
        }
      }
    }
    return 1;
  }
}
