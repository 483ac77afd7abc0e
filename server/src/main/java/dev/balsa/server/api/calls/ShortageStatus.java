package dev.balsa.server.api.calls;

import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the status of a call that is turned away in a passing shortage.
 *
 * <p>etcd's Go client and jetcd resume a watch only after {@code UNAVAILABLE} or {@code INTERNAL},
 * and repeat a read only after {@code UNAVAILABLE}. The Go client replaces the code of every text
 * that it knows, so the text must differ from etcd's. Neither repeats a write, which therefore
 * keeps etcd's error: programs know that such a write has had no effect.
 */
public final class ShortageStatus {
  private static final String LATER = "; try again later";

  private static final Set<String> INTERRUPTED =
      Arrays.stream(EtcdError.values())
          .filter(error -> error.code() == Status.Code.UNAVAILABLE && error != EtcdError.NO_LEADER)
          .map(EtcdError::text)
          .collect(Collectors.toUnmodifiableSet());

  /** The status after which clients repeat a call or resume a stream. */
  public static final Status TRY_AGAIN =
      Status.UNAVAILABLE.withDescription(EtcdError.REQUEST_TOO_MANY_REQUESTS.text() + LATER);

  /** The streams, the reads, and the other calls that one of these clients repeats. */
  private static final Set<String> REPEATABLE =
      Set.of(
          "Watch",
          "LeaseKeepAlive",
          "Observe",
          "Snapshot",
          "RangeStream",
          "Range",
          "LeaseTimeToLive",
          "LeaseLeases",
          "Leader",
          "MemberList",
          "Status",
          "Hash",
          "HashKV",
          "AuthStatus",
          "UserGet",
          "UserList",
          "RoleGet",
          "RoleList",
          "Authenticate",
          "Lock",
          "Unlock");

  private ShortageStatus() {}

  /** The status for a method, given by its full name or its path. */
  public static Status of(String method) {
    return REPEATABLE.contains(method.substring(method.lastIndexOf('/') + 1))
        ? TRY_AGAIN
        : EtcdError.REQUEST_TOO_MANY_REQUESTS.status();
  }

  /** The status for a call. */
  public static Status of(ServerCall<?, ?> call) {
    return of(call.getMethodDescriptor().getFullMethodName());
  }

  /**
   * Replaces the error with which all queues of a member refuse work, and those of a log-in that a
   * restart or an election has interrupted. The Go client logs in before it reopens a watch, and
   * ends the watch if it knows the error's text. Only a client that has asked for it gets "no
   * leader".
   */
  static Status adapt(ServerCall<?, ?> call, Status status) {
    if (status.getCode() == Status.Code.UNAVAILABLE
        && "Authenticate".equals(call.getMethodDescriptor().getBareMethodName())
        && INTERRUPTED.contains(String.valueOf(status.getDescription()))) {
      return status.withDescription(status.getDescription() + LATER);
    }
    return EtcdError.REQUEST_TOO_MANY_REQUESTS.text().equals(status.getDescription())
        ? of(call)
        : status;
  }
}
