package dev.balsa.client.env;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.util.List;

/** Lets a command choose its member itself, and pass on streams as they are. */
public interface OpenEndpoints {

  /** Returns the endpoints that are connected and lead to the client's cluster, in their order. */
  List<String> names();

  /**
   * Returns a call with the client's current token, which is never retried. The caller must start
   * it; the headers that it gives are ignored.
   *
   * @param requireLeader whether the member ends the call when it has no leader
   */
  <Q, A> ClientCall<Q, A> newStream(
      String endpoint, MethodDescriptor<Q, A> method, boolean requireLeader);

  /** Returns those of a client. */
  static OpenEndpoints of(EnvironmentHolder client) {
    return (OpenEndpoints) client.shared.get(OpenEndpoints.class);
  }
}
