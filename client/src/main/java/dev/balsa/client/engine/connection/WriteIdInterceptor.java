package dev.balsa.client.engine.connection;

import com.google.protobuf.Message;
import dev.balsa.api.WriteId;
import dev.balsa.api.WriteMethods;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.MethodDescriptor;

/**
 * Adds its ID to a write, and sends it to {@link WriteMethods}. It comes after the application's
 * interceptors, so they see etcd's methods and cannot lose the ID.
 */
public final class WriteIdInterceptor implements ClientInterceptor {
  public static final CallOptions.Key<WriteId> ID = CallOptions.Key.create("balsa-write-id");

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    WriteId id = options.getOption(ID);
    if (id == null) {
      return next.newCall(method, options);
    }
    ClientCall<Q, A> call = next.newCall(aliasOf(method), options);
    if (call instanceof WriteId.Carrier carrier) {
      carrier.carry(id);
      return call;
    }
    return new ForwardingClientCall.SimpleForwardingClientCall<>(call) {
      @Override
      @SuppressWarnings("unchecked") // a copy has the type of its original
      public void sendMessage(Q request) {
        super.sendMessage((Q) id.addTo((Message) request));
      }
    };
  }

  /** An interceptor may have replaced the descriptor, to wrap its marshallers. */
  private static <Q, A> MethodDescriptor<Q, A> aliasOf(MethodDescriptor<Q, A> method) {
    MethodDescriptor<Q, A> alias = WriteMethods.aliasOf(method);
    return alias != null ? alias : WriteMethods.renamed(method);
  }
}
