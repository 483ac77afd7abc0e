package dev.balsa.server.member;

import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.Caller;
import java.util.function.LongPredicate;

/** Writes through the replicated log. See {@link MemberApi} for the threading rules. */
public interface WriteApi {

  /**
   * Puts a command into the replicated log.
   *
   * @param kind the kind of command
   * @param body the request's own protobuf bytes, never modified afterwards; they are spliced into
   *     the log entry as they are
   * @param reply gets the outcome after the command was applied here; for a physical compaction,
   *     after the removal has finished
   */
  default void propose(CommandKind kind, byte[] body, CommandReply reply) {
    propose(kind, body, Caller.ANONYMOUS, reply);
  }

  /**
   * Puts a command into the replicated log on behalf of a caller.
   *
   * @param caller the user whose permissions are checked when it is applied
   */
  void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply);

  /**
   * Returns null if a request that adds this many bytes fits into the store's quota, and otherwise
   * the error for its client. With "database space exceeded", a server has proposed the alarm that
   * makes all members refuse more data.
   *
   * @param body a put, a transaction or a lease grant
   * @param costBytes what the request would add; 0 for a request that only removes
   */
  EtcdError quotaError(CommandKind kind, byte[] body, long costBytes);

  /**
   * Sets what is asked, with the request's cost, before it is refused for the quota. If it answers
   * that there will be room soon, the client is told to retry instead.
   */
  void beforeAlarm(LongPredicate makesRoom);

  /**
   * A number that is unique among the cluster's requests; its lower 63 bits serve as a lease id if
   * the client does not choose one.
   */
  long nextRequestId();
}
