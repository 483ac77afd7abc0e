package dev.balsa.server.api.transport;

import dev.balsa.api.DirectCallOption;
import dev.balsa.server.api.calls.ReplyLoop;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.RejectedExecutionException;

/**
 * The address of an {@link InProcessPort} that also serves {@link DirectCall direct calls}. It
 * stays valid across restarts of its member. Thread-safe.
 */
public final class InProcessAddress extends SocketAddress {

  private static final long serialVersionUID = 1;

  private final SocketAddress transport = new AnonymousInProcessSocketAddress();

  /** Null while no port serves direct calls at this address. */
  private transient volatile DirectCalls direct;

  /** Creates an address at which nothing is served yet. */
  public InProcessAddress() {}

  /** Returns the address for gRPC's in-process transport. */
  public SocketAddress transport() {
    return transport;
  }

  void serve(DirectCalls calls) {
    direct = calls;
  }

  /** Does nothing if a later start of the member serves at this address already. */
  void stopServing(DirectCalls calls) {
    if (direct == calls) {
      direct = null;
    }
  }

  private void runLater(Runnable step, long afterNanos) {
    DirectCalls calls = direct;
    if (calls == null) {
      throw new RejectedExecutionException("the member has stopped");
    }
    calls.thread().set(step, afterNanos);
  }

  /**
   * Returns the interceptor for one channel to this address. It takes the calls that can be served
   * directly, and leaves all others to the channel.
   */
  public ClientInterceptor newInterceptor() {
    Attributes connection =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, transport)
            .set(ReplyLoop.ATTRIBUTE, ReplyLoop.withoutThread(this::runLater))
            .build();
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        DirectCalls calls = direct;
        ClientCall<Q, A> call =
            calls != null && DirectCallOption.isSet(options)
                ? calls.newCall(method, options, connection)
                : null;
        return call != null ? call : next.newCall(method, options);
      }
    };
  }

  @Override
  public String toString() {
    return transport.toString();
  }
}
