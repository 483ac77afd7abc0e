package dev.balsa.client.engine.call;

import dev.balsa.api.WriteId;
import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.connection.FailoverPolicy;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.restore.RestoreDetector;
import java.util.concurrent.TimeUnit;

/**
 * The one condition for "may be sent", for each call in the queue that has room. It also asks for
 * what a call lacks: a login, a ticket or an alarm. Part of the {@link DispatchCore}.
 */
final class SendCondition {

  private final EndpointPool endpoints;
  private final TokenCache tokens;
  private final RestoreDetector restores;
  private final RequestQueue queue;
  private final SendingTurn turn;
  private final WriteOrder order;
  private final NextAlarm alarm;
  private boolean loggingIn;

  SendCondition(
      EndpointPool endpoints,
      TokenCache tokens,
      RestoreDetector restores,
      RequestQueue queue,
      SendingTurn turn,
      WriteOrder order,
      NextAlarm alarm) {
    this.endpoints = endpoints;
    this.tokens = tokens;
    this.restores = restores;
    this.queue = queue;
    this.turn = turn;
    this.order = order;
    this.alarm = alarm;
  }

  /** Returns the next attempt of a call, or null if it has to wait. */
  Attempt<?, ?> attemptOf(Call<?, ?> call, Step step) {
    Request<?, ?> request = call.request;
    call.awaitsLogin = false;
    if (call.failures > 0 && waitsUntil(call.wakeNanos, step)) {
      return null; // for the pause before a retry
    }
    if (request.target() == null && !endpoints.isConnected()) {
      return null; // for a connection
    }
    String token = token(request, step);
    if (token == null) {
      call.awaitsLogin = true;
      return null;
    }
    boolean ordered = call.isUnsentWrite();
    if (ordered && (queue.hasUnsentWriteBefore(call) || !turn.allows(step))) {
      return null; // for earlier writes to be sent
    }
    Connection connection =
        call.tokenRefused && request.target() == null
            ? endpoints.ifReady(tokens.issuerOf(token))
            : null;
    if (connection == null) {
      connection = connection(request, ordered && endpoints.size() == 1 ? null : call.failedOn);
    }
    if (connection == null || (!connection.isHealthy() && waitsForHealth(call, step))) {
      return null; // for a healthy connection
    }
    if (ordered && order.holdsBack(connection, token)) {
      return null; // for earlier writes with another connection or token to end
    }
    if (call.identity != null
        && !call.identity.prepare(
            call.mayHaveHadEffect(), call.endNanos(), restores.position(), step)) {
      return null; // for a ticket
    }
    return attempt(call, connection, token);
  }

  /**
   * The same for a new read that is not in the queue, and would pass all that wait there. It
   * changes nothing, and may be called without the monitor.
   */
  <Q, A> Attempt<Q, A> attemptOfNewRead(Call<Q, A> read) {
    String token = tokens.current();
    Connection connection = queue.hasRoom() ? connection(read.request, null) : null;
    return token == null || connection == null ? null : attempt(read, connection, token);
  }

  /** Returns a second attempt beside a late one, or null if it has to wait for the next tick. */
  Attempt<?, ?> copyOf(Attempt<?, ?> late, Step step) {
    Connection other = connection(late.call.request, late.connection);
    String token = token(late.call.request, step);
    return token == null || other == null || !other.isHealthy()
        ? null
        : attempt(late.call, other, token);
  }

  void loginEnded() {
    loggingIn = false;
  }

  /** Whether a login will end the wait of this call, with a better reason than a timeout. */
  boolean endsWithLogin(Call<?, ?> call) {
    return call.awaitsLogin && loggingIn;
  }

  private boolean waitsUntil(long nanos, Step step) {
    boolean waits = nanos - step.nowNanos > 0;
    if (waits) {
      alarm.require(nanos, step);
    }
    return waits;
  }

  private boolean waitsForHealth(Call<?, ?> call, Step step) {
    long millis = FailoverPolicy.writeDelay(call.request.timeout().toMillis());
    return call.request.isOrderedWrite()
        && waitsUntil(call.sinceNanos + TimeUnit.MILLISECONDS.toNanos(millis), step);
  }

  /** Null if a login is needed first. A serializable read needs no quorum, and a login does. */
  private String token(Request<?, ?> request, Step step) {
    String token = request.withToken() ? tokens.current() : request.token();
    if (token != null) {
      return token;
    }
    if (!loggingIn) {
      step.add(new Effect.LogIn());
      loggingIn = true;
    }
    return request.isSerializable() ? tokens.suspect() : null;
  }

  /**
   * Returns null if no connection is open.
   *
   * @param avoid where the request has just failed or waited; may be null
   */
  private Connection connection(Request<?, ?> request, Connection avoid) {
    if (request.target() != null) {
      return request.target().connection();
    }
    return request.isRead() ? endpoints.pickForReading(avoid) : endpoints.pickForWriting(avoid);
  }

  <Q, A> Attempt<Q, A> attempt(Call<Q, A> call, Connection connection, String token) {
    WriteId id = call.identity == null ? null : call.identity.id();
    return new Attempt<>(
        call,
        connection,
        GrpcCalls.headers(token, requiresLeader(call.request, connection)),
        token,
        id,
        id == null ? restores.position() : call.identity.before(),
        endpoints.clock().now());
  }

  /**
   * Whether a member without a leader should reject the request, so that another member gets it. It
   * would otherwise keep the request for seconds and then report an unknown outcome. If no
   * connection is healthy, as during an election, the member may keep the request until that ends.
   */
  private boolean requiresLeader(Request<?, ?> request, Connection connection) {
    return request.target() == null
        && connection.isHealthy()
        && (!request.isRead() || (endpoints.size() > 1 && !request.isSerializable()));
  }
}
