package dev.balsa.raft.node;

import dev.balsa.raft.RaftConfig;

/** The settings of a node; see {@link RaftNode.Builder}. */
record NodeSettings(
    RaftConfig raft,
    EntryCodec codec,
    long tickNanos,
    long requestTimeoutNanos,
    long checkpointEntries,
    long catchUpEntries,
    int maxPendingRequests,
    long maxPendingBytes,
    LogMemory logMemory,
    boolean shortFirstElection) {

  /** Nanoseconds without a leader after which a member campaigns at the earliest. */
  long electionNanos() {
    return raft.electionTicks() * tickNanos;
  }
}
