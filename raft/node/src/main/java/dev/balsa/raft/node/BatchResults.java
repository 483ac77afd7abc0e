package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects the results of a batch until its effects are visible. Apply agent only. */
final class BatchResults<R> implements StateMachine.Results<R> {

  /** When the entries up to an index were committed. */
  private record Commit(long lastIndex, long nanos) {}

  private final PendingRequests<R> pending;
  private final EntryCodec codec;

  /** In log order; no more than the queued batches. */
  private final ArrayDeque<Commit> commits = new ArrayDeque<>();

  // One element for each result, in arrays that are reused, so that a batch allocates nothing.
  private final List<R> results;
  private final long[] requestIds;
  private final long[] committedNanos;
  private final long[] tookNanos;

  /** The membership change that ends the batch, and its answer; null if there is none. */
  private Reconfiguration change;

  private Runnable changeReply;

  BatchResults(PendingRequests<R> pending, EntryCodec codec, int maxEntries) {
    this.pending = pending;
    this.codec = codec;
    results = new ArrayList<>(maxEntries);
    requestIds = new long[maxEntries];
    committedNanos = new long[maxEntries];
    tookNanos = new long[maxEntries];
  }

  /** Records the commit time of the entries up to an index that have no time yet. */
  void committed(long lastIndex, long nanos) {
    commits.add(new Commit(lastIndex, nanos));
  }

  @Override
  public void add(Entry entry, R result) throws IOException {
    add(entry, codec.requestIdOf(entry), result, 0);
  }

  @Override
  public void add(Entry entry, long requestId, R result, long took) {
    if (entry.type() != EntryType.NORMAL) {
      changeReply = () -> pending.complete(requestId, result);
      return;
    }
    while (commits.element().lastIndex() < entry.index()) {
      commits.poll();
    }
    requestIds[results.size()] = requestId;
    committedNanos[results.size()] = commits.element().nanos();
    tookNanos[results.size()] = took;
    results.add(result);
  }

  @Override
  public void reconfigure(Reconfiguration reconfiguration) {
    change = reconfiguration;
  }

  @Override
  public Consumer<R> defer(long requestId) {
    pending.markSettled(requestId);
    return result -> pending.complete(requestId, result);
  }

  /** The notice for the membership change at an index. */
  NodeInbox.Event takeChange(long index) {
    if (change == null) {
      throw new IllegalStateException(
          "the state machine did not call Results.reconfigure for the membership change at index "
              + index);
    }
    var notice =
        new NodeInbox.Event.ConfApplied(
            index, change, changeReply == null ? () -> {} : changeReply);
    change = null;
    changeReply = null;
    return notice;
  }

  /**
   * Answers the clients of the batch.
   *
   * @param lastIndex the end of the batch
   */
  void deliver(long lastIndex) {
    for (int i = 0; i < results.size(); i++) {
      pending.applied(requestIds[i], results.get(i), committedNanos[i], tookNanos[i]);
    }
    results.clear();
    while (!commits.isEmpty() && commits.peek().lastIndex() <= lastIndex) {
      commits.poll();
    }
  }
}
