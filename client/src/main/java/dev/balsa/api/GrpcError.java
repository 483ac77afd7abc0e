package dev.balsa.api;

import io.grpc.Status;
import java.util.regex.Pattern;

/**
 * The failures of gRPC's libraries, in Java and in Go, that only their text reveals. For Balsa's
 * own use; {@link ServerError} has the errors of the members.
 */
public enum GrpcError {
  /**
   * The request was not sent because the connection was closing. That a peer has refused a stream
   * proves nothing: HAProxy does so also after a member has got the request.
   */
  UNSENT("Abrupt GOAWAY closed unsent stream"),
  /** The status, among others, of calls that the channel can no longer begin to send. */
  CHANNEL_CLOSING("Channel shutdown invoked$|GOAWAY closed buffered stream"),
  /** The status of the calls on a connection that the client has given up. */
  CHANNEL_CLOSED("Channel shutdownNow invoked"),
  /** The response of a TLS port to a plaintext connection. */
  WITHOUT_TLS("(?s).*Client sent an HTTP request to an HTTPS server"),
  /** The response of a member's port that serves no gRPC. */
  WITHOUT_GRPC("(?s).*This port serves HTTP/1\\.1 only"),
  /** A TLS port offers no HTTP/2, like that of a member that waits for its cluster. */
  WITHOUT_HTTP_2("Failed ALPN negotiation"),
  /** An HTTP response that was not gRPC. */
  PROXY_PAGE("HTTP status code"),
  /** A member has not read the request, which is far above its limit. The text has both sizes. */
  REQUEST_TOO_LARGE("grpc: received message larger than max"),
  /** The server has executed the request, and only its response was too large. */
  RESPONSE_TOO_LARGE("grpc: trying to send message|gRPC message exceeds maximum size"),
  /** A member lacks the whole service. */
  UNKNOWN_SERVICE("unknown service "),
  /** A member has the service, but not this method. */
  UNKNOWN_METHOD("unknown method "),
  /** A member does not have the service or the method, in the words of any gRPC library. */
  NO_SUCH_METHOD(
      "unknown (service|method) |Method (not found: |\\S+ is unimplemented)"
          + "|method \\S+ not implemented");

  private final Pattern beginning;

  GrpcError(String beginning) {
    this.beginning = Pattern.compile(beginning);
  }

  /** Returns the status without the list of Netty's handlers, which gRPC adds in a handshake. */
  public static Status withoutPipeline(Status status) {
    String text = status.getDescription();
    return text == null
        ? status
        : status.withDescription(
            text.replaceAll("(\\s*Channel Pipeline:|(?<=negotiation) for) \\[.*]", ""));
  }

  /** Whether the status stands for this failure. */
  public boolean is(Status status) {
    return (this != RESPONSE_TOO_LARGE || status.getCode() == Status.Code.RESOURCE_EXHAUSTED)
        && beginning.matcher(String.valueOf(status.getDescription())).lookingAt();
  }

  /** Whether a status among the causes of a failure stands for this one. */
  public boolean is(Throwable failure) {
    return is(Status.fromThrowable(failure));
  }
}
