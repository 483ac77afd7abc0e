package dev.balsa.client.engine.connection;

import dev.balsa.api.DirectCallOption;
import dev.balsa.client.engine.connection.FailoverPolicy.Health;
import dev.balsa.client.engine.connection.FailoverPolicy.Load;
import dev.balsa.client.engine.connection.FailoverPolicy.Phase;
import dev.balsa.client.engine.connection.FailoverPolicy.Step;
import dev.balsa.client.env.Recovery;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One connection to an {@link Endpoint}. Thread-safe.
 *
 * <p>It has a gRPC channel of its own, which is not used to connect again: what is known about one
 * connection says nothing about the next. A new channel also resolves the host name and reads the
 * certificates again, and follows the client's backoff instead of gRPC's.
 */
public final class Connection {

  /** A connection that ends sooner than this, and without an answer, counts as a failure. */
  private static final long STABLE_MILLIS = 1_000;

  private final Endpoint endpoint;
  private final ManagedChannel channel;
  private final Channel intercepted;
  private final FailoverClock clock;
  private final ConnectionHealth health;
  private final Probes probes;
  private final CallOptions requestOptions;
  private final CallOptions streamOptions;
  private final MemberZone location = new MemberZone();
  private final MemberCluster cluster = new MemberCluster();
  private final MemberVersion version;
  private final RequestLimit requestLimit;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger streams = new AtomicInteger();
  private final Consumer<Throwable> notFollowed = this::notFollowed;

  // Written under the monitor.
  private volatile Phase phase = Phase.CONNECTING;
  private volatile long phaseSince;
  private volatile long openedAt = FailoverPolicy.NEVER;

  private volatile boolean refused;
  private volatile boolean closedByServer;
  private volatile boolean closed;

  /** Used only by the timer. */
  private boolean shutDown;

  Connection(Endpoint endpoint, ManagedChannel channel, Health initial, Endpoint.Shared shared) {
    this.endpoint = endpoint;
    this.channel = channel;
    version = new MemberVersion(endpoint.isInProcess());
    Connection previous = endpoint.connection();
    requestLimit = new RequestLimit(previous == null ? null : previous.requestLimit);
    intercepted =
        ClientInterceptors.interceptForward(
            ClientInterceptors.intercept(channel, new WriteIdInterceptor()),
            shared.settings().interceptors());
    clock = shared.clock();
    probes = shared.probes();
    health = new ConnectionHealth(clock, initial, endpoint::reviewSoon);
    streamOptions = CallOptions.DEFAULT.withStreamTracerFactory(new ByteTracer());
    requestOptions =
        endpoint.isInProcess()
            ? DirectCallOption.OPTIONS
            : shared.settings().channels().isPresent()
                ? DirectCallOption.OPTIONS.withStreamTracerFactory(new ByteTracer())
                : streamOptions;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  public String name() {
    return endpoint.name();
  }

  public ConnectionHealth health() {
    return health;
  }

  public MemberZone location() {
    return location;
  }

  MemberCluster cluster() {
    return cluster;
  }

  public MemberVersion version() {
    return version;
  }

  public RequestLimit requestLimit() {
    return requestLimit;
  }

  public Phase phase() {
    return phase;
  }

  /** Whether the connection takes new work, and nothing speaks against it. */
  public boolean isHealthy() {
    return phase == Phase.OPEN && health.state() == Health.HEALTHY;
  }

  /** Whether a quorum has answered, or the connection has lasted; a handshake says little. */
  boolean hasWorked() {
    return health.wasProven() || clock.since(openedAt) >= STABLE_MILLIS;
  }

  public CallOptions requestOptions() {
    return requestOptions;
  }

  public <Q, A> ClientCall<Q, A> newRequest(MethodDescriptor<Q, A> method, CallOptions options) {
    return intercepted.newCall(method, options);
  }

  /** Notes that a response is due. The caller must call {@link #requestDone} when the call ends. */
  public void requestSent() {
    requests.incrementAndGet();
  }

  public void requestDone() {
    requests.decrementAndGet();
  }

  /** Starts a streaming call. The caller must call {@link #streamDone} when it ends. */
  public <Q, A> ClientCall<Q, A> newStream(MethodDescriptor<Q, A> method) {
    ClientCall<Q, A> call = intercepted.newCall(method, streamOptions);
    streams.incrementAndGet();
    return call;
  }

  public void streamDone() {
    streams.decrementAndGet();
  }

  /** Starts to follow the channel's state. Never throws. */
  void follow() {
    changedFrom(ConnectivityState.IDLE);
  }

  void connect() {
    ConnectivityState ignored = channel.getState(true);
  }

  private void changedFrom(ConnectivityState before) {
    Recovery.guard(Connection::readState, this, before, notFollowed);
  }

  private void readState(ConnectivityState before) {
    ConnectivityState now = channel.getState(false);
    refused = now == ConnectivityState.TRANSIENT_FAILURE;
    if (refused
        || before == ConnectivityState.READY
        || now == ConnectivityState.SHUTDOWN
        || (now == ConnectivityState.IDLE && before == ConnectivityState.CONNECTING)) {
      closedByServer = now == ConnectivityState.IDLE;
      advance(Phase.DRAINING);
    } else {
      if (now == ConnectivityState.READY) {
        advance(Phase.OPEN);
      }
      channel.notifyWhenStateChanged(now, () -> changedFrom(now));
    }
    if (phase != Phase.CONNECTING) {
      endpoint.connectionChanged();
    }
  }

  private void notFollowed(Throwable thrown) {
    advance(Phase.DRAINING);
    Recovery.log(Connection.class, "failed to follow a connection; it will be replaced", thrown);
  }

  /** Phases only follow each other in their order. */
  private synchronized void advance(Phase next) {
    if (next.compareTo(phase) > 0) {
      phaseSince = clock.now();
      if (next == Phase.OPEN) {
        openedAt = phaseSince;
        health.connected();
      }
      phase = next;
    }
  }

  /** Lets the calls under way finish; the connection is closed after the last one. */
  void retire() {
    if (phase == Phase.CONNECTING) {
      close();
    } else {
      advance(Phase.REPLACED);
    }
  }

  /** Has the connection replaced as after a GOAWAY. */
  public void drain() {
    advance(Phase.DRAINING);
    endpoint.reviewSoon();
  }

  /** Does what the policy says. Called by the timer. */
  void review(boolean addressWorks) {
    Phase now = phase;
    if (now == Phase.DRAINING && !shutDown) {
      if (refused) {
        probes.fetchError(this, endpoint::connectFailed);
      } else if (closedByServer && !hasWorked() && !endpoint.isInProcess()) {
        endpoint.closedAfterHandshake();
      }
      channel.shutdown();
      shutDown = true;
    }
    FailoverPolicy policy = clock.policy();
    Step step = policy.judgeHealth(now, health.healthFacts());
    take(step);
    if (step == Step.DOUBT) {
      take(policy.judgeHealth(now, health.healthFacts()));
    }
    Load load = requests.get() > 0 ? Load.REQUESTS : streams.get() > 0 ? Load.STREAMS : Load.NONE;
    FailoverPolicy.LifeFacts life = health.lifeFacts(load, addressWorks);
    take(policy.judgeLife(now, clock.since(phaseSince), life));
    if (!isHealthy() || (load != Load.NONE && life.idle() > policy.streamCheckInterval())) {
      clock.wake();
    }
  }

  private void take(Step step) {
    switch (step) {
      case KEEP -> {}
      case DOUBT -> health.doubt();
      case SUSPECT -> health.suspect();
      case PROBE -> probes.probe(this);
      case PING -> probes.ping(this);
      case CLOSE -> close();
    }
  }

  /** Fails the calls under way. */
  void close() {
    advance(Phase.DRAINING);
    health.doubt();
    health.suspect();
    channel.shutdownNow();
    closed = true;
  }

  /** Whether the client has closed the connection, as opposed to the network or the server. */
  boolean isClosed() {
    return closed;
  }

  void awaitClosed(long millis) throws InterruptedException {
    boolean ignored = channel.awaitTermination(millis, TimeUnit.MILLISECONDS);
  }

  /** Reports each frame of a message, long before a slow link has delivered all of it. */
  private final class ByteTracer extends ClientStreamTracer.Factory {
    private final ClientStreamTracer tracer =
        new ClientStreamTracer() {
          @Override
          public void inboundWireSize(long bytes) {
            health.bytesArrived();
          }
        };

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return tracer;
    }
  }
}
