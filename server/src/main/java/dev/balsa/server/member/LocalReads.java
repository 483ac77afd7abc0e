package dev.balsa.server.member;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreIntegrity;
import dev.balsa.mvcc.View;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.history.RevisionTimes;

/**
 * The {@link ReadApi} of the running member.
 *
 * @param observer whether it serves clients even as a learner
 */
record LocalReads(RaftNode<?, View> node, Store store, RevisionTimes times, boolean observer)
    implements ReadApi {

  @Override
  public View view() {
    return store.view();
  }

  @Override
  public void repeatFailedRead() {
    new StoreIntegrity(store).repeatFailedRead();
  }

  @Override
  public void linearize(ReadReply reply) {
    // As in etcd, a learner refuses the reads of clients, but not those of its health checks.
    if (node.status().learner() && !observer && !reply.isHealthCheck() && !node.isStopped()) {
      reply.failed(EtcdError.NOT_SUPPORTED_FOR_LEARNER);
    } else {
      node.read(reply);
    }
  }
}
