package dev.balsa.server.client;

import dev.balsa.api.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;

/** Holds back the responses to a client's transactions, so that later writes have to wait. */
final class TransactionGate implements ClientInterceptor {

  private volatile CompletableFuture<Void> opened = CompletableFuture.completedFuture(null);
  private volatile CompletableFuture<Void> reached = new CompletableFuture<>();

  /** The result completes when a response is held back. */
  CompletableFuture<Void> close() {
    reached = new CompletableFuture<>();
    opened = new CompletableFuture<>();
    return reached;
  }

  void open() {
    opened.complete(null);
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              private boolean transaction;

              @Override
              public void onMessage(A message) {
                transaction = message instanceof TxnResponse;
                super.onMessage(message);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                if (transaction) {
                  CompletableFuture<Void> held = reached;
                  var unused = opened.thenRun(() -> super.onClose(status, trailers));
                  held.complete(null);
                } else {
                  super.onClose(status, trailers);
                }
              }
            },
            headers);
      }
    };
  }
}
