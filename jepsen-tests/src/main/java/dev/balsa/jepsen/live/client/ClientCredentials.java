package dev.balsa.jepsen.live.client;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/**
 * Authenticates calls to one member once clients have an account. It obtains a token before the
 * first call, and a new one when the member no longer knows it. Thread-safe.
 */
final class ClientCredentials implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Verifying a password hash is expensive, so it may take long on a busy machine. */
  private static final int MAX_LOG_IN_SECONDS = 30;

  private volatile LiveConnections.Account account;

  /** Null if there is none, or the member no longer knows it. */
  private volatile String token;

  void belongTo(LiveConnections.Account user) {
    account = user;
    token = null;
  }

  void forget() {
    token = null;
  }

  @Override
  public <A, B> ClientCall<A, B> interceptCall(
      MethodDescriptor<A, B> method, CallOptions options, Channel next) {
    ClientCall<A, B> call = next.newCall(method, options);
    if (account == null || method.equals(AuthGrpc.getAuthenticateMethod())) {
      return call;
    }
    String last = token; // another call may reset it at any time
    String known = last == null ? logIn(next) : last;
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<B> listener, Metadata headers) {
        headers.put(TOKEN, known);
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                if (status.getCode() == Status.Code.UNAUTHENTICATED) {
                  forget();
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  private synchronized String logIn(Channel member) {
    String last = token;
    if (last == null) {
      last =
          AuthGrpc.newBlockingStub(member)
              .withDeadlineAfter(MAX_LOG_IN_SECONDS, TimeUnit.SECONDS)
              .authenticate(
                  AuthenticateRequest.newBuilder()
                      .setName(account.name())
                      .setPassword(account.password())
                      .build())
              .getToken();
      token = last;
    }
    return last;
  }
}
