package dev.balsa.client.engine.failure;

import com.google.protobuf.MessageLite;
import dev.balsa.api.GrpcError;
import dev.balsa.api.ServerError;
import dev.balsa.api.TxnRequest;
import dev.balsa.client.engine.failure.Failure.Kind;
import io.grpc.Status;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Classifies a failed attempt and decides whether to retry.
 *
 * @param advice whether and how to retry
 * @param failure what the caller gets if the client does not retry
 */
public record RetryDecision(Advice advice, Failure failure) {

  /** Whether and how to retry. */
  public enum Advice {
    /** The request had no effect. Retry on another member. */
    ELSEWHERE,
    /** The request had no effect. Retry after a pause; the same member may accept it then. */
    LATER,
    /** The request had no effect. Log in again, because the token is no longer valid. */
    LOG_IN,
    /** The request may have taken effect. */
    UNKNOWN,
    /** A retry does not help. */
    FINAL
  }

  /**
   * Classifies a failed attempt.
   *
   * @param sent whether any part of the request may have reached a server
   */
  public static RetryDecision of(Status status, boolean sent) {
    return of(status, sent, "");
  }

  /**
   * Classifies a failed attempt.
   *
   * @param sent whether any part of the request may have reached a server
   * @param where the server's address; may be empty
   */
  public static RetryDecision of(Status received, boolean sent, String where) {
    Status status = ServerError.withMembersCode(received);
    if (!sent
        || GrpcError.UNSENT.is(status)
        || GrpcError.WITHOUT_TLS.is(status)
        || GrpcError.WITHOUT_GRPC.is(status)) {
      return decide(Advice.ELSEWHERE, Kind.UNAVAILABLE, message(status, where), status);
    } else if (GrpcError.REQUEST_TOO_LARGE.is(status)) {
      return byCode(status, message(status, where) + LimitAdvice.REQUEST_BYTES);
    }
    return ServerError.of(status)
        .flatMap(error -> byError(error, status, where))
        .orElseGet(() -> byCode(status, message(status, where)));
  }

  /** Empty if the status code says enough. */
  private static Optional<RetryDecision> byError(ServerError error, Status status, String where) {
    String text = status.getDescription();
    return Optional.ofNullable(
        switch (error) {
          case INVALID_AUTH_TOKEN, AUTH_OLD_REVISION, USER_EMPTY ->
              decide(Advice.LOG_IN, Kind.NOT_ALLOWED, text, status);
          case NO_LEADER,
              NOT_CAPABLE,
              PROPOSAL_DROPPED,
              AUDIT_LOG_UNAVAILABLE,
              NOT_SUPPORTED_FOR_LEARNER ->
              decide(Advice.ELSEWHERE, Kind.RETRY_LATER, text, status);
          case REQUEST_TOO_MANY_REQUESTS -> decide(Advice.LATER, Kind.RETRY_LATER, text, status);
          case UNHEALTHY, MEMBER_NOT_ENOUGH_STARTED ->
              decide(Advice.FINAL, Kind.RETRY_LATER, text, status);
          case PASSWORD_TOO_LONG, UNKNOWN_METHOD, MISSING_LEADER_KEY ->
              decide(Advice.FINAL, Kind.INVALID, text, status);
          case AUTH_FAILED ->
              decide(
                  Advice.FINAL,
                  Kind.NOT_ALLOWED,
                  where.isEmpty() ? text : text + ", at " + where,
                  status);
          case COMPACTED -> decide(Advice.FINAL, Kind.COMPACTED, text, status);
          default -> null;
        });
  }

  private static RetryDecision byCode(Status status, String message) {
    if (ServerError.isFromAuthStore(status)) {
      return decide(Advice.FINAL, Kind.NOT_ALLOWED, status.getDescription(), status);
    }
    Kind kind =
        switch (status.getCode()) {
          case PERMISSION_DENIED, UNAUTHENTICATED -> Kind.NOT_ALLOWED;
          case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION, OUT_OF_RANGE ->
              Kind.INVALID;
          // A proxy also has no route to a dead member.
          case UNIMPLEMENTED -> isMissingRoute(status) ? Kind.OUTCOME_UNKNOWN : Kind.INVALID;
          case RESOURCE_EXHAUSTED ->
              ServerError.hasPrefix(status) ? Kind.RETRY_LATER : Kind.INVALID;
          case DATA_LOSS -> Kind.RETRY_LATER;
          default -> Kind.OUTCOME_UNKNOWN;
        };
    return decide(
        kind == Kind.OUTCOME_UNKNOWN ? Advice.UNKNOWN : Advice.FINAL, kind, message, status);
  }

  private static RetryDecision decide(Advice advice, Kind kind, String message, Status status) {
    return new RetryDecision(advice, new Failure(kind, message, status.asRuntimeException()));
  }

  /** Adds the limit of a full store to etcd's message, if the member has named it. */
  public RetryDecision withQuota(OptionalLong quotaBytes) {
    return quotaBytes.isEmpty() ? this : followedBy(LimitAdvice.ofQuota(quotaBytes.getAsLong()));
  }

  /** Adds the size of a request to etcd's message, if the member has refused it for that. */
  public RetryDecision withSizeOf(Object request) {
    if (request instanceof TxnRequest txn && ServerError.TOO_MANY_OPS.is(failure)) {
      return followedBy(LimitAdvice.ofOperations(txn));
    }
    return request instanceof MessageLite message
            && (ServerError.REQUEST_TOO_LARGE.is(failure) || isTooLargeForGrpc(message))
        ? followedBy(LimitAdvice.ofSize(message))
        : this;
  }

  /** gRPC has one text for both directions, which ends with the size of the message. */
  private boolean isTooLargeForGrpc(MessageLite request) {
    Status status = Status.fromThrowable(failure);
    return GrpcError.RESPONSE_TOO_LARGE.is(status)
        && status.getDescription().endsWith(": " + request.getSerializedSize());
  }

  private RetryDecision followedBy(String text) {
    return new RetryDecision(
        advice, new Failure(failure.kind(), failure.getMessage() + text, failure.getCause()));
  }

  /** Whether the cause lies with the server or the way to it, and not with the request. */
  public boolean blamesServer() {
    return advice == Advice.ELSEWHERE || advice == Advice.UNKNOWN;
  }

  /** Whether a proxy says that it has no route for the call. */
  public static boolean isMissingRoute(Status status) {
    return status.getCode() == Status.Code.UNIMPLEMENTED && !ServerError.isFromMember(status);
  }

  /** Whether a status came over the connection. One that the transport has thrown has a cause. */
  public static boolean hasArrived(Status status) {
    return status.getCause() == null
        && status.getCode() != Status.Code.DEADLINE_EXCEEDED
        && status.getCode() != Status.Code.CANCELLED;
  }

  private static String message(Status status, String where) {
    String text = GrpcError.withoutPipeline(status).getDescription();
    if (ServerError.hasPrefix(status)) {
      return text;
    }
    String deepest = status.getCause() == null ? "" : ": " + status.getCause().getMessage();
    return (where.isEmpty() ? "" : where + ": ")
        + status.getCode()
        + (text == null ? "" : ": " + text)
        + deepest;
  }
}
