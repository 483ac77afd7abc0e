package dev.balsa.raft.node;

/** Why a node did not complete a request. */
public enum Failure {
  /** A limit on requests in progress is reached. The request has no effect. */
  OVERLOADED,

  /** Only the leader can serve the request. It has no effect. */
  NOT_LEADER,

  /** There was no result in time. A command may still take effect. */
  TIMEOUT,

  /** The leader changed while the command was on its way. It may still take effect. */
  LEADER_CHANGED,

  /** The connection to the leader broke. The command may still take effect. */
  CONNECTION_LOST,

  /** No other member took over leadership in time. */
  TRANSFER_TIMEOUT,

  /** The node has stopped. A command may still take effect. */
  STOPPED
}
