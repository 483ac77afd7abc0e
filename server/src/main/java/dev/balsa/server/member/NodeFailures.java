package dev.balsa.server.member;

import dev.balsa.raft.node.Failure;
import dev.balsa.server.platform.errors.EtcdError;

/** Translates the failures of a Raft node into etcd's errors. */
final class NodeFailures {

  private NodeFailures() {}

  static EtcdError toError(Failure failure) {
    return switch (failure) {
      case OVERLOADED -> EtcdError.REQUEST_TOO_MANY_REQUESTS;
      case NOT_LEADER -> EtcdError.NOT_LEADER;
      case TIMEOUT -> EtcdError.TIMEOUT;
      case LEADER_CHANGED -> EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL;
      case CONNECTION_LOST -> EtcdError.TIMEOUT_DUE_TO_CONNECTION_LOST;
      case TRANSFER_TIMEOUT -> EtcdError.TIMEOUT_LEADER_TRANSFER;
      case STOPPED -> EtcdError.STOPPED;
    };
  }
}
