package dev.balsa.server.api.calls;

import dev.balsa.api.ServerError;
import dev.balsa.mvcc.MvccException;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionException;

/** Maps internal failures to gRPC statuses. */
public final class StatusMapper {

  private static final Log LOG = Log.of(StatusMapper.class);

  /**
   * For a request that must be audited while the audit log cannot be written; another member may
   * serve it.
   */
  public static final Status NOT_LOGGABLE = ServerError.AUDIT_LOG_UNAVAILABLE.status();

  /** With this code, a client that wakes up repeats its read or resumes its watchers. */
  static final Status STALLED =
      Status.UNAVAILABLE.withDescription(
          "balsa: the client has not read its responses for "
              + PiecewiseResponses.STALL_SECONDS
              + " seconds");

  private static final String IN_PAGES =
      "ask for fewer keys at a time, with a limit or a smaller range, or watch with fragments";

  private StatusMapper() {}

  /** The status for an exception that a handler threw. Unexpected exceptions are logged. */
  public static Status of(Throwable failure) {
    if (failure instanceof MvccException refused) {
      return of(refused);
    }
    LOG.error("a request failed unexpectedly", failure);
    return Status.INTERNAL.withDescription("internal error: " + failure);
  }

  /** The same for reading a response, which may name its own status. */
  static Status ofResponse(RuntimeException failure) {
    return failure instanceof StatusRuntimeException known ? known.getStatus() : of(failure);
  }

  /**
   * The status for a failed step of a lock or election call. etcd's lock and election services call
   * their server through a client, which keeps the text of an error but loses its code.
   */
  public static Status ofStep(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof StatusRuntimeException refused
        ? Status.UNKNOWN.withDescription(refused.getStatus().getDescription())
        : of(cause);
  }

  private static Status of(MvccException refused) {
    return switch (refused.kind()) {
      case COMPACTED -> EtcdError.COMPACTED.status();
      case FUTURE_REVISION -> EtcdError.FUTURE_REV.status();
      case KEY_NOT_FOUND -> EtcdError.KEY_NOT_FOUND.status();
      case LEASE_NOT_FOUND -> EtcdError.LEASE_NOT_FOUND.status();
      case LEASE_EXISTS -> EtcdError.LEASE_EXIST.status();
      case CLOSED -> EtcdError.STOPPED.status();
      case CORRUPT -> { // clients try another member
        LOG.error("request failed with a storage error", refused);
        yield Status.UNAVAILABLE.withDescription("mvcc: " + refused.getMessage());
      }
      case NEWER_FORMAT, STORAGE -> {
        LOG.error("request failed with a storage error", refused);
        yield Status.UNKNOWN.withDescription("mvcc: " + refused.getMessage());
      }
    };
  }

  /** The status for a request that cannot be parsed. */
  public static Status malformed(java.io.IOException cause) {
    return Status.INTERNAL.withDescription(
        "grpc: error unmarshalling request: " + cause.getMessage());
  }

  /** The status for a message beyond the receive limit, with grpc-go's text. */
  public static Status tooLargeToReceive(long bytes, long limit) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message larger than max (" + bytes + " vs. " + limit + ")");
  }

  /** The status for a response that is too large for any client. */
  static Status tooLargeToSend(long bytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: trying to send message larger than max ("
            + bytes
            + " vs. "
            + Integer.MAX_VALUE
            + "); "
            + IN_PAGES);
  }

  /** The status for a response that is needed in one piece, for which the heap has no room. */
  static Status tooLargeForHeap(long bytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "balsa: a response of at least "
            + bytes
            + " bytes does not fit into this JVM's heap; "
            + IN_PAGES);
  }

  /**
   * The status for an executed request whose response cannot be sent. Clients take this code for an
   * unknown outcome, not for a refusal, and do not repeat the request.
   */
  static Status responseDropped(String reason) {
    return ServerError.responseDropped(reason);
  }
}
