package dev.balsa.client.engine.call;

import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.WriteMethods;
import dev.balsa.client.engine.connection.Endpoint;
import io.grpc.MethodDescriptor;
import java.time.Duration;

/**
 * A unary request, and how to send it.
 *
 * @param timeout for all attempts together
 * @param target the server to send to; null for any
 * @param limited whether it counts towards the limits of the {@link RequestQueue}
 * @param token null for the client's current one; empty for none
 * @param maxResponseBytes beyond this size, a response from the network fails it; 0 for no limit
 * @param <Q> the type of the request message
 * @param <A> the type of the response message
 */
public record Request<Q, A>(
    MethodDescriptor<Q, A> method,
    Q message,
    RetrySafety safety,
    Duration timeout,
    Endpoint target,
    boolean limited,
    String token,
    int maxResponseBytes) {

  /** Returns an ordinary request, which any server may get. */
  public static <Q, A> Request<Q, A> of(
      MethodDescriptor<Q, A> method, Q message, RetrySafety safety, Duration timeout) {
    return new Request<>(method, message, safety, timeout, null, true, null, 0);
  }

  /** Returns this request for one that has to pass those which wait for room. */
  public Request<Q, A> unlimited() {
    return new Request<>(method, message, safety, timeout, target, false, token, maxResponseBytes);
  }

  /** Returns this request for one server. It does not wait for room. */
  public Request<Q, A> at(Endpoint server) {
    return new Request<>(method, message, safety, timeout, server, false, token, maxResponseBytes);
  }

  /** Returns this request for a read whose caller can ask for less. */
  public Request<Q, A> withMaxResponse(int bytes) {
    return new Request<>(method, message, safety, timeout, target, limited, token, bytes);
  }

  /** Returns this request with a fixed token. It waits neither for a login nor for room. */
  Request<Q, A> presenting(String fixed) {
    return new Request<>(method, message, safety, timeout, target, false, fixed, maxResponseBytes);
  }

  /** Whether it needs a login first, and takes the caller's context along. */
  boolean withToken() {
    return token == null;
  }

  boolean isLogin() {
    return message instanceof AuthenticateRequest;
  }

  int bytes() {
    return message instanceof MessageLite known ? known.getSerializedSize() : 0;
  }

  boolean isRead() {
    return safety == RetrySafety.READ;
  }

  /** Whether this is a write that any server may get. Only those keep their order. */
  boolean isOrderedWrite() {
    return !isRead() && target == null;
  }

  boolean isSerializable() {
    return message instanceof RangeRequest range && range.getSerializable();
  }

  boolean isForTicket() {
    return method.equals(WriteMethods.getTicketMethod());
  }
}
