package dev.balsa.client.engine.connection;

import com.google.protobuf.Empty;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.ServerError;
import dev.balsa.api.WriteId;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.failure.RetryDecision.Advice;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.env.Recovery;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Asks a connection for its {@link ClusterIdentity}, with a probe and a request for a ticket. Both
 * are linearizable, so only a cluster with a leader answers.
 *
 * @param then is called on any thread, and not at all if sending has thrown
 */
record IdentityQuery(Probes probes, Connection connection, Consumer<Outcome> then) {

  private static final Consumer<Throwable> FAILED =
      Recovery.logging(IdentityQuery.class, "failed to ask a server for its cluster");

  /** How a query has ended. */
  sealed interface Outcome {}

  /**
   * The member has named its cluster.
   *
   * @param complete false if a later query may learn the founding
   */
  record Answered(ClusterIdentity identity, boolean complete, String token) implements Outcome {}

  /** The member or a proxy does not tell this client. */
  record Refused() implements Outcome {}

  /** The member cannot answer now, and its connection is suspect. */
  record Unavailable() implements Outcome {}

  private record Ticket(Status status, WriteId id) {}

  void send(String token) {
    send(token, probes.settings().user().isPresent());
  }

  private void send(String token, boolean mayLogIn) {
    CompletableFuture<Ticket> ticket = new CompletableFuture<>();
    boolean sent =
        probes.send(
            connection,
            WriteMethods.getTicketMethod(),
            Empty.getDefaultInstance(),
            GrpcCalls.headers(token, true),
            probes.settings().silenceLimit().toNanos(), // a proxy may never answer it
            (status, answer) ->
                ticket.complete(
                    new Ticket(
                        status,
                        answer == null ? null : WriteId.decode(answer.getValue().toByteArray()))));
    if (!sent) {
      ticket.complete(new Ticket(Status.UNKNOWN, null));
    }
    probes.probe(
        connection,
        token,
        (status, header) -> {
          if (header != null) {
            Recovery.whenDone(
                ticket,
                (got, never) -> answered(header.getClusterId(), got, token, mayLogIn),
                FAILED);
          } else if (mayLogIn && refusesToken(status)) {
            logIn();
          } else {
            failed(status);
          }
        });
  }

  private void answered(long clusterId, Ticket ticket, String token, boolean mayLogIn) {
    if (mayLogIn && refusesToken(ticket.status())) {
      logIn();
      return;
    }
    long founding = ticket.id() == null ? 0 : ticket.id().epoch();
    boolean complete = founding != 0 || ticket.status().getCode() == Status.Code.UNIMPLEMENTED;
    then.accept(new Answered(new ClusterIdentity(clusterId, founding), complete, token));
  }

  private static boolean refusesToken(Status status) {
    return !status.isOk() && RetryDecision.of(status, true).advice() == Advice.LOG_IN;
  }

  /** Another cluster refuses the client's token, but may well know its user. */
  private void logIn() {
    ClientSettings settings = probes.settings();
    boolean sent =
        probes.send(
            connection,
            AuthGrpc.getAuthenticateMethod(),
            AuthenticateRequest.newBuilder()
                .setName(settings.user().orElseThrow())
                .setPassword(settings.password())
                .build(),
            new Metadata(),
            settings.requestTimeout().toNanos(),
            (status, login) -> {
              if (login != null) {
                send(login.getToken(), false);
              } else if (ServerError.AUTH_NOT_ENABLED.is(status)) {
                send("", false);
              } else {
                failed(status);
              }
            });
    if (!sent) {
      then.accept(new Refused());
    }
  }

  private void failed(Status status) {
    if (RetryDecision.of(status, true).blamesServer()) {
      connection.health().doubt();
      connection.health().suspect();
      then.accept(new Unavailable());
    } else {
      then.accept(new Refused());
    }
  }
}
