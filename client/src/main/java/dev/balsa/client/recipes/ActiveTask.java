package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Lease;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.env.ClientEnvironment;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A task that this worker has claimed, and the call of its handler. Thread-safe. */
final class ActiveTask<V> implements TaskRun<V> {

  /** How an attempt has ended, unless its handler has thrown. The first one counts. */
  enum Outcome {
    RETURNED,
    /** The handler has returned after its own transaction had finished the task. */
    FINISHED,
    UNREADABLE,
    /** The worker has lost its lease. */
    CUT_SHORT,
    /** The worker is closed. */
    HANDED_BACK
  }

  final TaskState state;
  private final WorkerSettings<V> settings;
  private final TaskStore store;
  private final Lease lease;
  private final long fence;
  private final Bytes stored;
  private final AtomicReference<Outcome> outcome = new AtomicReference<>();

  private volatile CallbackThread call;
  private volatile V value;
  private volatile boolean mayBeFinished;
  private volatile boolean finished;
  private volatile boolean missedCondition;

  ActiveTask(WorkerSettings<V> settings, Lease lease, TaskState state, long fence, Bytes stored) {
    this.settings = settings;
    store = settings.store();
    this.lease = lease;
    this.state = state;
    this.fence = fence;
    this.stored = stored;
  }

  CallbackThread prepare() {
    call = new CallbackThread(this::handle);
    return call;
  }

  private void handle() throws Exception {
    try {
      value = settings.values().decode(uid(), stored);
    } catch (InvalidRequestException e) {
      outcome.compareAndSet(null, Outcome.UNREADABLE);
      throw e;
    }
    if (isHeld()) {
      settings.handler().handle(this);
      if (missedCondition && !finished) {
        throw new IllegalStateException(
            "the handler has returned, although a condition of its finish was false: try again, or"
                + " call task.finish(Txn.of()) to finish the task without a result");
      }
      outcome.compareAndSet(null, finished ? Outcome.FINISHED : Outcome.RETURNED);
    }
  }

  /** Interrupts the handler, unless it has ended. */
  void stop(Outcome reason) {
    CallbackThread begun = call;
    if (begun == null || !begun.hasEnded()) {
      outcome.compareAndSet(null, reason);
    }
    if (begun != null) {
      begun.abort();
    }
  }

  boolean hasEnded() {
    return call.hasEnded();
  }

  /** Whether the handler's own transaction may have removed the claim. */
  boolean mayBeFinished() {
    return mayBeFinished;
  }

  /** Null if the handler has thrown by itself. */
  Outcome outcome() {
    return outcome.get();
  }

  /** Null if nothing was thrown. */
  Throwable failure() {
    return call.failure();
  }

  @Override
  public V value() {
    return value;
  }

  @Override
  public String uid() {
    return state.uid();
  }

  @Override
  public Optional<String> id() {
    return state.id();
  }

  @Override
  public Optional<String> group() {
    return state.group();
  }

  @Override
  public int attempt() {
    return state.attempts();
  }

  @Override
  public Compare held() {
    return store.keys().held(uid(), fence);
  }

  @Override
  public long fence() {
    return fence;
  }

  @Override
  public boolean isHeld() {
    if (!lease.isAlive()) {
      outcome.compareAndSet(null, Outcome.CUT_SHORT);
    }
    return outcome.get() == null;
  }

  @Override
  public TxnResult finish(Txn txn) {
    mayBeFinished = true;
    Txn finishing = txn.then(store.keys().finish(state, store.nowMillis()).ops());
    TxnResult result = commitWhenThereIsRoom(Txn.when(held()).then(finishing));
    if (!result.succeeded()) {
      throw new NotHeldException(uid());
    }
    if (result.txn(0).succeeded()) {
      finished = true;
    } else {
      missedCondition = true;
    }
    return new TxnResult(result.header(), result.txn(0).succeeded(), result.txn(0).results());
  }

  /** Failing would repeat the handler's work, and in the end make dead letters of all tasks. */
  private TxnResult commitWhenThereIsRoom(Txn txn) {
    while (true) {
      try {
        return store.client().kv().commit(txn).await();
      } catch (RetryLaterException hadNoEffect) {
        ClientEnvironment.of(store.client()).await(new CompletableFuture<>(), Wakeup.TICK_NANOS);
        if (Thread.currentThread().isInterrupted() || !isHeld()) {
          throw hadNoEffect;
        }
      }
    }
  }

  @Override
  public void finish(Stm.Tx tx) {
    mayBeFinished = true;
    store.keys().finish(state, store.nowMillis()).applyTo(store.attempt(tx));
    tx.require(held());
    store.attempt(tx).afterCommit(() -> finished = true);
  }

  @Override
  public String toString() {
    return "attempt " + attempt() + " at " + state;
  }
}
