package dev.balsa.server.client;

import dev.balsa.api.WriteMethods;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;

/**
 * Hides the tickets for exactly-once writes, so that a lost response reaches the client's caller as
 * it does with etcd.
 */
public final class OlderCluster implements ClientInterceptor {
  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    boolean hidden = method.equals(WriteMethods.getTicketMethod());
    return next.newCall(
        hidden ? method.toBuilder().setFullMethodName("unknown.Service/Ticket").build() : method,
        options);
  }
}
