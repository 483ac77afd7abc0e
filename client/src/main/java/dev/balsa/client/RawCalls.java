package dev.balsa.client;

import dev.balsa.client.engine.call.RetrySafety;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.function.Function;

/**
 * Sends calls with etcd's protobuf messages, for requests that the rest of this client has no
 * method for. Server selection, authentication, retries and exceptions work as elsewhere, but the
 * client's namespace is not applied to keys. Thread-safe.
 *
 * <pre>{@code
 * RangeResponse all = client.raw().read(KVGrpc.getRangeMethod(), request).await();
 * }</pre>
 *
 * <p>For a server-streaming method, the reply is the last message of the stream.
 */
public final class RawCalls {

  private final Calls calls;

  RawCalls(Calls calls) {
    this.calls = calls;
  }

  /** Sends a request that changes nothing, so that the client may retry it freely. */
  public <Q, A> Reply<A> read(MethodDescriptor<Q, A> method, Q request) {
    return calls.unary(method, request, RetrySafety.READ, Function.identity());
  }

  /** Sends a request that may change data. It takes effect at most once; see {@link Kv}. */
  public <Q, A> Reply<A> write(MethodDescriptor<Q, A> method, Q request) {
    return calls.unary(method, request, RetrySafety.ONCE, Function.identity());
  }

  /** Sends a request that changes nothing to one server, with its own timeout. */
  public <Q, A> Reply<A> readAt(
      String endpoint, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    return calls.unaryAt(endpoint, method, request, RetrySafety.READ, Function.identity(), timeout);
  }

  /**
   * Sends a request that may change data to one server, with its own timeout. The client retries it
   * only if it certainly had no effect.
   */
  public <Q, A> Reply<A> writeAt(
      String endpoint, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    return calls.unaryAt(endpoint, method, request, RetrySafety.ONCE, Function.identity(), timeout);
  }
}
