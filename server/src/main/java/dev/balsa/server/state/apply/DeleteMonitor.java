package dev.balsa.server.state.apply;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.OpResult;
import dev.balsa.server.state.auth.Caller;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tells a call that waits for a lock who has deleted its key, through whichever member. A watch
 * shows neither that nor a delete that has found no key. The monitor has no effect on the state,
 * and sees nothing of the entries that a snapshot replaces. Thread-safe.
 */
public final class DeleteMonitor {

  private final AtomicLong ids = new AtomicLong();
  private final NavigableSet<Subscription> subscriptions =
      new ConcurrentSkipListSet<>(
          Comparator.comparing((Subscription each) -> each.key, Arrays::compareUnsigned)
              .thenComparingLong(each -> each.id));

  /** The latest deletes of one key, which are noted before readers and watchers can see them. */
  public final class Subscription implements AutoCloseable {
    private final byte[] key;
    private final long id;
    private volatile long clientRevision;
    private volatile long serverRevision;

    private Subscription(byte[] key, long id) {
      this.key = key;
      this.id = id;
    }

    /** Whether a client has asked to delete the key since it was created at this revision. */
    public boolean byClientSince(long createRevision) {
      return clientRevision >= createRevision;
    }

    /** Whether a server has deleted the key since it was created at this revision. */
    public boolean byServerSince(long createRevision) {
      return serverRevision >= createRevision;
    }

    @Override
    public void close() {
      subscriptions.remove(this);
    }
  }

  /** Notes the deletes of a key from now on. The end of its lease is not one of them. */
  public Subscription subscribe(byte[] key) {
    Subscription subscription = new Subscription(key, ids.incrementAndGet());
    subscriptions.add(subscription);
    return subscription;
  }

  /** Whether all subscriptions are closed. */
  public boolean isIdle() {
    return subscriptions.isEmpty();
  }

  void applied(Caller caller, Op op, OpResult result) {
    switch (op) {
      case Op.Delete delete -> deleted(caller, delete.range(), result.revision());
      case Op.Txn txn when result instanceof OpResult.TxnResult parts -> {
        List<Op> branch = parts.succeeded() ? txn.success() : txn.failure();
        for (int i = 0; i < branch.size(); i++) {
          applied(caller, branch.get(i), parts.results().get(i));
        }
      }
      case Op.Txn _, Op.Range _, Op.Put _ -> {}
    }
  }

  private void deleted(Caller caller, KeyRange range, long revision) {
    for (Subscription each : subscriptions.tailSet(new Subscription(range.key(), 0))) {
      if (!range.contains(each.key)) {
        return;
      } else if (caller.equals(Caller.SERVER)) {
        each.serverRevision = revision;
      } else {
        each.clientRevision = revision;
      }
    }
  }
}
