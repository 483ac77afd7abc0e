package dev.balsa.raft.node;

import java.io.IOException;

/** Optional methods for a {@link StateMachine} whose snapshots need special handling. */
public interface SnapshotHooks {

  /**
   * As {@link StateMachine#snapshot}, in a form to try after a member did not accept the usual one.
   * Background thread.
   */
  Snapshot fallbackSnapshot() throws IOException;

  /**
   * About how large a snapshot is. Members that lag are served from the log on disk while that is
   * cheaper; with 0, never. Called by the thread that runs consensus, so it must not block.
   */
  long snapshotBytes();

  /**
   * The last entry that is never sent once it is applied: a member that lacks it gets a snapshot,
   * even if the whole log is there. 0 for none. Any thread.
   */
  long lastWithheldIndex();
}
