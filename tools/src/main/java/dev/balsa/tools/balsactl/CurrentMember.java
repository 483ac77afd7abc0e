package dev.balsa.tools.balsactl;

import com.google.protobuf.BytesValue;
import dev.balsa.api.GrpcError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.env.OpenEndpoints;
import dev.balsa.server.api.wire.ConsoleMethods;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sends requests to one of a client's endpoints for as long as it serves them, and then to the next
 * one. The client itself would spread them, but a member's load, status and latest revision are its
 * own. Thread-safe.
 */
final class CurrentMember {

  private final BalsaClient client;
  private final Duration timeout;

  /** Empty until an endpoint has answered. */
  private volatile String current = "";

  CurrentMember(BalsaClient client, Duration timeout) {
    this.client = client;
    this.timeout = timeout;
  }

  /** Whether a member lacks a service, as etcd and earlier releases lack {@code balsa.Console}. */
  static boolean isUnsupported(BalsaException failure) {
    return failure instanceof InvalidRequestException && GrpcError.NO_SUCH_METHOD.is(failure);
  }

  /** Makes one of the console's calls. */
  BytesValue call(String name, String json) {
    return read(ConsoleMethods.CALL, ConsoleMethods.request(name, json));
  }

  /** Finds a member that answers, and logs in again if that does not accept the token. */
  void checkLogin() {
    var unused = call("member", "{}");
  }

  <Q, A> A read(MethodDescriptor<Q, A> method, Q request) {
    return send(endpoint -> client.raw().readAt(endpoint, method, request, timeout).await());
  }

  /** Sends a write, to another member only if it certainly had no effect. */
  <Q, A> A write(MethodDescriptor<Q, A> method, Q request, Duration ownTimeout) {
    return send(endpoint -> client.raw().writeAt(endpoint, method, request, ownTimeout).await());
  }

  /** Returns a stream, which the caller must start. It ends when its member is lost. */
  <Q, A> ClientCall<Q, A> newStream(MethodDescriptor<Q, A> method, boolean requireLeader) {
    checkLogin();
    return OpenEndpoints.of(client).newStream(current, method, requireLeader);
  }

  /** Moves to another member whose answer to a read is the wanted one, if there is any. */
  <Q, A> void prefer(MethodDescriptor<Q, A> method, Q request, Predicate<A> wanted) {
    for (String endpoint : OpenEndpoints.of(client).names()) {
      if (!endpoint.equals(current)
          && client
              .raw()
              .readAt(endpoint, method, request, timeout)
              .handle((answer, failure) -> failure == null && wanted.test(answer))
              .join()) {
        current = endpoint;
        return;
      }
    }
  }

  private <A> A send(Function<String, A> request) {
    BalsaException first = null;
    for (String endpoint : candidates()) {
      try {
        A answer = request.apply(endpoint);
        current = endpoint;
        return answer;
      } catch (BalsaException e) {
        if (!(e instanceof UnavailableException) && !isUnsupported(e)) {
          throw e;
        }
        first = first == null ? e : first;
      }
    }
    throw Objects.requireNonNull(first);
  }

  /** The connected endpoints, beginning with the current one; never empty. */
  private List<String> candidates() {
    List<String> open = OpenEndpoints.of(client).names();
    while (open.isEmpty()) {
      awaitConnection();
      open = OpenEndpoints.of(client).names();
    }
    String preferred = current;
    return open.stream().sorted(Comparator.comparing(each -> !each.equals(preferred))).toList();
  }

  /** A request for any member waits for a connection, or says why there is none. */
  private void awaitConnection() {
    try {
      var unused =
          client.raw().read(ConsoleMethods.CALL, ConsoleMethods.request("about", "{}")).await();
    } catch (InvalidRequestException e) {
      if (!isUnsupported(e)) {
        throw e;
      }
    }
  }
}
