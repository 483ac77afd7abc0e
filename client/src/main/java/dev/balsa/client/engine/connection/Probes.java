package dev.balsa.client.engine.connection;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.ResponseHeader;
import dev.balsa.api.ServerError;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.WireExtension;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.env.Recovery;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The requests with which the client tests a connection. They are ordinary calls: a proxy would
 * answer an HTTP/2 ping itself, and etcd disconnects clients that send many.
 *
 * @param token returns the auth token, or null; a probe never waits for a login
 */
record Probes(ClientSettings settings, FailoverClock clock, Supplier<String> token) {

  private static final Consumer<Throwable> FAILED =
      Recovery.logging(Probes.class, "failed to probe a connection");

  /**
   * Tests the health with a linearizable read that needs no permission for any key. If a proxy does
   * not route that, it reads a key; a member's refusal is an answer, too.
   */
  void probe(Connection connection) {
    probe(connection, token.get(), (status, list) -> {});
  }

  /**
   * @param then receives the status and the list, which is null after an error, and has only a
   *     header if a key was read
   */
  void probe(Connection connection, String shown, BiConsumer<Status, MemberListResponse> then) {
    long sentAt = clock.now();
    connection.health().probeSent();
    BiConsumer<Status, MemberListResponse> judge =
        (status, list) -> {
          judge(connection, sentAt, status, list == null ? null : list.getHeader());
          then.accept(status, list);
        };
    MemberListRequest.Builder request = MemberListRequest.newBuilder().setLinearizable(true);
    WireExtension.WITH_FOUNDING_ID.set(request, 1);
    send(
        connection,
        ClusterGrpc.getMemberListMethod(),
        request.build(),
        GrpcCalls.headers(shown, true),
        timeoutNanos(),
        (status, response) -> {
          if (!RetryDecision.isMissingRoute(status) || !probeWithKey(connection, shown, judge)) {
            judge.accept(status, response);
          }
        });
  }

  private boolean probeWithKey(
      Connection connection, String shown, BiConsumer<Status, MemberListResponse> judge) {
    return send(
        connection,
        KVGrpc.getRangeMethod(),
        RangeRequest.newBuilder().setKey(settings.anyKey()).setCountOnly(true).build(),
        GrpcCalls.headers(shown, true),
        timeoutNanos(),
        (status, response) ->
            judge.accept(
                status,
                response == null
                    ? null
                    : MemberListResponse.newBuilder().setHeader(response.getHeader()).build()));
  }

  private long timeoutNanos() {
    return Math.max(settings.requestTimeout().toNanos(), settings.silenceLimit().toNanos());
  }

  /**
   * @param header null after an error
   */
  private static void judge(
      Connection connection, long sentAt, Status status, ResponseHeader header) {
    ConnectionHealth health = connection.health();
    health.probeEnded();
    if (header != null) {
      health.answeredBy(header);
    }
    if (status.isOk() || !RetryDecision.of(status, true).blamesServer()) {
      health.proven(sentAt); // a member checks for its leader before it checks the user
    } else if (ServerError.NO_LEADER.is(status)) {
      health.leaderLost();
    } else {
      health.suspect();
    }
  }

  /** Asks for a sign of life, which a member gives also while its disk or its cluster stalls. */
  void ping(Connection connection) {
    connection.health().pingSent(true);
    if (!requestStatus(connection, status -> {})) {
      connection.health().pingSent(false);
    }
  }

  /** Gets the reason why connecting has failed, which gRPC reports only to calls. */
  void fetchError(Connection connection, Consumer<Status> then) {
    requestStatus(connection, then);
  }

  /** Sends no token, because a member that lags waits for the login's entry in its log. */
  private boolean requestStatus(Connection connection, Consumer<Status> then) {
    return send(
        connection,
        MaintenanceGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        new Metadata(),
        timeoutNanos(),
        (status, response) -> then.accept(status));
  }

  /**
   * Returns false if sending has thrown, as the application's interceptors may.
   *
   * @param then receives the status and the response, which is null after an error
   */
  <Q, A> boolean send(
      Connection connection,
      MethodDescriptor<Q, A> method,
      Q request,
      Metadata headers,
      long nanos,
      BiConsumer<Status, A> then) {
    try {
      ClientCall<Q, A> call =
          GrpcCalls.asProbe(
              () ->
                  connection.newRequest(
                      method,
                      CallOptions.DEFAULT.withDeadline(
                          settings.environment().deadlineAfter(nanos))));
      call.start(new ProbeListener<>(connection.health(), then), headers);
      call.request(2);
      call.sendMessage(request);
      call.halfClose();
      return true;
    } catch (RuntimeException | Error notSent) {
      FAILED.accept(notSent);
      return false;
    }
  }

  private static final class ProbeListener<A> extends ClientCall.Listener<A> {
    private final ConnectionHealth health;
    private final BiConsumer<Status, A> then;
    private A response;

    private ProbeListener(ConnectionHealth health, BiConsumer<Status, A> then) {
      this.health = health;
      this.then = then;
    }

    @Override
    public void onMessage(A message) {
      response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (RetryDecision.hasArrived(status)) {
        health.messageArrived();
      }
      Recovery.guard(then, status, response, FAILED);
    }
  }
}
