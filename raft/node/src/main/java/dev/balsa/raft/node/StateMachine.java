package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * The state that a {@link RaftNode} replicates. It must be deterministic: the same entries lead to
 * the same state on every member. It also keeps the list of members, so that it can judge changes
 * of it.
 *
 * <p>Five methods are required. Methods are called on the apply thread unless they say otherwise.
 * An exception stops the node, except an {@link IOException} from a snapshot.
 *
 * @param <R> the result of a command
 * @param <V> an immutable view of the state, for reads
 */
public interface StateMachine<R, V> {

  /**
   * Applies committed entries. When it returns, {@link #view} and {@link #snapshot} must contain
   * all of them.
   *
   * @param batch consecutive entries, in a list that is reused. A new leader's first entry has no
   *     data, and only the last entry can be a membership change
   */
  void apply(List<Entry> batch, Results<R> results) throws IOException;

  /** The current state. Any thread. */
  V view();

  /**
   * Makes durable at least what was applied before the call; the node then drops that part of the
   * log. Background thread.
   */
  void checkpoint();

  /** Captures the current state for a member that lags. Background thread. */
  Snapshot snapshot() throws IOException;

  /** Replaces the state with a snapshot that was passed to {@link Inbound#receiveSnapshot}. */
  void install(Snapshot snapshot);

  /** As {@link #snapshot}, in a form to try after a member did not accept the usual one. */
  default Snapshot fallbackSnapshot() throws IOException {
    return snapshot();
  }

  /** Whether new members need a snapshot even if the whole log is there. Any thread. */
  default boolean requiresSnapshot() {
    return false;
  }

  /** Called after the clients of a batch were answered, for work that they need not wait for. */
  default void afterBatch() {}

  /**
   * Called after tasks of {@link RaftNode#execute} have run, if the thread may block on the log
   * next.
   */
  default void afterTasks() {}

  /**
   * Called when this member gains or loses leadership.
   *
   * @param term the term in which it leads; 0 if it does not
   */
  default void onLeadershipChange(long term, long nowNanos) {}

  /**
   * Does a bounded part of the state machine's own work, once in each turn of the apply thread.
   *
   * @param idle whether the turn had nothing else to do
   * @return how much was done; 0 lets the thread sleep
   */
  default int doWork(long nowNanos, boolean idle) {
    return 0;
  }

  /** When {@link #doWork} must be called at the latest; {@link Long#MAX_VALUE} for never. */
  default long deadlineNanos() {
    return Long.MAX_VALUE;
  }

  /** Called last, when the node is closed or the apply thread has failed. */
  default void onStop() {}

  /**
   * Takes the results of a batch, in the order of its entries. The node passes them to the waiting
   * clients after {@link StateMachine#apply} has returned.
   */
  interface Results<R> {

    /** Sets the result of an entry. */
    void add(Entry entry, R result) throws IOException;

    /**
     * The same for a state machine that has decoded the request ID anyway.
     *
     * @param tookNanos for {@link ProposalCallback#applied}
     */
    void add(Entry entry, long requestId, R result, long tookNanos);

    /** Reports the verdict on a membership change; required for each. */
    void reconfigure(Reconfiguration reconfiguration);

    /**
     * Postpones the answer to a command that has taken effect; its request no longer times out.
     *
     * @return takes the result, later
     */
    Consumer<R> defer(long requestId);
  }
}
