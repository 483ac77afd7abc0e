package dev.balsa.client;

import io.grpc.Status;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Tells a member's errors from those of a proxy by their text. A status code cannot do that: a
 * proxy may answer with any code, also after a member has executed the request.
 */
final class MemberErrors {

  /** How the errors of etcd, of Balsa and of their gRPC libraries begin. */
  private static final Pattern MEMBERS_TEXT =
      Pattern.compile(
          "(etcdserver|balsa|auth|mvcc|bcrypt|grpc|proto): |unknown (service|method) "
              + "|Method (not found: |\\S+ is unimplemented)|method \\S+ not implemented"
              + "|\"leader\" field |RangeStream |the verification has failed: ");

  private static final String PROXY_PAGE = "HTTP status code";

  /** Definite errors by the beginning of their text after "etcdserver: ". */
  private static final List<Definite> DEFINITE =
      List.of(
          new Definite(
              Status.INVALID_ARGUMENT,
              "key is not provided|key not found|value is provided|lease is provided"
                  + "|too many operations|duplicate key|invalid (sort option|auth management)"
                  + "|request is too large|role name is empty|permission not given"),
          new Definite(Status.OUT_OF_RANGE, "mvcc: required revision|too large lease TTL"),
          new Definite(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
          new Definite(Status.NOT_FOUND, "requested lease not found|member not found"),
          new Definite(
              Status.FAILED_PRECONDITION,
              "lease already exists|root user does not|(user|role) name (already exists|not found)"
                  + "|(role|permission) is not granted|authentication is not enabled"),
          new Definite(Status.PERMISSION_DENIED, "permission denied"),
          new Definite(Status.DATA_LOSS, "corrupt cluster"));

  private record Definite(Status status, Pattern texts) {
    Definite(Status status, String texts) {
      this(status, Pattern.compile("etcdserver: (" + texts + ")"));
    }
  }

  private MemberErrors() {}

  static boolean isFromMember(Status status) {
    return MEMBERS_TEXT.matcher(String.valueOf(status.getDescription())).lookingAt();
  }

  /** Whether the status stands for an HTTP response that was not gRPC. */
  static boolean isProxyPage(Status status) {
    return String.valueOf(status.getDescription()).startsWith(PROXY_PAGE);
  }

  /** Whether a proxy says that it has no route for the call. */
  static boolean isMissingRoute(Status status) {
    return status.getCode() == Status.Code.UNIMPLEMENTED && !isFromMember(status);
  }

  /** Restores the code of a member's error, which etcd's gRPC proxy replaces with UNKNOWN. */
  static Status withMembersCode(Status status) {
    String text = status.getDescription();
    if (status.getCode() == Status.Code.UNKNOWN && text != null) {
      for (Definite each : DEFINITE) {
        if (each.texts().matcher(text).lookingAt()) {
          return each.status().withDescription(text);
        }
      }
    }
    return status;
  }
}
