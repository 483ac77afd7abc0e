package dev.balsa.server.cluster.peer;

import io.grpc.ClientCall;
import io.grpc.Metadata;

/** A call without a connection: nothing is sent, and nothing arrives. */
class NoOpCall<Q, A> extends ClientCall<Q, A> {

  @Override
  public void start(Listener<A> listener, Metadata headers) {}

  @Override
  public void request(int count) {}

  @Override
  public void cancel(String reason, Throwable cause) {}

  @Override
  public void halfClose() {}

  @Override
  public void sendMessage(Q message) {}
}
