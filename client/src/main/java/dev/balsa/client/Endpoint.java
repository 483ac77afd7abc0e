package dev.balsa.client;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * A server, the connection to it and its health.
 *
 * <p>It connects by itself and reconnects with exponential backoff. If a connection looks alive but
 * delivers nothing although a response is due, the endpoint sends a status request; if that is not
 * answered either, it replaces the connection, which fails the pending calls so that they can be
 * retried on another server. It sends no HTTP/2 pings, so servers cannot reject it for sending too
 * many.
 */
final class Endpoint {

  /** A connection that ends sooner than this counts as a failure. */
  private static final long STABLE_CONNECTION_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * When a server that could not handle a request is asked whether it knows a leader. Until it
   * does, it is used only if there is no other.
   */
  private static final long PENALTY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How many times longer streams may be silent than unary requests. */
  private static final int STREAM_SILENCE_FACTOR = 4;

  /** Limits by how much the connect timeout grows after failures. */
  private static final int MAX_HANDSHAKE_GROWTH = 9;

  private final String name;
  private final ChannelBuilder channels;
  private final Backoff backoff;
  private final ClientTimer timer;
  private final ClientEnvironment environment;
  private final Runnable onChange;
  private final long silenceLimitNanos;
  private final long handshakeLimitNanos;

  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicInteger streams = new AtomicInteger();

  /** Replaced channels that are not closed yet. */
  private final Set<ManagedChannel> replaced;

  private volatile ManagedChannel channel;

  /** A channel whose state is no longer followed, because a step has thrown; else null. */
  private volatile ManagedChannel broken;

  private volatile ConnectivityState state = ConnectivityState.IDLE;
  private volatile ConnectionError connectionError = ConnectionError.NONE;
  private volatile long lastResponseNanos;

  /** Since when requests have been waiting without a pause. */
  private volatile long requestsSinceNanos;

  private volatile boolean penalized;
  private volatile boolean leaderless;
  private volatile long penaltyEndNanos;
  private volatile boolean near;
  private volatile boolean elsewhere;
  private volatile boolean located;
  private volatile long locatedNanos;
  private long stateSinceNanos;
  private int failures;
  private boolean probing;
  private boolean closed;

  Endpoint(
      String name,
      ChannelBuilder channels,
      ClientSettings settings,
      ClientTimer timer,
      Runnable onChange) {
    this.name = name;
    this.channels = channels;
    this.backoff = settings.reconnect();
    this.timer = timer;
    this.onChange = onChange;
    silenceLimitNanos = settings.silenceLimit().toNanos();
    handshakeLimitNanos = settings.connectTimeout().multipliedBy(2).toNanos();
    environment = settings.environment();
    replaced = environment.newConcurrentSet();
    long now = environment.nanoTime();
    lastResponseNanos = now;
    requestsSinceNanos = now;
    penaltyEndNanos = now;
    locatedNanos = now;
    stateSinceNanos = now;
    channel = channels.open(name);
  }

  String name() {
    return name;
  }

  boolean isReady() {
    return state == ConnectivityState.READY;
  }

  /** Why the server is not connected, as far as known. */
  ConnectionError connectionError() {
    return connectionError;
  }

  /** Whether the server knew no leader when it was last asked. */
  boolean isLeaderless() {
    return leaderless;
  }

  boolean isPenalized() {
    return penalized;
  }

  /**
   * Makes other servers preferred until this one, which could not handle a request, knows a leader.
   * A member that is cut off from the others would otherwise delay every request that it gets.
   */
  void penalize() {
    if (!penalized) { // else further failures would put off the status request
      startPenalty();
    }
  }

  private void startPenalty() {
    penaltyEndNanos = environment.nanoTime() + PENALTY_NANOS;
    penalized = true;
  }

  /** Whether the server is known to be in the client's zone and able to serve reads. */
  boolean isInClientZone() {
    return near;
  }

  /**
   * Whether the zone has to be checked: after each new connection, and then at this interval unless
   * the server is in another zone.
   */
  boolean needsLocating(long intervalNanos) {
    return !located || (!elsewhere && environment.nanoTime() - locatedNanos > intervalNanos);
  }

  /**
   * Records the zone of the server.
   *
   * @param inOwnZone whether it is in the client's zone and able to serve reads
   * @param inOtherZone whether it reported another zone, which stays valid for this connection
   */
  void locate(boolean inOwnZone, boolean inOtherZone) {
    near = inOwnZone;
    elsewhere = inOtherZone;
    locatedNanos = environment.nanoTime();
    located = true;
  }

  /** Notes that the server has sent something. */
  void responseReceived() {
    lastResponseNanos = environment.nanoTime();
  }

  /** Starts a unary call. */
  <Q, A> ClientCall<Q, A> newRequest(MethodDescriptor<Q, A> method, CallOptions options) {
    return channel.newCall(method, options);
  }

  /** Notes that a response is due. The caller must call {@link #requestDone} when the call ends. */
  void requestSent() {
    if (requests.getAndIncrement() == 0) {
      requestsSinceNanos = environment.nanoTime();
    }
  }

  void requestDone() {
    requests.decrementAndGet();
  }

  /** Starts a streaming call. The caller must call {@link #streamDone} when it ends. */
  <Q, A> ClientCall<Q, A> newStream(MethodDescriptor<Q, A> method) {
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    if (streams.getAndIncrement() == 0) {
      responseReceived();
    }
    return call;
  }

  void streamDone() {
    streams.decrementAndGet();
  }

  void connect() {
    monitor(channel);
  }

  /** Replaces the connection, whatever its state. */
  void reconnect() {
    replaceConnection(channel, false);
    synchronized (this) {
      probing = false;
    }
  }

  private void monitor(ManagedChannel monitored) {
    try {
      ConnectivityState now = monitored.getState(false);
      enter(monitored, now);
      if (now != ConnectivityState.SHUTDOWN) {
        monitored.notifyWhenStateChanged(now, () -> monitor(monitored));
      }
    } catch (Throwable thrown) {
      markBroken(monitored);
      Recovery.log(Endpoint.class, "failed to follow a connection; it will be replaced", thrown);
    }
  }

  private void enter(ManagedChannel monitored, ConnectivityState entered) {
    long now = environment.nanoTime();
    long backoffNanos = 0;
    synchronized (this) {
      if (closed || monitored != channel) {
        return;
      }
      boolean wasStable =
          state == ConnectivityState.READY && now - stateSinceNanos >= STABLE_CONNECTION_NANOS;
      if (wasStable) {
        failures = 0;
      } else if (state == ConnectivityState.READY
          || entered == ConnectivityState.TRANSIENT_FAILURE) {
        failures++;
      }
      if (failures > 0) {
        backoffNanos = backoff.nanos(failures, environment.random());
      }
      state = entered;
      stateSinceNanos = now;
    }
    switch (entered) {
      case IDLE -> timer.after(backoffNanos, () -> monitored.getState(true));
      // gRPC would retry by itself with its own backoff, for a while even after it was told to be
      // idle. Only a new channel waits until it is told to connect. It also resolves the host name
      // and reads the certificates again.
      case TRANSIENT_FAILURE -> timer.execute(() -> fetchConnectionError(monitored));
      case READY -> {
        connectionError = ConnectionError.NONE;
        located = false;
        responseReceived();
      }
      default -> {}
    }
    onChange.run();
  }

  /** Checks timeouts; called periodically by the timer. */
  void tick() {
    ManagedChannel suspect;
    synchronized (this) {
      long now = environment.nanoTime();
      boolean silent = isSilent(now);
      suspect = channel;
      if (suspect == broken) {
        failures++;
      } else if (state == ConnectivityState.CONNECTING
          && now - stateSinceNanos > handshakeLimit()) {
        failures++;
        connectionError =
            new ConnectionError(
                "failed to connect within " + DurationText.of(Duration.ofNanos(handshakeLimit())),
                null);
      } else if (state == ConnectivityState.READY && !probing && (silent || isPenaltyOver(now))) {
        timer.execute(() -> probe(suspect, silent));
        probing = true;
        return;
      } else {
        return;
      }
    }
    replaceConnection(suspect, false);
  }

  /**
   * The connect timeout, which grows with each failure so that slow servers can be reached, too.
   */
  private long handshakeLimit() {
    return handshakeLimitNanos * (1 + Math.min(failures, MAX_HANDSHAKE_GROWTH));
  }

  private boolean isSilent(long now) {
    long silence = now - lastResponseNanos;
    // Each request has the whole limit, but does not make up for streams that hear nothing.
    return (requests.get() > 0 && Math.min(silence, now - requestsSinceNanos) > silenceLimitNanos)
        || (streams.get() > 0 && silence > STREAM_SILENCE_FACTOR * silenceLimitNanos);
  }

  /**
   * Whether nothing was received lately and there are no streams that a new connection would
   * interrupt. Requests that time out early would otherwise never make the server count as silent.
   */
  private boolean isUnused() {
    return streams.get() == 0 && environment.nanoTime() - lastResponseNanos > silenceLimitNanos;
  }

  private boolean isPenaltyOver(long now) {
    return penalized && now - penaltyEndNanos >= 0;
  }

  /**
   * Checks whether the server responds and knows a leader.
   *
   * @param silent whether a response to something else is overdue; then the connection is replaced
   *     if there is none to this request either, not even an error
   */
  private void probe(ManagedChannel suspect, boolean silent) {
    try {
      requestStatus(suspect, (status, response) -> probed(suspect, silent, status, response));
    } catch (RuntimeException | Error notSent) { // thrown by one of the application's interceptors
      synchronized (this) {
        probing = false;
      }
      Recovery.log(Endpoint.class, "failed to send a status request", notSent);
    }
  }

  /** Sends a request to get the connection error, which gRPC reports only to calls. */
  private void fetchConnectionError(ManagedChannel failed) {
    try {
      requestStatus(
          failed,
          (status, response) -> {
            if (!isReady()) {
              connectionError = ConnectionError.of(status, connectionError);
              replaceConnection(failed, true);
            }
          });
    } catch (RuntimeException | Error notSent) { // thrown by one of the application's interceptors
      replaceConnection(failed, true);
      Recovery.log(Endpoint.class, "failed to send a status request", notSent);
    }
  }

  /**
   * @param then receives the status and the response, which is null after an error
   */
  private void requestStatus(ManagedChannel target, BiConsumer<Status, StatusResponse> then) {
    ClientCall<StatusRequest, StatusResponse> call =
        target.newCall(
            MaintenanceGrpc.getStatusMethod(),
            CallOptions.DEFAULT.withDeadline(environment.deadlineAfter(silenceLimitNanos)));
    call.start(
        new ClientCall.Listener<>() {
          private StatusResponse response;

          @Override
          public void onMessage(StatusResponse message) {
            response = message;
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            try {
              then.accept(status, response);
            } catch (Throwable thrown) {
              markBroken(target);
              Recovery.log(Endpoint.class, "failed to handle a status response", thrown);
            }
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(StatusRequest.getDefaultInstance());
    call.halfClose();
  }

  private void probed(
      ManagedChannel suspect, boolean silent, Status status, StatusResponse response) {
    synchronized (this) {
      probing = false;
    }
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      if (silent || isSilent(environment.nanoTime()) || isUnused()) {
        replaceConnection(suspect, false);
      }
      return;
    }
    if (isTransportFailure(status)) {
      replaceConnection(suspect, true);
    }
    responseReceived();
    leaderless = response != null && response.getLeader() == 0;
    if (leaderless) {
      startPenalty();
    } else if (isPenaltyOver(environment.nanoTime())) {
      penalized = false;
    }
  }

  /**
   * Whether the transport has thrown; an error from a server has no cause. A full heap can leave a
   * connection open in a state in which every call ends like this.
   */
  private static boolean isTransportFailure(Status status) {
    return status.getCause() != null
        && (status.getCode() == Status.Code.UNKNOWN || status.getCode() == Status.Code.INTERNAL);
  }

  /**
   * Replaces the connection. Calls on the old one fail and can be retried on other servers.
   *
   * @param drain whether they first get the silence limit to finish: a server that shuts down
   *     refuses new connections, but still answers on the old one
   */
  private void replaceConnection(ManagedChannel suspect, boolean drain) {
    ManagedChannel fresh = channels.open(name);
    synchronized (this) {
      if (closed || suspect != channel) {
        fresh.shutdownNow();
        return;
      }
      replaced.add(suspect);
      channel = fresh;
      state = ConnectivityState.IDLE;
      stateSinceNanos = environment.nanoTime();
    }
    try {
      onChange.run();
      timer.execute(
          () -> {
            suspect.shutdown();
            timer.after(drain ? silenceLimitNanos : 0, () -> closeReplaced(suspect));
            monitor(fresh);
          });
    } catch (Throwable thrown) {
      markBroken(fresh);
      closeReplaced(suspect);
      throw thrown;
    }
  }

  /** A failure on a channel that was replaced must not hide one on its successor. */
  private synchronized void markBroken(ManagedChannel failed) {
    if (failed == channel) {
      broken = failed;
    }
  }

  private void closeReplaced(ManagedChannel old) {
    old.shutdownNow();
    replaced.remove(old);
  }

  void close() {
    synchronized (this) {
      closed = true;
      state = ConnectivityState.SHUTDOWN;
    }
    replaced.forEach(ManagedChannel::shutdownNow);
    channel.shutdownNow();
  }

  /** Waits until all connections are closed, for which gRPC needs the event loops. */
  void awaitClosed(long millis) throws InterruptedException {
    for (ManagedChannel old : replaced) {
      boolean ignored = old.awaitTermination(millis, TimeUnit.MILLISECONDS);
    }
    boolean ignored = channel.awaitTermination(millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public String toString() {
    return name + " (" + state + ")";
  }
}
