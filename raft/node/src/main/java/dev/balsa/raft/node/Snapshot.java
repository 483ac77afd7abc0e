package dev.balsa.raft.node;

import dev.balsa.raft.SnapshotMetadata;

/**
 * The state of a {@link StateMachine} at one log index, on its way from one member to another. The
 * state machine and the {@link Transport} agree on its contents; the node does not look at them.
 */
public interface Snapshot extends AutoCloseable {

  /** The last entry that the snapshot contains, and the members at that point. */
  SnapshotMetadata mark();

  /** Releases its resources, once it was sent, installed or rejected. */
  @Override
  default void close() {}
}
