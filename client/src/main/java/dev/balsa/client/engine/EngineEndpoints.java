package dev.balsa.client.engine;

import dev.balsa.client.engine.connection.Connection;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.env.OpenEndpoints;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;

/** The open endpoints of an engine, which watches over these streams as over its own. */
public record EngineEndpoints(Engine engine) implements OpenEndpoints {

  @Override
  public List<String> names() {
    EndpointPool pool = engine.endpoints();
    return pool.conflict() != null
        ? List.of()
        : pool.names().stream()
            .filter(name -> pool.ifReady(pool.named(name).connection()) != null)
            .toList();
  }

  @Override
  public <Q, A> ClientCall<Q, A> newStream(
      String endpoint, MethodDescriptor<Q, A> method, boolean requireLeader) {
    Connection connection = engine.endpoints().named(endpoint).connection();
    return new SimpleForwardingClientCall<>(connection.newStream(method)) {
      @Override
      public void start(Listener<A> listener, Metadata ignored) {
        super.start(
            reporting(connection, listener),
            GrpcCalls.headers(engine.tokens().current(), requireLeader));
      }
    };
  }

  private static <A> ClientCall.Listener<A> reporting(
      Connection connection, ClientCall.Listener<A> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onMessage(A message) {
        connection.health().messageArrived();
        super.onMessage(message);
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        connection.streamDone();
        super.onClose(status, trailers);
      }
    };
  }
}
