package dev.balsa.server.api.pages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.platform.metrics.Metrics;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A scrape needs no credentials, and its task stays when its client hangs up. */
class WaitingScrapesTest {
  @Test
  void scrapesCannotFillTheQueueOfTheBackgroundThreads() {
    List<Runnable> queue = new ArrayList<>();
    List<Integer> statuses = new ArrayList<>();
    MetricsPage page = new MetricsPage(queue::add, new Metrics());
    Runnable scrape =
        () ->
            page.get(HttpQuery.of("GET", "/metrics", ""), answer -> statuses.add(answer.status()));

    for (int i = 0; i < 257; i++) {
      scrape.run();
    }
    queue.remove(0).run();
    scrape.run();

    assertEquals(List.of(503, 200), statuses);
    assertEquals(256, queue.size());
  }
}
