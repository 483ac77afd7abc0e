package dev.balsa.client.engine.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.balsa.client.engine.connection.FailoverPolicy.Phase;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.settings.LocalMember;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.engine.transport.Address;
import dev.balsa.client.engine.transport.ChannelBuilder;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The client's endpoints: selects the connection for each request, and applies the {@link
 * FailoverPolicy} at each tick. Thread-safe.
 */
public final class EndpointPool {

  private static final long CLOSING_MILLIS = 2_000;

  private final ClientSettings settings;
  private final ChannelBuilder channels;
  private final ClientTimer timer;
  private final FailoverClock clock;
  private final Endpoint.Shared shared;
  private final Supplier<String> token;
  private final IdentityCheck identities;
  private final List<WaitingWork> work = new CopyOnWriteArrayList<>();
  private final Runnable onConnect;
  private final Runnable onReconnect;
  private final AtomicInteger nextIndex;
  private final List<Runnable> tickListeners = new CopyOnWriteArrayList<>();
  private volatile Endpoint[] all = {};

  /** Other members, while the one in this JVM runs but is not healthy. */
  private volatile List<Endpoint> standbys = List.of();

  private volatile Connection[] open = {};

  /** The open connections that the {@link IdentityCheck} lets take work. */
  private volatile Connection[] ready = {};

  private volatile Connection lastForWriting;
  private volatile List<Retired> retired = List.of();
  private volatile boolean closed;

  /** Whether connections may still use an event loop that has died. Used only by the timer. */
  private boolean transportFailed;

  /** Whether a server was connected at some time. */
  @GuardedBy("this")
  private boolean wasConnected;

  /**
   * @param token see {@link Probes}
   * @param onConnect runs when a server is connected, before any request is sent to it
   * @param onReconnect likewise, but only after all connections were lost
   * @param onCluster learns of the cluster behind several endpoints, before any work is sent there
   */
  public EndpointPool(
      ClientSettings settings,
      ClientTimer timer,
      Supplier<String> token,
      Runnable onConnect,
      Runnable onReconnect,
      Consumer<ClusterIdentity> onCluster) {
    this.token = token;
    this.onConnect = onConnect;
    this.onReconnect = onReconnect;
    this.settings = settings;
    this.timer = timer;
    nextIndex = new AtomicInteger(settings.environment().random().nextInt());
    channels = new ChannelBuilder(settings);
    clock = new FailoverClock(settings, timer, this::tick);
    Probes probes = new Probes(settings, clock, token);
    identities = new IdentityCheck(probes, timer, onCluster, this::changed);
    shared = new Endpoint.Shared(settings, channels, timer, clock, probes, this::changed);
    try {
      replace(settings.endpoints());
    } catch (RuntimeException e) {
      channels.close();
      throw e;
    }
    clock.start();
  }

  /** Adds work for the ticks to look after. */
  public void supervise(WaitingWork more) {
    work.add(more);
  }

  /** Adds a task for the end of each tick. */
  public void afterEachTick(Runnable task) {
    tickListeners.add(task);
  }

  public FailoverClock clock() {
    return clock;
  }

  private synchronized List<Endpoint> everyEndpoint() {
    List<Endpoint> every = new ArrayList<>(Arrays.asList(all));
    every.addAll(standbys);
    retired.forEach(each -> every.add(each.endpoint()));
    return every;
  }

  private void tick() {
    closeRetired();
    List<Endpoint> every = everyEndpoint();
    transportFailed |= channels.dropBrokenEventLoops();
    if (transportFailed) {
      every.forEach(Endpoint::disconnect);
      Throwable cause = new IllegalStateException("an event loop of the client has died");
      work.forEach(each -> each.recover(cause));
      transportFailed = false;
    }
    every.forEach(Endpoint::beginTick);
    work.forEach(WaitingWork::reportWaits);
    identities.reportWaits(List.of(open));
    doubtUnproven();
    every.forEach(Endpoint::review);
    if (!standbys.isEmpty() && Arrays.stream(all).anyMatch(own -> own.connection().isHealthy())) {
      retireStandbys();
    }
    changed();
    if (hasHealthy()) {
      work.forEach(WaitingWork::failOver);
    } else {
      for (Endpoint each : all) {
        each.search(all.length, this::openStandbys);
      }
    }
    tickListeners.forEach(Runnable::run);
  }

  /**
   * Has the quiet connections probed as soon as one is silent. Its work would otherwise try the
   * other silent members one after another.
   */
  private void doubtUnproven() {
    Connection[] connections = open;
    for (Connection silent : connections) {
      if (silent.health().hasLateProbe()) {
        for (Connection other : connections) {
          other.health().doubtUnlessProvenSince(silent.health().doubtedAt());
        }
      }
    }
  }

  private void openStandbys() {
    for (String url : settings.local().orElseThrow().otherMembers()) {
      if (standbys.stream().noneMatch(each -> each.name().equals(url))) {
        Endpoint other;
        synchronized (this) {
          if (closed) {
            return;
          }
          other = new Endpoint(url, true, shared);
          standbys = Stream.concat(standbys.stream(), Stream.of(other)).toList();
        }
        other.connect();
      }
    }
  }

  private synchronized void retireStandbys() {
    retired = retiredWith(standbys);
    standbys = List.of();
  }

  private List<Retired> retiredWith(Iterable<Endpoint> removed) {
    long closeNanos = settings.environment().nanoTime() + settings.requestTimeout().toNanos();
    List<Retired> more = new ArrayList<>(retired);
    removed.forEach(each -> more.add(new Retired(each, closeNanos)));
    return more;
  }

  /** A removed server, on which requests may finish. Its streams move when it is closed. */
  private record Retired(Endpoint endpoint, long closeNanos) {}

  private void closeRetired() {
    long now = settings.environment().nanoTime();
    for (Retired each : retired) {
      if (now - each.closeNanos() >= 0) {
        each.endpoint().close();
        synchronized (this) {
          retired = retired.stream().filter(other -> !other.equals(each)).toList();
        }
      }
    }
  }

  /**
   * Selects one of the best open connections, in round-robin order.
   *
   * @param avoid where the work has just failed or waited; may be null
   * @return null if none is open
   */
  public Connection pick(Connection avoid) {
    return best(avoid, false);
  }

  /** Like {@link #pick}, for a read or a watch, which prefer the client's zone. */
  public Connection pickForReading(Connection avoid) {
    return best(avoid, !settings.zone().isEmpty());
  }

  /**
   * Like {@link #pick}, for a write. With one endpoint, writes stay on one connection for their
   * order, also while several members stand in for an embedded one.
   */
  public Connection pickForWriting(Connection avoid) {
    if (all.length > 1 || ready.length <= 1) {
      return pick(avoid);
    }
    Connection last = lastForWriting;
    if (last == null || last == avoid || !last.isHealthy() || !ready().contains(last)) {
      last = pick(avoid);
      lastForWriting = last;
    }
    return last;
  }

  private Connection best(Connection avoid, boolean nearby) {
    Connection[] candidates = ready;
    if (token.get() == null && Arrays.stream(candidates).noneMatch(Connection::isHealthy)) {
      candidates = open; // for the login, without which the others do not name their cluster
    }
    if (candidates.length == 1) {
      return candidates[0];
    }
    Connection best = null;
    int bestRank = Integer.MAX_VALUE;
    int first = nextIndex.getAndIncrement();
    for (int i = 0; i < candidates.length && bestRank > 0; i++) {
      Connection each = candidates[Math.floorMod(first + i, candidates.length)];
      ConnectionHealth health = each.health();
      boolean far = nearby && !each.location().isNear();
      int rank = FailoverPolicy.rank(health.state(), health.isProbing(), each == avoid, far);
      if (rank < bestRank) {
        best = each;
        bestRank = rank;
      }
    }
    return best;
  }

  private boolean hasHealthy() {
    return Arrays.stream(open).anyMatch(Connection::isHealthy);
  }

  /** Whether there is a healthy server in the client's zone. */
  public boolean hasServerInClientZone() {
    return Arrays.stream(ready).anyMatch(each -> each.isHealthy() && each.location().isNear());
  }

  /** The connections that take new work. */
  public List<Connection> ready() {
    return List.of(ready);
  }

  /** Returns a connection if it takes new work; otherwise null, also for null. */
  public Connection ifReady(Connection connection) {
    return connection != null && ready().contains(connection) ? connection : null;
  }

  /** Whether a connection is open, but not known to lead to the client's cluster. */
  public boolean isUnidentified(Connection connection) {
    return ready.length != open.length
        && List.of(open).contains(connection)
        && !ready().contains(connection);
  }

  /** Why requests for any server fail; null unless the endpoints lead to different clusters. */
  public Failure conflict() {
    return identities.conflict();
  }

  /** See {@link dev.balsa.client.env.EndpointWait}. */
  public void awaitConnections(Duration limit) {
    identities.awaitConnections(limit.toMillis());
    boolean unused = updateReady();
  }

  /** Sends the queries of the {@link IdentityCheck} that are due, as after a login. */
  public void identify() {
    if (all.length > 1 && identities.hasQueries(List.of(open))) {
      timer.execute(() -> identities.ask(List.of(open)));
    }
  }

  /** Returns the server with this name, or null. */
  public Endpoint named(String name) {
    String uniform = normalize(name);
    return Stream.of(all).filter(each -> each.name().equals(uniform)).findAny().orElse(null);
  }

  public List<String> names() {
    return Arrays.stream(all).map(Endpoint::name).toList();
  }

  /** Says why requests fail. */
  public Outages outages() {
    return new Outages(settings.local(), List.of(all), List.of(open));
  }

  /** Null unless the member in this JVM is down for good and no other one can be used. */
  public Failure permanentOutage() {
    LocalMember.Outage outage = settings.local().flatMap(LocalMember::outage).orElse(null);
    return outage != null && outage.permanent() && !outage.hasFallback()
        ? new Failure(Kind.UNAVAILABLE, outage.reason(), outage.cause())
        : null;
  }

  public int size() {
    return all.length;
  }

  /** Whether some connection is open. */
  public boolean isConnected() {
    return open.length > 0;
  }

  private void changed() {
    if (updateReady() || hasHealthy()) {
      wakeAll();
    }
  }

  /** Returns whether waiting work has more connections now, or has to fail. */
  private synchronized boolean updateReady() {
    List<Connection> now = new ArrayList<>();
    for (Endpoint each : all) {
      now.add(each.connection());
    }
    for (Endpoint each : standbys) {
      if (each.connection().health().wasProven()) {
        now.add(each.connection());
      }
    }
    now.removeIf(each -> closed || each.phase() != Phase.OPEN);
    List<Connection> before = List.of(open);
    boolean added = !before.containsAll(now);
    if (added) {
      onConnect.run();
      if (wasConnected && Collections.disjoint(before, now)) {
        onReconnect.run();
      }
      wasConnected = true;
    }
    List<Connection> usable = now;
    if (all.length > 1) {
      usable = identities.select(now, Arrays.stream(all).anyMatch(Endpoint::isConnectingFirst));
    } else {
      identities.reset();
    }
    added |= !ready().containsAll(usable);
    open = now.toArray(Connection[]::new);
    ready = usable.toArray(Connection[]::new);
    identify();
    return added || conflict() != null;
  }

  /** Lets the work that waits for a connection try again. */
  public void wakeAll() {
    work.forEach(WaitingWork::recheck);
  }

  /** Replaces the endpoints. Connections to endpoints that stay in the list are kept. */
  public void replace(List<String> typed) {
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
            endpoint = new Endpoint(name, false, shared);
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
      List<Retired> removed = retiredWith(old.values());
      // Both change or neither does, even if memory runs out.
      all = next.toArray(Endpoint[]::new);
      retired = removed;
    }
    fresh.forEach(Endpoint::connect);
    if (updateReady()) {
      Recovery.run(timer::execute, (Runnable) this::wakeAll); // the caller may hold a monitor
    }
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

  /** Closes every connection and wakes the waiting work, which then fails. */
  public void close() {
    List<Endpoint> last;
    synchronized (this) {
      closed = true;
      last = everyEndpoint();
      open = new Connection[0];
      ready = open;
    }
    for (Endpoint each : last) {
      each.close();
    }
    wakeAll();
    try {
      for (Endpoint each : last) {
        each.awaitClosed(CLOSING_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    channels.close();
  }
}
