package dev.balsa.raft.node;

import java.io.IOException;

/** Optional methods for a {@link StateMachine} whose snapshots need special handling. */
public interface SnapshotHooks {

  /**
   * As {@link StateMachine#snapshot}, in a form to try after a member did not accept the usual one.
   * Background thread.
   */
  Snapshot fallbackSnapshot() throws IOException;

  /** Whether new members need a snapshot even if the whole log is there. Any thread. */
  boolean requiresSnapshot();
}
