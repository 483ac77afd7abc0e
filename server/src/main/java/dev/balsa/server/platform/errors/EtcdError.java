package dev.balsa.server.platform.errors;

import dev.balsa.api.ServerError;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;

/**
 * The errors that a member passes as values through its log and its replies. Each has the name of a
 * {@link ServerError}, which defines its meaning, its code and its text.
 */
public enum EtcdError {
  EMPTY_KEY,
  KEY_NOT_FOUND,
  VALUE_PROVIDED,
  LEASE_PROVIDED,
  TOO_MANY_OPS,
  DUPLICATE_KEY,
  INVALID_CLIENT_API_VERSION,
  INVALID_SORT_OPTION,
  MEMBER_BAD_URLS,
  REQUEST_TOO_LARGE,
  USER_EMPTY,
  ROLE_EMPTY,
  AUTH_FAILED,
  PERMISSION_NOT_GIVEN,
  INVALID_AUTH_MGMT,
  AUTH_OLD_REVISION,
  WRONG_DOWNGRADE_VERSION_FORMAT,
  INVALID_DOWNGRADE_TARGET_VERSION,
  COMPACTED,
  FUTURE_REV,
  LEASE_TTL_TOO_LARGE,
  NO_SPACE,
  REQUEST_TOO_MANY_REQUESTS,
  LEASE_NOT_FOUND,
  MEMBER_NOT_FOUND,
  LEASE_EXIST,
  MEMBER_EXIST,
  PEER_URL_EXIST,
  MEMBER_NOT_ENOUGH_STARTED,
  MEMBER_NOT_LEARNER,
  LEARNER_NOT_READY,
  TOO_MANY_LEARNERS,
  CLUSTER_ID_MISMATCH,
  ROOT_USER_NOT_EXIST,
  ROOT_ROLE_NOT_EXIST,
  USER_ALREADY_EXIST,
  USER_NOT_FOUND,
  ROLE_ALREADY_EXIST,
  ROLE_NOT_FOUND,
  ROLE_NOT_GRANTED,
  PERMISSION_NOT_GRANTED,
  AUTH_NOT_ENABLED,
  NOT_LEADER,
  NOT_CAPABLE,
  NOT_SUPPORTED_FOR_LEARNER,
  BAD_LEADER_TRANSFEREE,
  CLUSTER_VERSION_UNAVAILABLE,
  DOWNGRADE_IN_PROCESS,
  NO_INFLIGHT_DOWNGRADE,
  PERMISSION_DENIED,
  INVALID_AUTH_TOKEN,
  NO_LEADER,
  LEADER_CHANGED,
  STOPPED,
  TIMEOUT,
  TIMEOUT_DUE_TO_LEADER_FAIL,
  TIMEOUT_DUE_TO_CONNECTION_LOST,
  TIMEOUT_WAIT_APPLIED_INDEX,
  UNHEALTHY,
  CORRUPT,
  WATCH_CANCELED,
  CANCELED,
  DEADLINE_EXCEEDED,
  NO_PASSWORD_USER,
  NOT_PRIMARY_LESSOR,
  PROPOSAL_DROPPED,
  TIMEOUT_LEADER_TRANSFER,
  UNKNOWN_METHOD,
  MISSING_LEADER_KEY,
  ELECTION_NO_LEADER,
  ELECTION_NOT_LEADER,
  SESSION_EXPIRED,
  CONTEXT_CANCELED,
  CONTEXT_DEADLINE_EXCEEDED,
  RANGE_STREAM_SORT_ORDER,
  RANGE_STREAM_REVISION_FILTER,
  HEAP_SHARE_EXCEEDED,
  TOO_MANY_WATCHERS,
  DELETION_TOO_LARGE,
  KEPT_VALUES_TOO_LARGE,
  WRITE_ID_EXPIRED,
  LEASE_TOO_LARGE,
  WATCH_USER_UNKNOWN;

  private final ServerError wire = ServerError.valueOf(name());

  /** The gRPC status code. */
  public Code code() {
    return wire.code();
  }

  /** The gRPC status message. */
  public String text() {
    return wire.text();
  }

  /** The gRPC status. */
  public Status status() {
    return wire.status();
  }

  /** The text without the prefix of etcd's errors. */
  public String reason() {
    return wire.reason();
  }

  /** The error as grpc-go prints it: the cancel reason of a watch that is not permitted. */
  public String printed() {
    String code =
        switch (code()) {
          case INVALID_ARGUMENT -> "InvalidArgument";
          case UNAUTHENTICATED -> "Unauthenticated";
          case PERMISSION_DENIED -> "PermissionDenied";
          default ->
              throw new IllegalStateException("not an authentication or permission error: " + this);
        };
    return "rpc error: code = " + code + " desc = " + text();
  }

  /** Whether the status stands for this error. */
  public boolean is(Status status) {
    return wire.is(status);
  }

  /**
   * The error as an exception for a gRPC call: a new one each time, without a stack trace, because
   * it concerns the caller's request and not the server's code.
   */
  public StatusRuntimeException asException() {
    return new WithoutStackTrace(status());
  }

  private static final class WithoutStackTrace extends StatusRuntimeException {
    private static final long serialVersionUID = 1L;

    WithoutStackTrace(Status status) {
      super(status);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }
}
