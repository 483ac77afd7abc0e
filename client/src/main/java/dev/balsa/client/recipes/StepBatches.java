package dev.balsa.client.recipes;

import dev.balsa.client.Op;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.env.SharedWrites;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Lets a worker's claims and outcomes share commits, and repeats them until they are answered. Each
 * step has conditions that it makes false itself, so it takes effect at most once, also on etcd.
 * Not thread-safe.
 */
final class StepBatches {

  /** Leaves room for the operations of a step within a limit of 64. */
  private static final int MAX_STEPS = 50;

  /** With one, a thread that has ended its task would wait for two commits until its next one. */
  private static final int MAX_IN_FLIGHT = 2;

  /**
   * A transaction that can be part of a batch.
   *
   * @param changes what it writes
   * @param repeated gives the transaction for when an earlier one may have taken effect
   */
  record Step(
      KeyChanges changes, Txn txn, UnaryOperator<Txn> repeated, Consumer<TxnResult> onResult) {

    Step(KeyChanges changes, Txn txn, Consumer<TxnResult> onResult) {
      this(changes, txn, UnaryOperator.identity(), onResult);
    }

    private Step again() {
      return new Step(changes, repeated.apply(txn), onResult);
    }
  }

  private final SharedWrites writes;
  private final PendingRequests requests;
  private final Runnable onSuccess;
  private final Deque<Step> waiting = new ArrayDeque<>();
  private int inFlight;

  /** Falls after a failure, because the values that a batch reads may not fit into a response. */
  private int maxSteps = MAX_STEPS;

  /** Whether the last batch has failed. */
  private boolean failing;

  StepBatches(SharedWrites writes, PendingRequests requests, Runnable onSuccess) {
    this.writes = writes;
    this.requests = requests;
    this.onSuccess = onSuccess;
  }

  void add(Step step) {
    waiting.add(step);
  }

  boolean isEmpty() {
    return waiting.isEmpty() && inFlight == 0;
  }

  void send() {
    while (!waiting.isEmpty() && inFlight < MAX_IN_FLIGHT) {
      List<Step> batch = takeBatch();
      inFlight++;
      requests.add(
          writes.commitInline(Txn.of(batch.stream().map(Step::txn).toArray(Op[]::new))),
          result -> succeeded(batch, (TxnResult) result),
          () -> failed(batch));
    }
  }

  /**
   * A transaction must not write a key twice. After a failure, deletions go alone, because a full
   * server would refuse them along with puts.
   */
  private List<Step> takeBatch() {
    List<Step> batch = new ArrayList<>();
    Set<String> written = new HashSet<>();
    boolean deletions = failing && waiting.getFirst().changes().onlyDelete();
    for (Iterator<Step> all = waiting.iterator(); all.hasNext() && batch.size() < maxSteps; ) {
      Step step = all.next();
      if ((!failing || step.changes().onlyDelete() == deletions)
          && Collections.disjoint(written, step.changes().keys())) {
        written.addAll(step.changes().keys());
        batch.add(step);
        all.remove();
      }
    }
    return batch;
  }

  private void succeeded(List<Step> batch, TxnResult result) {
    inFlight--;
    failing = false;
    maxSteps = Math.min(MAX_STEPS, maxSteps + 1);
    onSuccess.run();
    for (int i = 0; i < batch.size(); i++) {
      TxnResult own = result.txn(i);
      batch
          .get(i)
          .onResult()
          .accept(new TxnResult(result.header(), own.succeeded(), own.results()));
    }
  }

  private void failed(List<Step> batch) {
    inFlight--;
    failing = true;
    maxSteps = Math.clamp(batch.size() / 2, 1, maxSteps);
    batch.forEach(step -> waiting.add(step.again()));
  }
}
