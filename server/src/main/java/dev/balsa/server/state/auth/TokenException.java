package dev.balsa.server.state.auth;

import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;

/** Thrown if a token cannot be issued; the message is sent to the client. */
public final class TokenException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Status.Code code;

  TokenException(EtcdError error) {
    super(error.text());
    this.code = error.code();
  }

  /** For failures for which etcd's API has no error. */
  TokenException(String message, Throwable cause) {
    super(message, cause);
    this.code = Status.Code.UNKNOWN;
  }

  /** The gRPC status to return. */
  public Status status() {
    return code.toStatus().withDescription(getMessage());
  }
}
