package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.api.LeaseGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** A rival creates a key just before {@code putIfAbsent}, whose revocation then fails. */
@BalsaTest
class LostClaimTest {

  private static final Status BUSY = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: busy");

  private final RequestTap tap = new RequestTap();

  @Test
  void theOutcomeIsUnknownWhileAnUnansweredAttemptCanStillCreateTheKey(EmbeddedBalsa balsa) {
    tap.loseNextTransactionResponse();
    assertThrows(OutcomeUnknownException.class, () -> claim(balsa, "unanswered", BUSY));
  }

  @Test
  void aCallWhoseAttemptWasAnsweredHasLost(EmbeddedBalsa balsa) {
    assertFalse(claim(balsa, "answered", BUSY));
  }

  @Test
  void aCallWhoseLeaseIsGoneAlreadyHasLost(EmbeddedBalsa balsa) {
    tap.loseNextTransactionResponse();
    Status gone = Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");
    assertFalse(claim(balsa, "gone", gone));
  }

  private boolean claim(EmbeddedBalsa balsa, String key, Status revocation) {
    ClientInterceptor rival =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if (method.equals(LeaseGrpc.getLeaseGrantMethod())) {
              balsa.client().kv().put(key, "rival").await();
            }
            ClientCall<Q, A> call = next.newCall(method, options);
            return method.equals(LeaseGrpc.getLeaseRevokeMethod())
                ? endingWith(revocation, call)
                : call;
          }
        };
    try (BalsaClient client = balsa.clientBuilder().interceptors(tap, rival).build()) {
      return client.kv().putIfAbsent(key, "mine").await();
    }
  }

  private static <Q, A> ClientCall<Q, A> endingWith(Status status, ClientCall<Q, A> call) {
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status real, Metadata trailers) {
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
