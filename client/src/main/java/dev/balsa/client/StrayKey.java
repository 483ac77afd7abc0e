package dev.balsa.client;

import dev.balsa.client.env.Recovery;

/**
 * Deletes a key that a failed request has left in a queue. Such a key has no owner, and would block
 * the queue for as long as its lease is renewed. No later ticket uses its name. Thread-safe.
 */
final class StrayKey implements QueueWatches.Monitored {

  private final QueueWatches queues;
  private final Lease lease;
  private final Bytes key;
  private final boolean mayAppear;
  private final KeyMonitor monitor;
  private volatile boolean gone;

  /**
   * @param mayAppear whether a put had an unknown outcome. It may take effect at any later time, so
   *     the key is watched until the lease is over.
   */
  StrayKey(QueueWatches queues, Lease lease, Bytes key, boolean mayAppear) {
    this.queues = queues;
    this.lease = lease;
    this.key = key;
    this.mayAppear = mayAppear;
    monitor = new KeyMonitor(queues.kv, queues.watches, key, this::found);
  }

  @Override
  public boolean check() {
    if (gone || lease.hasEnded()) {
      monitor.close();
      return false;
    }
    monitor.start();
    return true;
  }

  private void found(KeyValue stray, long revision) {
    if (stray != null) { // not a transaction, which etcd 3.4 refuses when it is full
      Recovery.whenDone(
          queues.kv.delete(Delete.key(key).idempotent()),
          (deleted, failure) -> {
            if (failure != null) {
              monitor.stop();
            }
          },
          thrown -> monitor.stop());
      return;
    }
    queues.noteDeleted(lease, key, revision);
    if (!mayAppear) {
      gone = true;
      monitor.close();
    }
  }
}
