package dev.balsa.api;

import io.grpc.Status;
import io.grpc.Status.Code;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The errors that members of etcd and of Balsa send, with their gRPC code and their exact text. For
 * Balsa's own use: server, client and tools share this table, and compare error texts only here.
 *
 * <p>Clients of etcd distinguish errors by their text, so a text is part of the wire contract. The
 * names follow those in etcd's own client library. {@link GrpcError} has the errors of gRPC itself.
 *
 * <p>Other failures carry their kind as a type or a value, so that messages can be reworded. There
 * are two exceptions. {@code balsactl} chooses etcdctl's exit code and wording by two phrases of
 * the client, which both sides take from {@link ClientError}. And {@code ConnectionError} and
 * {@code JsonCalls} recognize certificate errors by Go's wording, which begins with {@code x509: }.
 */
public enum ServerError {
  EMPTY_KEY(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  /** A put asked to keep the value or lease of a key that does not exist. */
  KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  TOO_MANY_OPS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  INVALID_CLIENT_API_VERSION(Code.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
  INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  MEMBER_BAD_URLS(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
  REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  USER_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  ROLE_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  AUTH_FAILED(
      Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
  PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
  INVALID_AUTH_MGMT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  AUTH_OLD_REVISION(Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
  WRONG_DOWNGRADE_VERSION_FORMAT(
      Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
  INVALID_DOWNGRADE_TARGET_VERSION(
      Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
  /** The requested revision has been compacted. */
  COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  /** The requested revision does not exist yet. */
  FUTURE_REV(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  /** The quota of the store is exhausted; only requests that free space are accepted. */
  NO_SPACE(Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  /** Too many commands are waiting to be applied. The code is Unknown, as in etcd. */
  REQUEST_TOO_MANY_REQUESTS(Code.UNKNOWN, "etcdserver: too many requests"),
  LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
  /** No member has this ID, or it was removed. */
  MEMBER_NOT_FOUND(Code.NOT_FOUND, "etcdserver: member not found"),
  LEASE_EXIST(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  MEMBER_EXIST(Code.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
  PEER_URL_EXIST(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
  /** Removing this member would leave too few started ones. The code is Unknown, as in etcd. */
  MEMBER_NOT_ENOUGH_STARTED(
      Code.UNKNOWN, "etcdserver: re-configuration failed due to not enough started members"),
  MEMBER_NOT_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
  LEARNER_NOT_READY(
      Code.FAILED_PRECONDITION,
      "etcdserver: can only promote a learner member which is in sync with leader"),
  TOO_MANY_LEARNERS(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
  CLUSTER_ID_MISMATCH(Code.FAILED_PRECONDITION, "etcdserver: cluster ID mismatch"),
  ROOT_USER_NOT_EXIST(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  ROOT_ROLE_NOT_EXIST(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  USER_ALREADY_EXIST(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
  ROLE_ALREADY_EXIST(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
  ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  PERMISSION_NOT_GRANTED(
      Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  /** Only the leader can handle this request. */
  NOT_LEADER(Code.FAILED_PRECONDITION, "etcdserver: not leader"),
  /** The cluster version does not support this request yet. */
  NOT_CAPABLE(Code.FAILED_PRECONDITION, "etcdserver: not capable"),
  NOT_SUPPORTED_FOR_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
  BAD_LEADER_TRANSFEREE(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
  CLUSTER_VERSION_UNAVAILABLE(
      Code.FAILED_PRECONDITION, "etcdserver: cluster version not found during downgrade"),
  DOWNGRADE_IN_PROCESS(
      Code.FAILED_PRECONDITION, "etcdserver: cluster has a downgrade job in progress"),
  NO_INFLIGHT_DOWNGRADE(Code.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
  PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  INVALID_AUTH_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  /** No leader is known at the moment. */
  NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader"),
  /** Leadership changed while the request was waiting; a read can be repeated. */
  LEADER_CHANGED(Code.UNAVAILABLE, "etcdserver: leader changed"),
  /** This member is stopping or stopped. */
  STOPPED(Code.UNAVAILABLE, "etcdserver: server stopped"),
  /** There was no result in time; the request may still take effect. */
  TIMEOUT(Code.UNAVAILABLE, "etcdserver: request timed out"),
  TIMEOUT_DUE_TO_LEADER_FAIL(
      Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure"),
  TIMEOUT_DUE_TO_CONNECTION_LOST(
      Code.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
  TIMEOUT_WAIT_APPLIED_INDEX(
      Code.UNAVAILABLE,
      "etcdserver: request timed out, waiting for the applied index took too long"),
  UNHEALTHY(Code.UNAVAILABLE, "etcdserver: unhealthy cluster"),
  /**
   * Members of the cluster have different data; requests are refused until the alarm is disarmed.
   */
  CORRUPT(Code.DATA_LOSS, "etcdserver: corrupt cluster"),
  WATCH_CANCELED(Code.CANCELLED, "etcdserver: watch canceled"),
  /** The request was cancelled. */
  CANCELED(Code.CANCELLED, "etcdserver: request canceled"),
  /**
   * The text of the constant in client libraries; a deadline that passes inside the server is
   * CONTEXT_DEADLINE_EXCEEDED.
   */
  DEADLINE_EXCEEDED(Code.DEADLINE_EXCEEDED, "etcdserver: context deadline exceeded"),

  // Errors that etcd sends without its usual prefix.

  NO_PASSWORD_USER(
      Code.UNKNOWN, "auth: authentication failed, password was given for no password user"),
  PASSWORD_TOO_LONG(Code.UNKNOWN, "bcrypt: password length exceeds 72 bytes"),
  NOT_PRIMARY_LESSOR(Code.UNKNOWN, "not a primary lessor"),
  PROPOSAL_DROPPED(Code.UNKNOWN, "raft proposal dropped"),
  TIMEOUT_LEADER_TRANSFER(
      Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"),
  UNKNOWN_METHOD(Code.UNKNOWN, "etcdserver: unknown method"),
  MISSING_LEADER_KEY(Code.UNKNOWN, "\"leader\" field must be provided"),
  ELECTION_NO_LEADER(Code.UNKNOWN, "election: no leader"),
  ELECTION_NOT_LEADER(Code.UNKNOWN, "election: not leader"),
  SESSION_EXPIRED(Code.UNKNOWN, "mutex: session is expired"),
  CONTEXT_CANCELED(Code.CANCELLED, "context canceled"),
  CONTEXT_DEADLINE_EXCEEDED(Code.DEADLINE_EXCEEDED, "context deadline exceeded"),
  RANGE_STREAM_SORT_ORDER(Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders"),
  RANGE_STREAM_REVISION_FILTER(Code.UNIMPLEMENTED, "RangeStream does not support revision filters"),

  // Balsa's own errors. Their prefix tells clients that the server itself has refused the request.

  HEAP_SHARE_EXCEEDED(
      Code.RESOURCE_EXHAUSTED,
      "etcdserver: heap share exceeded: keys, versions, leases and watchers fill a member's share"
          + " of its Java heap; delete keys and compact the history, or raise -Xmx"),
  TOO_MANY_WATCHERS(
      Code.RESOURCE_EXHAUSTED,
      "etcdserver: heap share exceeded: the member's Java heap has no room for more watchers;"
          + " cancel some, or raise -Xmx"),
  DELETION_TOO_LARGE(
      Code.INVALID_ARGUMENT,
      "etcdserver: too many keys to delete at once with a member's Java heap; delete smaller"
          + " ranges"),
  KEPT_VALUES_TOO_LARGE(
      Code.INVALID_ARGUMENT,
      "etcdserver: too many values to rewrite at once with a member's Java heap; use fewer puts"
          + " with ignore_value in a transaction"),
  /** The attempt might repeat a write that the cluster has forgotten. */
  WRITE_ID_EXPIRED(
      Code.FAILED_PRECONDITION,
      "etcdserver: the cluster cannot tell whether it has executed this write before"),
  LEASE_TOO_LARGE(
      Code.FAILED_PRECONDITION,
      "etcdserver: the lease has as many keys as a member's Java heap can delete at once; use"
          + " another lease"),
  /** Ends a stream of watches. With this code, clients log in and resume them by themselves. */
  WATCH_USER_UNKNOWN(
      Code.UNAVAILABLE,
      "etcdserver: users or authentication have changed; log in and resume the watches"),
  /** The member has not executed the request; another member may serve it. */
  AUDIT_LOG_UNAVAILABLE(
      Code.UNAVAILABLE,
      "balsa: the audit log cannot be written; requests are rejected until it recovers"),
  /** A write was executed, but a compaction has removed what its response would contain. */
  RESPONSE_COMPACTED(Code.UNKNOWN, ServerError.RESPONSE_DROPPED + COMPACTED.text);

  private static final String PREFIX = "etcdserver: ";

  private static final String RESPONSE_DROPPED =
      "balsa: the request was executed, but its response was dropped: ";

  private static final List<ServerError> ALL = List.of(values());

  /** Refusals that a proxy cannot have invented. They are recognized with any text after them. */
  private static final Set<ServerError> DEFINITE =
      EnumSet.of(
          EMPTY_KEY,
          KEY_NOT_FOUND,
          VALUE_PROVIDED,
          LEASE_PROVIDED,
          TOO_MANY_OPS,
          DUPLICATE_KEY,
          INVALID_SORT_OPTION,
          INVALID_AUTH_MGMT,
          REQUEST_TOO_LARGE,
          ROLE_EMPTY,
          PERMISSION_NOT_GIVEN,
          COMPACTED,
          FUTURE_REV,
          LEASE_TTL_TOO_LARGE,
          NO_SPACE,
          LEASE_NOT_FOUND,
          MEMBER_NOT_FOUND,
          LEASE_EXIST,
          ROOT_USER_NOT_EXIST,
          ROOT_ROLE_NOT_EXIST,
          USER_ALREADY_EXIST,
          USER_NOT_FOUND,
          ROLE_ALREADY_EXIST,
          ROLE_NOT_FOUND,
          ROLE_NOT_GRANTED,
          PERMISSION_NOT_GRANTED,
          AUTH_NOT_ENABLED,
          PERMISSION_DENIED,
          CORRUPT);

  /** How the wordings of other releases begin, and those with advice at their end. */
  private static final Map<String, ServerError> BEGINNINGS =
      Map.of(
          "etcdserver: too many requests", REQUEST_TOO_MANY_REQUESTS,
          "etcdserver: too many operations", TOO_MANY_OPS,
          "etcdserver: duplicate key", DUPLICATE_KEY,
          "etcdserver: authentication failed", AUTH_FAILED,
          "etcdserver: heap share exceeded", HEAP_SHARE_EXCEEDED,
          "auth: revision in header is old", AUTH_OLD_REVISION,
          "balsa: the audit log cannot be written", AUDIT_LOG_UNAVAILABLE);

  /** What a cancel reason contains. Its beginning differs between the releases of etcd. */
  private static final Map<String, ServerError> CANCEL_REASONS =
      Map.of(
          "has been compacted", COMPACTED,
          "permission denied", PERMISSION_DENIED,
          "invalid auth token", INVALID_AUTH_TOKEN,
          "revision of auth store is old", AUTH_OLD_REVISION,
          "user name is empty", USER_EMPTY);

  private static final String AUTH_PREFIX = "auth: ";

  /** How the errors of etcd, of Balsa and of their libraries begin. */
  private static final List<String> MEMBERS_PREFIXES =
      List.of(
          PREFIX,
          AUTH_PREFIX,
          "balsa: ",
          "mvcc: ",
          "bcrypt: ",
          "grpc: ",
          "proto: ",
          "\"leader\" field ",
          "RangeStream ",
          "the verification has failed: ");

  private final Code code;
  private final String text;

  ServerError(Code code, String text) {
    this.code = code;
    this.text = text;
  }

  /** The gRPC status code. */
  public Code code() {
    return code;
  }

  /** The gRPC status message. */
  public String text() {
    return text;
  }

  /** The gRPC status. */
  public Status status() {
    return code.toStatus().withDescription(text);
  }

  /** Whether the status stands for this error. */
  public boolean is(Status status) {
    return of(status).orElse(null) == this;
  }

  /**
   * Whether a failure stands for this error. The client's exceptions have a member's text as their
   * message. False for null.
   */
  public boolean is(Throwable failure) {
    return failure != null && ofText(failure.getMessage()).orElse(null) == this;
  }

  /** The error that a status stands for. Its code does not count, because proxies replace it. */
  public static Optional<ServerError> of(Status status) {
    return ofText(status.getDescription());
  }

  /** The error that a member's text stands for; empty for null. */
  public static Optional<ServerError> ofText(String text) {
    if (text == null) {
      return Optional.empty();
    }
    for (ServerError error : ALL) {
      if (text.equals(error.text) || (DEFINITE.contains(error) && text.startsWith(error.text))) {
        return Optional.of(error);
      }
    }
    for (Map.Entry<String, ServerError> known : BEGINNINGS.entrySet()) {
      if (text.startsWith(known.getKey())) {
        return Optional.of(known.getValue());
      }
    }
    return Optional.empty();
  }

  /** The error with which a member has cancelled or rejected a watch. */
  public static Optional<ServerError> ofCancelReason(String reason) {
    for (Map.Entry<String, ServerError> known : CANCEL_REASONS.entrySet()) {
      if (reason.contains(known.getKey())) {
        return Optional.of(known.getValue());
      }
    }
    return ofText(reason);
  }

  /** Restores the code of a definite refusal, which etcd's gRPC proxy replaces with UNKNOWN. */
  public static Status withMembersCode(Status status) {
    ServerError error = status.getCode() == Code.UNKNOWN ? of(status).orElse(null) : null;
    return DEFINITE.contains(error)
        ? error.code.toStatus().withDescription(status.getDescription())
        : status;
  }

  /**
   * Whether a member has written the status, and not a proxy. A code cannot tell: a proxy may
   * answer with any code, also after a member has executed the request.
   */
  public static boolean isFromMember(Status status) {
    String text = String.valueOf(status.getDescription());
    for (String prefix : MEMBERS_PREFIXES) {
      if (text.startsWith(prefix)) {
        return true;
      }
    }
    return GrpcError.NO_SUCH_METHOD.is(status);
  }

  /** Whether the text begins as etcd's errors do. The table need not have it. */
  public static boolean hasPrefix(Status status) {
    return String.valueOf(status.getDescription()).startsWith(PREFIX);
  }

  /** Whether the text comes from a member's user management. The table need not have it. */
  public static boolean isFromAuthStore(Status status) {
    return String.valueOf(status.getDescription()).startsWith(AUTH_PREFIX);
  }

  /** The text of a refusal that has details, with the prefix by which clients know its sender. */
  public static String prefixed(String reason) {
    return PREFIX + reason;
  }

  /** The status of an executed request whose response cannot be sent. */
  public static Status responseDropped(String reason) {
    return Status.UNKNOWN.withDescription(RESPONSE_DROPPED + reason);
  }

  /** The text without the prefix of etcd's errors. */
  public String reason() {
    return text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : text;
  }
}
