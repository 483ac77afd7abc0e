package dev.balsa.raft.node;

/**
 * Receives the result of a proposal. Either {@link #done} or {@link #onFailure} is called, once.
 *
 * @param <R> the result of a command
 */
public interface ProposalCallback<R> extends RequestCallback {

  /** Called after the command was applied on this member. */
  void done(R result);

  /** Where the command comes from, for fair queueing. */
  default RequestSource source() {
    return RequestSource.MEMBER;
  }

  /** Called when the command is passed to Raft, possibly more than once. */
  default void proposed() {}

  /** Reports when the command was committed; called just before {@link #done}. */
  default void committed(long nanos) {}

  /** Reports how long it took to apply the command; called just before {@link #done}. */
  default void applied(long tookNanos) {}
}
