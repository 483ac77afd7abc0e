package dev.balsa.client;

import io.grpc.Status;
import java.util.Set;

/**
 * Classifies a failed attempt and decides whether to retry. It compares error messages of the
 * server, which is how etcd's clients have always distinguished errors.
 *
 * @param advice whether and how to retry
 * @param failure the exception for the caller if the client does not retry
 */
record RetryDecision(Advice advice, BalsaException failure) {

  /** Whether and how to retry. */
  enum Advice {
    /** The request had no effect. Retry on another member. */
    FAILOVER_ERRORS,
    /** The request had no effect. Retry after a pause; the same member may accept it then. */
    LATER,
    /** The request had no effect. Log in again, because the token is no longer valid. */
    LOGIN_ERRORS,
    /** The request may have taken effect. */
    UNKNOWN,
    /** A retry does not help. */
    FINAL
  }

  private static final String NO_LEADER = "etcdserver: no leader";
  private static final Set<String> LOGIN_ERRORS =
      Set.of(
          "etcdserver: invalid auth token",
          "etcdserver: revision of auth store is old",
          "auth: revision in header is old",
          "etcdserver: user name is empty");
  private static final Set<String> FAILOVER_ERRORS =
      Set.of(
          NO_LEADER,
          "etcdserver: not capable",
          "raft proposal dropped",
          "balsa: the audit log cannot be written, and without it no request is served",
          "balsa: the audit log cannot be written; requests are rejected until it recovers",
          "etcdserver: rpc not supported for learner");

  /** Refusals of membership changes, whose status codes do not show that they are definite. */
  private static final Set<String> MEMBERSHIP_REJECTIONS =
      Set.of(
          "etcdserver: unhealthy cluster",
          "etcdserver: re-configuration failed due to not enough started members");

  /** Invalid requests that have the status code UNKNOWN. */
  private static final Set<String> INVALID =
      Set.of(
          "bcrypt: password length exceeds 72 bytes",
          "etcdserver: unknown method",
          "\"leader\" field must be provided");

  private static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";
  static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

  /**
   * gRPC's message for a request that was not sent because the connection was closing. That a peer
   * has refused a stream proves nothing: HAProxy does so also after a member has got the request.
   */
  private static final String UNSENT = "Abrupt GOAWAY closed unsent stream";

  /** The response of a TLS port to a plaintext connection. */
  private static final String WITHOUT_TLS = "Client sent an HTTP request to an HTTPS server";

  private static final String AUTH_FAILED = "etcdserver: authentication failed";

  /**
   * Classifies a failed attempt.
   *
   * @param sent whether any part of the request may have reached a server
   */
  static RetryDecision of(Status status, boolean sent) {
    return of(status, sent, "");
  }

  /**
   * Classifies a failed attempt.
   *
   * @param sent whether any part of the request may have reached a server
   * @param where the server's address; may be empty
   */
  static RetryDecision of(Status received, boolean sent, String where) {
    Status status = MemberErrors.withMembersCode(received);
    String text = status.getDescription() == null ? "" : status.getDescription();
    Throwable cause = status.asRuntimeException();
    if (!sent || text.startsWith(UNSENT) || text.contains(WITHOUT_TLS)) {
      return new RetryDecision(
          Advice.FAILOVER_ERRORS, new UnavailableException(message(status, where), cause));
    }
    if (LOGIN_ERRORS.contains(text)) {
      return new RetryDecision(Advice.LOGIN_ERRORS, new NotAllowedException(text, cause));
    }
    if (FAILOVER_ERRORS.contains(text)) {
      return new RetryDecision(Advice.FAILOVER_ERRORS, new RetryLaterException(text, cause));
    }
    if (text.startsWith(TOO_MANY_REQUESTS)) {
      return new RetryDecision(Advice.LATER, new RetryLaterException(text, cause));
    }
    if (MEMBERSHIP_REJECTIONS.contains(text)) {
      return new RetryDecision(Advice.FINAL, new RetryLaterException(text, cause));
    }
    if (INVALID.contains(text)) {
      return new RetryDecision(Advice.FINAL, new InvalidRequestException(text, cause));
    }
    if (text.startsWith(AUTH_FAILED) && !where.isEmpty()) {
      return new RetryDecision(
          Advice.FINAL, new NotAllowedException(text + ", at " + where, cause));
    }
    if (text.startsWith(AUTH_FAILED) || text.startsWith("auth: ")) {
      return new RetryDecision(Advice.FINAL, new NotAllowedException(text, cause));
    }
    if (MemberErrors.isMissingRoute(status)) { // as for a dead member; see RouteCheck
      return new RetryDecision(
          Advice.UNKNOWN, new OutcomeUnknownException(message(status, where), cause));
    }
    return byCode(status, message(status, where), text, cause);
  }

  /** Whether the cause lies with the server or the way to it, and not with the request. */
  boolean blamesServer() {
    return advice == Advice.FAILOVER_ERRORS || advice == Advice.UNKNOWN;
  }

  /** Whether gRPC gives this status, among others, to calls that it can no longer begin to send. */
  static boolean isFromClosingChannel(Status status) {
    String text = String.valueOf(status.getDescription());
    return text.equals("Channel shutdown invoked")
        || text.startsWith("GOAWAY closed buffered stream");
  }

  static boolean isNoLeader(Status status) {
    return NO_LEADER.equals(status.getDescription());
  }

  /** Whether a status came over the connection. One that the transport has thrown has a cause. */
  static boolean hasArrived(Status status) {
    return status.getCause() == null
        && status.getCode() != Status.Code.DEADLINE_EXCEEDED
        && status.getCode() != Status.Code.CANCELLED;
  }

  /** Whether the server has executed the request, and only its response was too large. */
  static boolean isResponseError(Status status) {
    String text = String.valueOf(status.getDescription());
    return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && (text.startsWith("grpc: trying to send message")
            || text.startsWith("gRPC message exceeds maximum size"));
  }

  private static RetryDecision byCode(Status status, String message, String text, Throwable cause) {
    return switch (status.getCode()) {
      case PERMISSION_DENIED, UNAUTHENTICATED ->
          new RetryDecision(Advice.FINAL, new NotAllowedException(message, cause));
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          UNIMPLEMENTED ->
          new RetryDecision(Advice.FINAL, invalid(message, text, cause));
      case RESOURCE_EXHAUSTED ->
          new RetryDecision(
              Advice.FINAL,
              text.startsWith("etcdserver:")
                  ? new RetryLaterException(text, cause)
                  : new InvalidRequestException(message, cause));
      case DATA_LOSS -> new RetryDecision(Advice.FINAL, new RetryLaterException(message, cause));
      default -> new RetryDecision(Advice.UNKNOWN, new OutcomeUnknownException(message, cause));
    };
  }

  private static BalsaException invalid(String message, String text, Throwable cause) {
    return text.startsWith(COMPACTED)
        ? new CompactedException(text, 0, cause)
        : new InvalidRequestException(message, cause);
  }

  private static String message(Status status, String where) {
    String text = status.getDescription();
    if (text != null && text.startsWith("etcdserver:")) {
      return text;
    }
    String deepest = status.getCause() == null ? "" : ": " + status.getCause().getMessage();
    return (where.isEmpty() ? "" : where + ": ")
        + status.getCode()
        + (text == null ? "" : ": " + text)
        + deepest;
  }
}
