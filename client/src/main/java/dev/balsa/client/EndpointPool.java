package dev.balsa.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The client's endpoints: selects the server for each request and keeps the requests that wait for
 * a connection. Thread-safe.
 */
final class EndpointPool {

  /** The maximum number of requests that wait for a connection. */
  private static final int MAX_WAITING = 10_000;

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long CLOSING_MILLIS = 2_000;

  private final ClientSettings settings;
  private final ChannelBuilder channels;
  private final ClientTimer timer;
  private final Runnable onConnect;
  private final Runnable onReconnect;
  private final AtomicInteger nextIndex;
  private final ConcurrentLinkedQueue<Waiter> waiters = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final List<Consumer<Throwable>> transportListeners = new CopyOnWriteArrayList<>();
  private volatile Endpoint[] all = {};
  private volatile Endpoint[] ready = {};
  private volatile List<Retired> retired = List.of();
  private volatile boolean closed;

  /** Whether connections may still use an event loop that has died. Used only by the timer. */
  private boolean transportFailed;

  /** Whether a server was connected at some time. Guarded by this. */
  private boolean wasConnected;

  /**
   * @param onConnect runs when a server is connected, before any request is sent to it
   * @param onReconnect likewise, but only after all connections were lost
   */
  EndpointPool(
      ClientSettings settings, ClientTimer timer, Runnable onConnect, Runnable onReconnect) {
    this.onConnect = onConnect;
    this.onReconnect = onReconnect;
    this.settings = settings;
    this.timer = timer;
    nextIndex = new AtomicInteger(settings.environment().random().nextInt());
    channels = new ChannelBuilder(settings);
    try {
      replace(settings.endpoints());
    } catch (RuntimeException e) {
      channels.close();
      throw e;
    }
    ClientTimer.Alarm ignored = timer.every(TICK_NANOS, this::tick);
  }

  /** Adds a listener for the death of an event loop, whose streams never report their end. */
  void onTransportFailure(Consumer<Throwable> listener) {
    transportListeners.add(listener);
  }

  private void tick() {
    transportFailed |= channels.dropBrokenEventLoops();
    if (transportFailed) {
      Arrays.stream(all).forEach(Endpoint::reconnect);
      Throwable cause = new IllegalStateException("an event loop of the client has died");
      transportListeners.forEach(each -> each.accept(cause));
      transportFailed = false;
    }
    tickRetired();
    Arrays.stream(all).forEach(Endpoint::tick);
  }

  /** A removed server, on which requests may finish. Its streams move when it is closed. */
  private record Retired(Endpoint endpoint, long closeNanos) {}

  private void tickRetired() {
    long now = settings.environment().nanoTime();
    for (Retired each : retired) {
      if (now - each.closeNanos() < 0) {
        each.endpoint().tick();
      } else {
        each.endpoint().close();
        synchronized (this) {
          retired = retired.stream().filter(other -> !other.equals(each)).toList();
        }
      }
    }
  }

  /** A request that waits for a connection. */
  private final class Waiter {
    private final Runnable go;
    private ClientTimer.Alarm alarm;
    private boolean gone;

    private Waiter(Runnable go) {
      this.go = go;
    }

    private synchronized boolean leave() {
      if (gone) {
        return false;
      }
      gone = true;
      if (alarm != null) {
        alarm.cancel();
      }
      waiting.decrementAndGet();
      return true;
    }
  }

  /**
   * Selects a connected server in round-robin order, preferring those without a recent failure.
   *
   * @param avoid the server that failed last, selected only if there is no other; may be null
   * @return null if none is connected
   */
  Endpoint pick(Endpoint avoid) {
    Endpoint[] candidates = ready;
    if (candidates.length == 1) {
      return candidates[0];
    }
    Endpoint lastResort = null;
    int first = (nextIndex.getAndIncrement() & Integer.MAX_VALUE);
    for (int i = 0; i < candidates.length; i++) {
      Endpoint candidate = candidates[(first + i) % candidates.length];
      if (candidate != avoid && !candidate.isPenalized()) {
        return candidate;
      }
      if (lastResort == null || lastResort == avoid) {
        lastResort = candidate;
      }
    }
    return lastResort;
  }

  /**
   * Selects a server for a read or a watch, preferring a healthy one in the client's zone.
   *
   * @param avoid as for {@link #pick}
   * @return null if none is connected
   */
  Endpoint pickForReading(Endpoint avoid) {
    if (!settings.zone().isEmpty()) {
      Endpoint[] candidates = ready;
      int first = nextIndex.getAndIncrement() & Integer.MAX_VALUE;
      for (int i = 0; i < candidates.length; i++) {
        Endpoint candidate = candidates[(first + i) % candidates.length];
        if (candidate != avoid && isPreferred(candidate)) {
          return candidate;
        }
      }
    }
    return pick(avoid);
  }

  private static boolean isPreferred(Endpoint candidate) {
    return candidate.isInClientZone() && !candidate.isPenalized();
  }

  /** Whether there is a healthy server in the client's zone. */
  boolean hasServerInClientZone() {
    return Arrays.stream(ready).anyMatch(EndpointPool::isPreferred);
  }

  /** The connected servers. */
  List<Endpoint> ready() {
    return List.of(ready);
  }

  /** Returns the server with this name, or null. */
  Endpoint named(String name) {
    String uniform = normalize(name);
    for (Endpoint each : all) {
      if (each.name().equals(uniform)) {
        return each;
      }
    }
    return null;
  }

  List<String> names() {
    return Arrays.stream(all).map(Endpoint::name).toList();
  }

  /** Why no server is connected: the address and the error of each. */
  ConnectionError connectionError() {
    var outage = settings.local().flatMap(LocalChannelFactory::outage);
    if (outage.isPresent() && outage.get().fallback().isEmpty()) {
      return new ConnectionError(outage.get().reason(), outage.get().cause().orElse(null));
    }
    List<String> texts = new ArrayList<>();
    outage.ifPresent(local -> texts.add(local.reason()));
    Throwable cause = null;
    for (Endpoint each : all) {
      ConnectionError its = each.connectionError();
      texts.add(each.name() + ": " + (its.text().isEmpty() ? "no response" : its.text()));
      cause = cause == null ? its.cause() : cause;
    }
    return new ConnectionError(String.join("; ", texts), cause);
  }

  /** Describes the cluster if it seems to have no quorum; otherwise empty. */
  Optional<String> missingQuorum() {
    Optional<String> known = settings.local().flatMap(LocalChannelFactory::missingQuorum);
    List<Endpoint> connected = ready();
    if (known.isPresent()
        || connected.isEmpty()
        || !connected.stream().allMatch(Endpoint::isLeaderless)) {
      return known;
    }
    return Optional.of(
        Arrays.stream(all)
            .map(
                each ->
                    each.name() + (connected.contains(each) ? " has no leader" : " is unreachable"))
            .sorted()
            .collect(Collectors.joining(", ", "no quorum: ", "")));
  }

  int size() {
    return all.length;
  }

  /**
   * Runs {@code go} when a server is connected, or {@code late} after a timeout.
   *
   * @return false if too many requests are waiting already; then neither will run
   */
  boolean whenReady(long maxNanos, Runnable go, Runnable late) {
    if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
      return false;
    }
    Waiter waiter = new Waiter(go);
    waiter.alarm =
        timer.after(
            maxNanos,
            () -> {
              waiters.remove(waiter);
              if (waiter.leave()) {
                late.run();
              }
            });
    waiters.add(waiter);
    if (ready.length > 0 || closed) {
      wakeAll();
    }
    return true;
  }

  private void changed() {
    synchronized (this) {
      Endpoint[] now = Arrays.stream(all).filter(Endpoint::isReady).toArray(Endpoint[]::new);
      if (!ready().containsAll(List.of(now))) {
        onConnect.run();
      }
      if (wasConnected && ready.length == 0 && now.length > 0) {
        onReconnect.run();
      }
      wasConnected |= now.length > 0;
      ready = now;
    }
    if (ready.length > 0) {
      wakeAll();
    }
  }

  /**
   * Lets the requests that wait for a connection try again. Each gets one attempt: repeating one
   * that has to wait again would keep this thread from making the connection.
   */
  void wakeAll() {
    List<Waiter> woken = new ArrayList<>();
    for (Waiter each = waiters.poll(); each != null; each = waiters.poll()) {
      woken.add(each);
    }
    for (Waiter each : woken) {
      if (each.leave()) {
        each.go.run();
      }
    }
  }

  /** Replaces the endpoints. Connections to endpoints that stay in the list are kept. */
  void replace(List<String> typed) {
    List<String> names = typed.stream().flatMap(this::each).distinct().toList();
    if (names.isEmpty()) {
      throw new IllegalArgumentException(
          "at least one endpoint is required, such as http://127.0.0.1:2379");
    }
    List<Endpoint> fresh = new ArrayList<>();
    synchronized (this) {
      if (closed) {
        return;
      }
      Map<String, Endpoint> old = new LinkedHashMap<>();
      Arrays.stream(all).forEach(each -> old.put(each.name(), each));
      List<Endpoint> next = new ArrayList<>();
      try {
        for (String name : names) {
          Endpoint endpoint = old.remove(name);
          if (endpoint == null) {
            endpoint = new Endpoint(name, channels, settings, timer, this::changed);
            fresh.add(endpoint);
          }
          next.add(endpoint);
        }
      } catch (RuntimeException e) { // such as an unreadable certificate
        fresh.forEach(Endpoint::close);
        throw e;
      }
      // Clients with the same list should not all start with the same server.
      Collections.shuffle(next, settings.environment().random());
      long closeNanos = settings.environment().nanoTime() + settings.requestTimeout().toNanos();
      List<Retired> removed = new ArrayList<>(retired);
      old.values().forEach(each -> removed.add(new Retired(each, closeNanos)));
      // Both change or neither does, even if memory runs out.
      all = next.toArray(Endpoint[]::new);
      retired = removed;
    }
    fresh.forEach(Endpoint::connect);
    changed();
  }

  /**
   * Splits a comma-separated list of endpoints. With a custom channel factory, names are opaque.
   */
  private Stream<String> each(String typed) {
    return settings.channels().isPresent()
        ? Stream.of(typed)
        : Address.each(typed).map(this::normalize);
  }

  /** Normalizes an endpoint, so that different spellings of an address are one server. */
  private String normalize(String name) {
    return settings.channels().isPresent() ? name : Address.parse(name).toString();
  }

  boolean isClosed() {
    return closed;
  }

  /** Closes every connection and wakes the waiting requests, which then fail. */
  void close() {
    Endpoint[] last;
    synchronized (this) {
      closed = true;
      last = all;
      ready = new Endpoint[0];
    }
    for (Endpoint each : last) {
      each.close();
    }
    retired.forEach(each -> each.endpoint().close());
    wakeAll();
    try {
      for (Endpoint each : last) {
        each.awaitClosed(CLOSING_MILLIS);
      }
      for (Retired each : retired) {
        each.endpoint().awaitClosed(CLOSING_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    channels.close();
  }
}
