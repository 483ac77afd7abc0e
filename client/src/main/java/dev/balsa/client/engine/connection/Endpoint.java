package dev.balsa.client.engine.connection;

import static dev.balsa.client.engine.connection.FailoverPolicy.NEVER;

import dev.balsa.client.engine.connection.FailoverPolicy.Health;
import dev.balsa.client.engine.connection.FailoverPolicy.Phase;
import dev.balsa.client.engine.failure.ConnectionError;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.engine.transport.ChannelBuilder;
import dev.balsa.client.env.Recovery;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/**
 * An address and the connections to it: the current one, perhaps a spare that takes over if it
 * turns out healthy first, and earlier ones whose calls are still under way.
 *
 * <p>Only the timer replaces connections. It looks at their state at every tick, so a step that has
 * thrown is made up for by the next one.
 */
public final class Endpoint {

  private static final Consumer<Throwable> LEFT_TO_TICK =
      Recovery.logging(Endpoint.class, "failed to schedule the review of a connection");

  /** Limits by how much the connect timeout grows after failures. */
  private static final int MAX_HANDSHAKE_GROWTH = 9;

  /**
   * What the endpoints of a client have in common.
   *
   * @param onChange runs when a connection may have become usable or unusable
   */
  record Shared(
      ClientSettings settings,
      ChannelBuilder channels,
      ClientTimer timer,
      FailoverClock clock,
      Probes probes,
      Runnable onChange) {}

  private final String name;
  private final boolean standby;
  private final boolean inProcess;
  private final Shared shared;
  private final FailoverClock clock;

  /** All connections that are not closed yet. */
  private final Set<Connection> connections;

  private volatile Connection current;
  private volatile ConnectionError connectionError = ConnectionError.NONE;
  private volatile boolean reconnected;
  private volatile boolean closed;

  // Used only by the timer.
  private Connection spare;
  private int spares;
  private long spareAt = NEVER;
  private int failures;
  private long backoffEndNanos;
  private long connectingSince = NEVER;

  /** With which of a host name's addresses the next connection begins. */
  private int firstAddress;

  /**
   * @param standby whether this is another member, which stands in for one in this JVM
   */
  Endpoint(String name, boolean standby, Shared shared) {
    this.name = name;
    this.standby = standby;
    this.shared = shared;
    clock = shared.clock();
    inProcess = !standby && shared.settings().local().filter(own -> own.handles(name)).isPresent();
    connections = shared.settings().environment().newConcurrentSet();
    backoffEndNanos = nanoTime();
    // A client's first request does not wait for a probe.
    current = open(standby ? Health.DOUBTED : Health.HEALTHY);
  }

  String name() {
    return name;
  }

  public boolean isInProcess() {
    return inProcess;
  }

  /** The connection for new work, which may not be open. */
  public Connection connection() {
    return current;
  }

  /** Whether the first attempt to connect is under way. */
  boolean isConnectingFirst() {
    return !reconnected && current.phase() == Phase.CONNECTING;
  }

  /** Why the server is not connected, as far as known. */
  ConnectionError connectionError() {
    return connectionError;
  }

  void connectFailed(Status status) {
    connectionError = ConnectionError.of(status, connectionError);
  }

  void closedAfterHandshake() {
    connectionError = ConnectionError.closedAfterHandshake(name);
  }

  void connect() {
    current.follow();
    reviewSoon();
  }

  void connectionChanged() {
    shared.onChange().run();
    reviewSoon();
  }

  /** Saves waiting for the next tick. Never throws. */
  void reviewSoon() {
    Recovery.guard(Endpoint::scheduleReview, this, LEFT_TO_TICK);
  }

  private void scheduleReview() {
    shared.timer().execute(this::reviewAndReport);
  }

  private void reviewAndReport() {
    review();
    shared.onChange().run();
  }

  void beginTick() {
    connections.forEach(each -> each.health().beginTick());
  }

  /** Judges the connections, and replaces the current one if necessary. */
  void review() {
    if (closed) {
      return;
    }
    connections.removeIf(Connection::isClosed);
    connections.forEach(each -> each.review(current.isHealthy()));
    reviewSpare();
    if (current.phase() == Phase.DRAINING && nanoTime() - backoffEndNanos >= 0) {
      reconnect();
    }
    if (current.phase() == Phase.CONNECTING) {
      reviewHandshake();
    } else if (current.phase() == Phase.OPEN && current.hasWorked()) {
      connectionError = ConnectionError.NONE;
    }
  }

  private void reviewSpare() {
    if (current.isHealthy()) {
      spares = 0;
      dropSpare();
    } else if (spare != null && spare.isHealthy()) {
      current.retire();
      current = spare;
      spare = null;
    }
  }

  private void dropSpare() {
    if (spare != null) {
      spare.close();
      spare = null;
    }
  }

  private void reconnect() {
    reconnected = true;
    Connection ended = current;
    boolean worked = ended.hasWorked();
    boolean routine = worked && ended.health().state() == Health.HEALTHY;
    firstAddress += ended.isClosed() ? 1 : 0;
    try {
      current = open(routine ? Health.HEALTHY : Health.DOUBTED);
      connectingSince = NEVER;
      failures = worked ? 0 : failures + 1;
      current.follow();
    } catch (RuntimeException e) { // such as an unreadable certificate
      connectionError = new ConnectionError(String.valueOf(e.getMessage()), e);
      failures++;
    }
    if (failures > 0) {
      ClientSettings settings = shared.settings();
      long pause = settings.reconnect().nanos(failures, settings.environment().random());
      backoffEndNanos = nanoTime() + pause;
      ClientTimer.Alarm ignored = shared.timer().after(pause, this::reviewAndReport);
    }
  }

  /** The connect timeout grows with each failure, so that slow servers can be reached, too. */
  private void reviewHandshake() {
    if (nanoTime() - backoffEndNanos < 0) {
      return;
    }
    connectingSince = connectingSince == NEVER ? clock.now() : connectingSince;
    long factor = 2L * (1 + Math.min(failures, MAX_HANDSHAKE_GROWTH));
    Duration limit = shared.settings().connectTimeout().multipliedBy(factor);
    if (clock.since(connectingSince) > limit.toMillis() + FailoverClock.TICK_MILLIS) {
      connectionError =
          new ConnectionError("failed to connect within " + DurationText.of(limit), null);
      current.close();
    } else {
      current.connect();
    }
  }

  /**
   * Looks for another member if the policy says so. Called while no connection is healthy.
   *
   * @param openStandbys does that for a server in this JVM, where a spare would reach the same one
   */
  void search(int addresses, Runnable openStandbys) {
    Phase phase = current.phase();
    long since = phase == Phase.CONNECTING ? connectingSince : current.health().doubtedAt();
    long waited = since == NEVER ? 0 : clock.since(Math.max(since, spareAt));
    if (!clock.policy().opensSpare(phase, current.health().state(), addresses, waited, spares)) {
      return;
    }
    spareAt = clock.now();
    spares++;
    if (inProcess) {
      openStandbys.run();
    } else {
      dropSpare();
      firstAddress++;
      spare = open(Health.DOUBTED);
      spare.follow();
      spare.connect();
    }
  }

  private Connection open(Health initial) {
    Connection fresh =
        new Connection(this, shared.channels().open(name, standby, firstAddress), initial, shared);
    connections.add(fresh);
    if (closed) {
      fresh.close();
    }
    return fresh;
  }

  private long nanoTime() {
    return shared.settings().environment().nanoTime();
  }

  /** Closes all connections; the next review opens a new one. */
  void disconnect() {
    connections.forEach(Connection::close);
  }

  void close() {
    closed = true;
    disconnect();
  }

  /** Waits until all connections are closed, for which gRPC needs the event loops. */
  void awaitClosed(long millis) throws InterruptedException {
    for (Connection each : connections) {
      each.awaitClosed(millis);
    }
  }
}
