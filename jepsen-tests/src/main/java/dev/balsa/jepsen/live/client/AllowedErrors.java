package dev.balsa.jepsen.live.client;

import dev.balsa.jepsen.history.Refusals;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;

/**
 * The errors that clients may see while members fail: etcd's Unavailable family (no leader, leader
 * changed, timeout, stopped, broken connection) and the client's own deadline.
 */
public final class AllowedErrors {
  public static final String OWN_DEADLINE = "DEADLINE_EXCEEDED: the client's own deadline";

  private static final String UNAVAILABLE = "UNAVAILABLE";
  private static final String ETCD = "etcdserver: ";

  /** etcd's message when the server notices the client's expired deadline. */
  private static final String SERVER_SAW_IT = "context deadline exceeded";

  private static final String PROPOSAL_DROPPED = "UNKNOWN: raft proposal dropped";

  private AllowedErrors() {}

  /**
   * Normalizes errors of broken connections to UNAVAILABLE. Depending on the exact moment,
   * grpc-java reports "UNKNOWN: channel closed" while a request is written, or "INTERNAL: No value
   * received" when a stopping member closes a stream before it answers.
   */
  public static Status ofConnection(Status status) {
    boolean closed =
        status.getCode() == Status.Code.UNKNOWN
            && status.getCause() instanceof ClosedChannelException;
    boolean unanswered =
        status.getCode() == Status.Code.INTERNAL
            && String.valueOf(status.getDescription()).startsWith("No value received");
    return closed || unanswered
        ? Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause())
        : status;
  }

  /** A short name that is the same for equal errors. */
  static String describe(Status status) {
    String text = status.getDescription() == null ? "" : status.getDescription();
    if (text.equals(SERVER_SAW_IT)) {
      return OWN_DEADLINE;
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED -> text.startsWith(ETCD) ? "DEADLINE_EXCEEDED: " + text : OWN_DEADLINE;
      case UNAVAILABLE ->
          text.startsWith(ETCD) ? "UNAVAILABLE: " + text : "UNAVAILABLE: connection";
      default -> status.getCode() + ": " + text;
    };
  }

  /**
   * Whether clients must expect the error: either faults explain it, or it is a regular answer
   * about an expired lease or a compacted revision, which the checkers judge.
   */
  public static boolean isAllowed(String error) {
    return error.startsWith(UNAVAILABLE)
        || error.equals(OWN_DEADLINE)
        || error.endsWith(Refusals.LEASE_NOT_FOUND)
        || error.endsWith(Refusals.COMPACTED);
  }

  /**
   * Whether clients must expect the error from a real etcd, which also refuses writes while it
   * hands over its leadership. Balsa must not do that.
   */
  static boolean isAllowedFromEtcd(String error) {
    return isAllowed(error) || error.equals(PROPOSAL_DROPPED);
  }

  /** Whether a member caused the error, rather than the client's deadline or request. */
  static boolean isFailure(String error) {
    return error.startsWith(UNAVAILABLE) || error.equals(PROPOSAL_DROPPED);
  }
}
