package dev.balsa.client.engine.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends a call that one thread uses while another closes the client. Once the event loops have
 * ended, every method of such a call throws, and its listener may never hear of the end.
 */
final class LateCallGuard implements ClientInterceptor {

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new GuardedCall<>(next.newCall(method, options));
  }

  private static final class GuardedCall<Q, A> extends SimpleForwardingClientCall<Q, A> {

    private volatile ClosedOnce<A> listener;

    private GuardedCall(ClientCall<Q, A> call) {
      super(call);
    }

    @Override
    public void start(Listener<A> responses, Metadata headers) {
      listener = new ClosedOnce<>(responses);
      guard(() -> super.start(listener, headers));
    }

    @Override
    public void request(int messages) {
      guard(() -> super.request(messages));
    }

    @Override
    public void sendMessage(Q message) {
      guard(() -> super.sendMessage(message));
    }

    @Override
    public void halfClose() {
      guard(super::halfClose);
    }

    @Override
    public void cancel(String message, Throwable cause) {
      guard(() -> super.cancel(message, cause));
    }

    private void guard(Runnable step) {
      if (listener != null && listener.closed.get()) {
        return; // gRPC would refuse to go on with a call whose start has failed
      }
      try {
        step.run();
      } catch (RejectedExecutionException loopEnded) {
        Status status = Status.UNAVAILABLE.withDescription("the client was closed");
        listener.onClose(status.withCause(loopEnded), new Metadata());
      }
    }
  }

  private static final class ClosedOnce<A> extends SimpleForwardingClientCallListener<A> {

    private final AtomicBoolean closed = new AtomicBoolean();

    private ClosedOnce(ClientCall.Listener<A> listener) {
      super(listener);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (closed.compareAndSet(false, true)) {
        super.onClose(status, trailers);
      }
    }
  }
}
