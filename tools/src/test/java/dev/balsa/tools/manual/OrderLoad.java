package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Customers who keep ordering from some instances of the tutorial's application, whether these run
 * or not. The application numbers an order by counting the stored ones, so a lost order, a second
 * cluster and a lock with two holders all show as a number that is confirmed twice.
 */
final class OrderLoad implements AutoCloseable {

  private final HttpClient http = HttpClient.newHttpClient();
  private final ExecutorService customers = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> ordering = new ArrayList<>();
  private final List<Integer> confirmed = new CopyOnWriteArrayList<>();
  private final Map<Integer, Integer> latest = new ConcurrentHashMap<>();
  private final Map<Integer, String> problems = new ConcurrentHashMap<>();

  OrderLoad(ApplicationSite site, int... machines) throws IOException {
    for (int machine : machines) {
      HttpRequest order =
          HttpRequest.newBuilder(
                  URI.create("http://" + site.translate(machine, "127.0.0.1:8080") + "/orders"))
              .timeout(Duration.ofMinutes(1))
              .POST(HttpRequest.BodyPublishers.noBody())
              .build();
      ordering.add(
          customers.submit(
              () -> {
                while (!Thread.currentThread().isInterrupted()) {
                  send(machine, order);
                  Thread.sleep(100); // sets the rate, so that the instances still get to start
                }
                return null;
              }));
    }
  }

  private void send(int machine, HttpRequest order) throws InterruptedException {
    try {
      String answer = http.send(order, HttpResponse.BodyHandlers.ofString()).body().strip();
      if (answer.startsWith("order ")) {
        int number = Integer.parseInt(answer.substring("order ".length()));
        confirmed.add(number);
        latest.put(machine, number);
      } else {
        problems.put(machine, answer);
      }
    } catch (IOException down) {
      problems.put(machine, down.toString());
    }
  }

  /** Returns the highest number that has been confirmed. */
  int highest() {
    return confirmed.stream().mapToInt(Integer::intValue).max().orElse(0);
  }

  /** Waits until each of these machines has confirmed a new order, and checks all numbers. */
  void awaitOrdersFrom(int... machines) {
    int before = highest() + 1; // that one may have been stored already
    for (int machine : machines) {
      Eventually.value(
          "an order from machine " + machine,
          () -> List.of(latest.getOrDefault(machine, 0), problems.getOrDefault(machine, "")),
          _ -> latest.getOrDefault(machine, 0) > before);
    }
    List<Integer> numbers = confirmed.stream().sorted().toList();
    assertEquals(numbers.stream().distinct().toList(), numbers, "a number was confirmed twice");
  }

  @Override
  public void close() {
    ordering.forEach(each -> each.cancel(true));
    customers.close();
    http.shutdownNow();
    System.out.println(confirmed.size() + " orders were confirmed");
  }
}
