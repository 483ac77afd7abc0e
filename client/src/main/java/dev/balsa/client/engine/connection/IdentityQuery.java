package dev.balsa.client.engine.connection;

import com.google.protobuf.Empty;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.Member;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.ServerError;
import dev.balsa.api.WireExtension;
import dev.balsa.api.WriteId;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.failure.RetryDecision.Advice;
import dev.balsa.client.engine.settings.ClientSettings;
import dev.balsa.client.env.Recovery;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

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
   * @param members their IDs; empty unless the list is known to be linearizable
   * @param complete false if a later query may learn the epoch
   */
  record Answered(ClusterIdentity identity, Set<Long> members, boolean complete, String token)
      implements Outcome {}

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
        (status, list) -> {
          if (list != null) {
            Recovery.whenDone(ticket, (got, never) -> answered(list, got, token, mayLogIn), FAILED);
          } else if (mayLogIn && refusesToken(status)) {
            logIn();
          } else {
            failed(status);
          }
        });
  }

  private void answered(MemberListResponse list, Ticket ticket, String token, boolean mayLogIn) {
    if (mayLogIn && refusesToken(ticket.status())) {
      logIn();
      return;
    }
    long founding = WireExtension.FOUNDING_ID.varintIn(list).orElse(0L);
    long epoch = ticket.id() == null ? 0 : ticket.id().epoch();
    // Only Balsa's list counts: etcd 3.4 and etcd's proxy ignore that it has to be linearizable.
    Set<Long> members =
        founding != 0 || ticket.status().isOk()
            ? list.getMembersList().stream()
                .map(Member::getID)
                .collect(Collectors.toUnmodifiableSet())
            : Set.of();
    ClusterIdentity identity =
        new ClusterIdentity(list.getHeader().getClusterId(), founding, epoch);
    boolean complete = epoch != 0 || ticket.status().getCode() == Status.Code.UNIMPLEMENTED;
    then.accept(new Answered(identity, members, complete, token));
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
