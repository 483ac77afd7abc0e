package dev.balsa.embedded;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;

/**
 * Fails a call with UNAVAILABLE if its member ends while the call starts. gRPC's in-process
 * transport throws then and never closes the call, so a client would not try again.
 */
final class LateCalls implements ClientInterceptor {

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new CheckedForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      protected void checkedStart(Listener<A> listener, Metadata headers) throws StatusException {
        try {
          delegate().start(listener, headers);
        } catch (NullPointerException e) { // a server that has ended has no executor
          throw Status.UNAVAILABLE
              .withDescription("the member has stopped")
              .withCause(e)
              .asException();
        }
      }
    };
  }
}
