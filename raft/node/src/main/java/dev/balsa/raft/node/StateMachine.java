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
 * <p>Methods are called on the apply thread unless they say otherwise. An exception {@linkplain
 * RaftNode#fail fails the node}, except an {@link IOException} from a snapshot. A state machine
 * that needs more can also implement {@link ApplyHooks} and {@link SnapshotHooks}.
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
