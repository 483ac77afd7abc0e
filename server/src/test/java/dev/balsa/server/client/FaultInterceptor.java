package dev.balsa.server.client;

import dev.balsa.api.TxnRequest;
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
import java.util.concurrent.atomic.AtomicReference;

/** Makes a client's calls throw, or keeps one of its transactions for the test to send late. */
final class FaultInterceptor implements ClientInterceptor {

  /** The steps of a call that can throw. */
  enum Step {
    CREATE,
    START,
    SEND,
    HALF_CLOSE,
    RECEIVE
  }

  private record Fault(String method, Step step, boolean once, CompletableFuture<Void> thrown) {}

  private final AtomicReference<Fault> fault = new AtomicReference<>();
  private final AtomicReference<CompletableFuture<TxnRequest>> delayed = new AtomicReference<>();

  /** The result completes when the step of a method, such as {@code Txn}, has thrown. */
  CompletableFuture<Void> throwOnce(String method, Step step) {
    CompletableFuture<Void> thrown = new CompletableFuture<>();
    fault.set(new Fault(method, step, true, thrown));
    return thrown;
  }

  void throwAlways(String method, Step step) {
    fault.set(new Fault(method, step, false, new CompletableFuture<>()));
  }

  /** The next transaction ends with an unknown outcome, and goes to the result instead. */
  CompletableFuture<TxnRequest> delayNextTransaction() {
    CompletableFuture<TxnRequest> request = new CompletableFuture<>();
    delayed.set(request);
    return request;
  }

  private void at(String method, Step step) {
    Fault next = fault.get();
    if (next != null
        && next.method().equals(method)
        && next.step() == step
        && (!next.once() || fault.compareAndSet(next, null))) {
      next.thrown().complete(null);
      throw new OutOfMemoryError("thrown by the test");
    }
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    String name = method.getBareMethodName();
    if (name.equals("Ticket")) {
      return new OlderCluster().interceptCall(method, options, next);
    }
    at(name, Step.CREATE);
    CompletableFuture<TxnRequest> kept = name.equals("Txn") ? delayed.getAndSet(null) : null;
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        at(name, Step.START);
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onMessage(A message) {
                at(name, Step.RECEIVE);
                super.onMessage(message);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(kept == null ? status : Status.UNAVAILABLE, trailers);
              }
            },
            headers);
      }

      @Override
      public void sendMessage(Q message) {
        at(name, Step.SEND);
        if (kept == null) {
          super.sendMessage(message);
        } else {
          kept.complete((TxnRequest) message);
        }
      }

      @Override
      public void halfClose() {
        super.halfClose();
        at(name, Step.HALF_CLOSE);
      }
    };
  }
}
