package dev.balsa.comparison.failover;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.comparison.process.Place;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;

/**
 * An application that reads, writes, watches and keeps a lease through its own member. It prints 0
 * after its first write, and then answers each command on standard input with a number.
 */
public final class FailoverInstance {

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final long CATCH_UP_SECONDS = 3;

  private final EmbeddedBalsa balsa;
  private final BalsaClient client;

  /** Its value is the time at which its put began. */
  private final String key;

  private final String leasedKey;
  private final LongAccumulator longestRequest = new LongAccumulator(Math::max, 0);
  private final LongAccumulator latestEvent = new LongAccumulator(Math::max, 0);
  private volatile long lastPutNanos;
  private volatile CompletableFuture<Void> lastEvent = new CompletableFuture<>();

  private FailoverInstance(Place place) {
    balsa =
        EmbeddedBalsa.builder()
            .join(String.join(",", place.addresses()))
            .port(place.port(place.index(), 0))
            .clientPort(place.port(place.index(), 1))
            .directory(place.directory())
            .start();
    client = balsa.client();
    key = "key/" + place.index();
    leasedKey = "leased/" + place.index();
    client.leases().grant(TTL).await().put(leasedKey, "").await();
    client
        .watches()
        .listen(
            Watch.key(key),
            batch -> batch.events().forEach(event -> arrived(event.kv().valueText())))
        .started()
        .await();
  }

  /** Takes the words of a {@link Place}. */
  public static void main(String[] args) {
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      FailoverInstance instance = new FailoverInstance(Place.parse(List.of(args)));
      System.out.println(0);
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        System.out.println(instance.answer(line.split(" ", -1)));
      }
    } catch (Exception | Error e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1); // the member's threads would keep the process alive
    }
    Runtime.getRuntime().halt(0);
  }

  private long answer(String[] command) throws Exception {
    return switch (command[0]) {
      case "leads" -> balsa.member(0).isLeader() ? 1 : 0;
      case "load" -> load(Duration.ofMillis(Long.parseLong(command[1])));
      case "request" -> longestRequest.get();
      case "event" -> latestEvent.get();
      case "lost" -> client.kv().get(leasedKey).await().isPresent() ? 0 : 1;
      default -> throw new IllegalArgumentException("unknown command " + command[0]);
    };
  }

  /** Sends at a fixed rate, without waiting for responses, and returns how many have failed. */
  private long load(Duration duration) throws Exception {
    longestRequest.reset();
    latestEvent.reset();
    List<CompletableFuture<Boolean>> successes = new ArrayList<>();
    long startNanos = System.nanoTime();
    for (long tick = 0; tick * TICK_NANOS < duration.toNanos(); tick++) {
      TimeUnit.NANOSECONDS.sleep(startNanos + tick * TICK_NANOS - System.nanoTime());
      successes.add(timed(() -> client.kv().get(key)));
      successes.add(timed(() -> client.kv().put(key, Long.toString(System.nanoTime()))));
    }
    long failures = successes.stream().filter(success -> !success.join()).count();
    awaitEvents();
    return failures;
  }

  private CompletableFuture<Boolean> timed(Supplier<CompletableFuture<?>> request) {
    long startNanos = System.nanoTime();
    return request
        .get()
        .handle(
            (result, failure) -> {
              longestRequest.accumulate(System.nanoTime() - startNanos);
              return failure == null;
            });
  }

  /** Events keep their order, so all have arrived when that of one more put has. */
  private void awaitEvents() throws Exception {
    lastEvent = new CompletableFuture<>();
    lastPutNanos = System.nanoTime();
    client.kv().put(key, Long.toString(lastPutNanos)).await();
    lastEvent.get(CATCH_UP_SECONDS, TimeUnit.SECONDS);
  }

  private void arrived(String value) {
    long putNanos = Long.parseLong(value);
    latestEvent.accumulate(System.nanoTime() - putNanos);
    if (putNanos == lastPutNanos) {
      lastEvent.complete(null);
    }
  }
}
