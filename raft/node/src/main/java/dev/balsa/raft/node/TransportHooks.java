package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.RaftCore;
import java.util.function.Consumer;

/**
 * Optional callbacks for a {@link Transport} that manages connections or threads. They are called
 * by the thread that runs consensus, except {@link #start}.
 */
public interface TransportHooks {

  /** The hooks of a transport; the defaults if it has none. */
  static TransportHooks of(Transport transport) {
    return transport instanceof TransportHooks hooks ? hooks : new TransportHooks() {};
  }

  /** Sets the current members. */
  default void setMembers(Members members) {}

  /** Called at each tick, to repair broken connections. */
  default void tick() {}

  /** Whether {@link #tick} may come a heartbeat interval late, because no connection is broken. */
  default boolean isSettled() {
    return false;
  }

  /**
   * Whether a connected member should campaign before this one, see {@link RaftCore#setPatient}.
   */
  default boolean defersCampaign() {
    return false;
  }

  /**
   * Calls {@link Inbound#provideSnapshot} on an observer, which sends a snapshot in place of this
   * leader.
   */
  default void sendSnapshotFrom(long memberId, Message request, Consumer<Message> whenOver) {
    whenOver.accept(null);
  }

  /**
   * Runs consensus on the thread that sends and receives its messages, if there is one, so that no
   * message waits for another thread to wake up.
   *
   * @return null if there is no such thread
   */
  default AgentHandle start(Agent consensus) {
    return null;
  }
}
