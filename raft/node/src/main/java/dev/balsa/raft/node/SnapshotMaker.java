package dev.balsa.raft.node;

import dev.balsa.raft.Message;
import java.io.IOException;
import java.lang.System.Logger.Level;

/** Makes the snapshots that SNAPSHOT messages ask for. Background threads. */
record SnapshotMaker(StateMachine<?, ?> machine, NodeListener listener) {

  /** Returns a snapshot that is at least as new as the message requires; null if that fails. */
  Snapshot make(Message message, boolean fallback) {
    Snapshot snapshot;
    try {
      snapshot =
          fallback && machine instanceof SnapshotHooks hooks
              ? hooks.fallbackSnapshot()
              : machine.snapshot();
    } catch (IOException e) {
      listener.log(
          Level.WARNING, "failed to create snapshot", e, "to", Long.toHexString(message.to()));
      return null;
    }
    long index = snapshot.mark().index();
    if (index < message.snapshot().index()) {
      snapshot.close();
      listener.log(Level.ERROR, "snapshot is older than the applied index", null, "index", index);
      return null;
    }
    return snapshot;
  }
}
