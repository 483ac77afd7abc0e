package dev.balsa.tools.clients;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Maintenance.MemberStatus;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.tools.clients.FailoverCluster.Access;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * One fault, with fresh clients. On each route, one client reads and writes, some only watch, and
 * some only keep a lease alive. A witness at a healthy member causes the events.
 */
final class FailoverRound implements AutoCloseable {
  /** Enough that one of each kind is likely to use the member that fails. */
  private static final int PASSIVE_CLIENTS = 6;

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int TICKS_PER_EVENT = 5;
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final long CATCH_UP_SECONDS = 3;

  /** That of Balsa's client; jetcd has none. */
  private static final long TIMEOUT_SECONDS = 10;

  private final FailoverCluster cluster;
  private final int victim;
  private final BalsaClient witness;
  private final String prefix = UUID.randomUUID() + "/";
  private final String eventKey = prefix + "event";
  private final List<Driver> drivers = new ArrayList<>();
  private final Map<Access, Clients> routes = new EnumMap<>(Access.class);

  /** When each event's put was sent, by the number of events before it. */
  private final Map<Integer, Long> sentNanos = new ConcurrentHashMap<>();

  private final AtomicLong electionNanos = new AtomicLong(Long.MAX_VALUE);

  /**
   * @param arrivals for each watcher, when it got each event
   */
  private record Clients(
      Driver requester, LongestWait reads, LongestWait writes, List<List<Long>> arrivals) {}

  FailoverRound(FailoverCluster cluster, int victim) {
    this.cluster = cluster;
    this.victim = victim;
    witness = cluster.connect((victim + 1) % FailoverCluster.MEMBERS);
  }

  void connect(Set<Access> chosen, Function<String, Driver> factory) throws Exception {
    for (Access route : chosen) {
      IntFunction<Driver> open =
          number -> {
            Driver driver = factory.apply(cluster.endpoints(route, number));
            drivers.add(driver);
            return driver;
          };
      List<List<Long>> arrivals = new ArrayList<>();
      for (int i = 0; i < PASSIVE_CLIENTS; i++) {
        List<Long> own = new CopyOnWriteArrayList<>();
        arrivals.add(own);
        var unused =
            open.apply(i)
                .watch(
                    eventKey, events -> own.addAll(Collections.nCopies(events, System.nanoTime())));
        open.apply(i).keepAlive(prefix + route + i, TTL);
      }
      routes.put(route, new Clients(open.apply(0), new LongestWait(), new LongestWait(), arrivals));
    }
  }

  void run(FailoverCluster.Fault fault, Duration duration)
      throws IOException, InterruptedException {
    load(WARM_UP, () -> {});
    routes.replaceAll(
        (route, warm) ->
            new Clients(warm.requester(), new LongestWait(), new LongestWait(), warm.arrivals()));
    long leader = status().await().leaderId();
    load(Duration.ofSeconds(1), this::causeEvent);
    long faultNanos = System.nanoTime();
    cluster.begin(fault, victim);
    load(
        duration,
        () -> {
          causeEvent();
          lookForSuccessor(leader, faultNanos);
        });
    cluster.end(fault, victim);
    for (Clients clients : routes.values()) {
      clients.reads().ended().join();
      clients.writes().ended().join();
    }
    TimeUnit.SECONDS.sleep(CATCH_UP_SECONDS);
  }

  /**
   * Sends at a fixed rate, without waiting for responses; the last requests are still under way.
   */
  private void load(Duration duration, Runnable atWitness) throws InterruptedException {
    long start = System.nanoTime();
    String key = prefix + "key";
    for (long tick = 0; tick * TICK_NANOS < duration.toNanos(); tick++) {
      TimeUnit.NANOSECONDS.sleep(start + tick * TICK_NANOS - System.nanoTime());
      for (Clients clients : routes.values()) {
        clients.reads().time(() -> limited(clients.requester().get(key)));
        clients.writes().time(() -> limited(clients.requester().put(key, "value")));
      }
      if (tick % TICKS_PER_EVENT == 0) {
        atWitness.run();
      }
    }
  }

  private static CompletableFuture<?> limited(CompletableFuture<?> reply) {
    return reply.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /** The event of a put that fails is not timed, because it may not exist. */
  private void causeEvent() {
    long now = System.nanoTime();
    var unused =
        witness
            .kv()
            .put(Put.of(eventKey, "").returningPrevious())
            .thenAccept(
                put ->
                    sentNanos.put(
                        put.previous().map(KeyValue::version).orElse(0L).intValue(), now));
  }

  private Reply<MemberStatus> status() {
    return witness.maintenance().status(witness.endpoints().get(0));
  }

  private void lookForSuccessor(long leader, long faultNanos) {
    var unused =
        status()
            .thenAccept(
                status -> {
                  if (status.leaderId() != 0 && status.leaderId() != leader) {
                    electionNanos.accumulateAndGet(System.nanoTime() - faultNanos, Math::min);
                  }
                });
  }

  /** The cells of a route's row, from the election to the lost leases. */
  List<String> figures(Access route) {
    Clients clients = routes.get(route);
    LongestWait events = new LongestWait();
    for (List<Long> arrivals : clients.arrivals()) {
      sentNanos.forEach(
          (number, sent) -> {
            boolean missed = number >= arrivals.size();
            events.add((missed ? System.nanoTime() : arrivals.get(number)) - sent, missed);
          });
    }
    long leases = witness.kv().get(Get.prefix(prefix + route)).await().count();
    long election = electionNanos.get();
    return List.of(
        election == Long.MAX_VALUE ? "-" : String.format(Locale.ROOT, "%.1f", election / 1e9),
        clients.reads().seconds(),
        clients.reads().failures(),
        clients.writes().seconds(),
        clients.writes().failures(),
        events.seconds(),
        events.failures(),
        (PASSIVE_CLIENTS - leases) + " of " + PASSIVE_CLIENTS);
  }

  @Override
  public void close() {
    drivers.forEach(Driver::close);
    witness.close();
  }
}
