package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.QueuedWrite.Addition;
import dev.balsa.client.QueuedWrite.Plain;
import dev.balsa.client.QueuedWrite.Update;
import dev.balsa.client.WriteCore.Batch;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import dev.balsa.client.env.StmScope;
import dev.balsa.client.env.WinStreaks;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the writes of a client's maps and counters. It hands each event to the {@link WriteCore}
 * under its monitor, and then the same thread carries out the effects without it. Thread-safe.
 *
 * <p>Its writes wait in a backlog of their own. In the engine's, those behind a blocked function
 * would take the room of all other requests.
 */
final class KeyWrites {

  /** A large call waits for room after this many writes. */
  private static final int WRITES_AT_ONCE = 1_000;

  // Constants, because the first use of a lambda needs memory.
  private static final Consumer<KeyWrites> PROCEED = KeyWrites::proceed;
  private static final BiConsumer<KeyWrites, Turn<?>> END_TURN = KeyWrites::endTurn;
  private static final BiConsumer<KeyWrites, Batch<Turn<?>>> SEND = KeyWrites::send;

  // What the turns share.
  final ClientContext context;
  final Kv kv;
  final WriteTimeouts timeouts;
  final FunctionMonitor functions;
  final WinStreaks<Bytes> streaks = new WinStreaks<>();
  final CounterRound.LastCells lastCells = new CounterRound.LastCells();

  final StmScope stm;

  private final Calls calls;

  /** Guarded by this. */
  private final WriteCore<QueuedWrite<?>, Turn<?>> core = new WriteCore<>(this::newTurn);

  KeyWrites(Calls calls, Kv kv, StmScope stm) {
    this.stm = stm;
    this.calls = calls;
    this.kv = kv;
    context = calls.context();
    timeouts = new WriteTimeouts(context);
    functions = new FunctionMonitor(context);
  }

  private Turn<?> newTurn(QueuedWrite<?> first, Turn<?> last) {
    Turn.Succession succession = last == null ? new Turn.Succession() : last.succession;
    return switch (first) {
      case Plain<?> plain -> new PlainTurn<>(this, plain, succession);
      case Update<?> update -> new UpdateRound(this, update, succession);
      case Addition addition -> new CounterRound(this, addition, succession);
    };
  }

  <T extends @Nullable Object> Reply<T> submit(QueuedWrite<T> write) {
    submit(List.of(write));
    return write.reply;
  }

  /** Queues the writes of one call. After a refusal, it refuses all that remain. */
  void submit(List<? extends QueuedWrite<?>> writes) {
    if (!writes.isEmpty() && !(writes.get(0) instanceof Addition)) {
      stm.requireOutside("tx.put(map, id, value) or tx.delete(map, id)");
    }
    RetriedFunction.refuseWrite();
    for (int i = 0; i < writes.size(); i += WRITES_AT_ONCE) {
      if (!awaitRoom(i == 0)) {
        RuntimeException refusal = new RetryLaterException("too many queued requests", null);
        writes.subList(i, writes.size()).forEach(it -> it.reply.completeExceptionally(refusal));
        return;
      }
      enqueue(writes.subList(i, Math.min(writes.size(), i + WRITES_AT_ONCE)));
    }
  }

  /** Queues writes, and only then sends any, so that they share transactions. */
  private void enqueue(List<? extends QueuedWrite<?>> writes) {
    writes.forEach(each -> calls.pendingWrites().add(each.reply));
    try {
      synchronized (this) {
        writes.forEach(core::submitted);
      }
    } finally {
      Recovery.run(PROCEED, this);
    }
    if (context.isClosed()) {
      clientClosed();
    }
  }

  /**
   * Returns false if the caller is refused. It waits only while writes end, because it may be the
   * very thread that they need.
   *
   * @param mayRefuse false for the rest of a call whose first writes have found room
   */
  private boolean awaitRoom(boolean mayRefuse) {
    for (CompletableFuture<Void> room = roomIfFull(); room != null; room = roomIfFull()) {
      if (Deliveries.areRunningHere()) {
        return true;
      } else if (context.settings().refuseWhenBusy()) {
        return !mayRefuse;
      }
      long before = progress();
      context.environment().await(room, 2 * context.settings().requestTimeout().toNanos());
      if (Thread.currentThread().isInterrupted()) {
        return true; // waiting for the reply reports the interrupt
      } else if (!room.isDone() && progress() == before) {
        return false;
      }
    }
    return true;
  }

  private synchronized CompletableFuture<Void> roomIfFull() {
    return core.roomIfFull();
  }

  private synchronized long progress() {
    return core.progress();
  }

  /** Fails the writes that the engine's end has not, such as those behind a blocked function. */
  void clientClosed() {
    List<QueuedWrite<?>> left;
    synchronized (this) {
      left = core.closed();
    }
    ClientClosedException closed = new ClientClosedException("the client was closed", null);
    for (QueuedWrite<?> each : left) {
      each.fail(closed);
      each.deliver();
    }
    Recovery.run(PROCEED, this);
  }

  // --- For the turns. ---

  /** See {@link WriteCore#leading}. */
  synchronized <W extends QueuedWrite<?>> List<W> leading(Bytes key, Class<W> kind, int limit) {
    return core.leading(key, kind, limit);
  }

  void offer(Turn<?> turn) {
    synchronized (this) {
      core.offered(turn);
    }
    Recovery.run(PROCEED, this);
  }

  /** Never throws. */
  void turnEnded(Turn<?> turn) {
    Recovery.run(END_TURN, this, turn);
  }

  private void endTurn(Turn<?> turn) {
    synchronized (this) {
      core.turnEnded(turn.key, turn);
    }
    proceed();
  }

  // --- Effects. ---

  /** Throws only for lack of memory, and is then repeated. */
  private void proceed() {
    for (boolean again = true; again; ) {
      WriteCore.Step<Turn<?>> step = new WriteCore.Step<>();
      try {
        synchronized (this) {
          core.proceed(step);
        }
      } finally {
        again = perform(step);
      }
    }
  }

  /** Returns whether a transaction has ended at once, which makes room for another. */
  private boolean perform(WriteCore.Step<Turn<?>> step) {
    if (step.room != null) {
      step.room.complete(null);
    }
    boolean answered = false;
    for (int i = 0; i < step.batches.size(); i++) { // an iterator would need memory
      Recovery.run(SEND, this, step.batches.get(i));
      answered |= step.batches.get(i).isAnswered();
    }
    for (int i = 0; i < step.turns.size(); i++) {
      step.turns.get(i).start();
    }
    return answered;
  }

  private void send(Batch<Turn<?>> batch) {
    Transaction transaction = new Transaction(batch);
    Recovery.guard(Transaction::send, transaction, transaction);
    transaction.sender = null;
  }

  /**
   * A transaction, and the handler for a step that throws. If a server refuses it, each half is
   * sent again, so that only the operation at fault fails.
   */
  private final class Transaction implements Consumer<Throwable> {
    private final Batch<Turn<?>> batch;
    private List<Turn<?>> parts;

    /** Whether the transaction is the operation of its only part. */
    private boolean unwrapped;

    /** The thread that is sending it, which then goes on in a loop; null afterwards. */
    private volatile Thread sender = Thread.currentThread();

    private Transaction(Batch<Turn<?>> batch) {
      this.batch = batch;
      parts = batch.parts;
    }

    private void send() {
      List<Turn<?>> wanted = new ArrayList<>(parts.size());
      for (Turn<?> each : parts) {
        if (each.maySend()) {
          wanted.add(each);
        }
      }
      parts = wanted;
      if (wanted.isEmpty()) {
        answered();
        return;
      }
      long youngest = wanted.get(0).last().sinceNanos;
      Op[] ops = new Op[wanted.size()];
      for (int i = 0; i < ops.length; i++) {
        long since = wanted.get(i).last().sinceNanos;
        youngest = since - youngest > 0 ? since : youngest;
        ops[i] = wanted.get(i).op();
      }
      unwrapped = ops.length == 1 && ops[0] instanceof Txn;
      Context callers = ops.length == 1 ? wanted.get(0).callersContext() : Context.ROOT;
      Txn txn = unwrapped ? (Txn) ops[0] : Txn.of(ops);
      Duration left = timeouts.left(youngest);
      Reply<TxnResult> reply = GrpcCalls.within(callers, () -> kv.commitInline(txn, left));
      Recovery.whenDone(reply, this::ended, this);
    }

    private void answered() {
      synchronized (KeyWrites.this) {
        core.answered(batch);
      }
      if (sender != Thread.currentThread()) {
        Recovery.run(PROCEED, KeyWrites.this);
      }
    }

    private void ended(TxnResult result, Throwable failure) {
      timeouts.ended(failure);
      answered();
      if (failure == null) {
        for (int i = 0; i < parts.size(); i++) {
          parts.get(i).succeeded(unwrapped ? result : result.results().get(i), result.revision());
        }
      } else if (parts.size() > 1 && Failures.isRefusal(failure)) {
        split(failure);
      } else {
        parts.forEach(each -> each.failed(failure));
      }
    }

    private void split(Throwable refusal) {
      int half = parts.size() / 2;
      if (ServerError.TOO_MANY_OPS.is(refusal)) {
        synchronized (KeyWrites.this) {
          core.tooManyOps(half);
        }
      }
      Batch<Turn<?>> first = new Batch<>(parts.subList(0, half));
      Batch<Turn<?>> second = new Batch<>(parts.subList(half, parts.size()));
      Recovery.run(SEND, KeyWrites.this, first);
      Recovery.run(SEND, KeyWrites.this, second);
    }

    @Override
    public void accept(Throwable thrown) {
      parts.forEach(each -> each.accept(thrown));
      answered();
    }
  }

  /** The turn of a plain write. */
  private static final class PlainTurn<T extends @Nullable Object> extends Turn<Plain<T>> {
    private final Op op;

    private PlainTurn(KeyWrites host, Plain<T> write, Succession succession) {
      super(host, write, succession, false);
      op = write.op.get();
      applied.add(write);
    }

    @Override
    Op op() {
      return op;
    }

    @Override
    public int bytes() {
      return first.bytes();
    }

    @Override
    public boolean removes() {
      return (op instanceof Txn guarded ? guarded.success().get(0) : op) instanceof Delete;
    }

    @Override
    void succeeded(OpResult result, long revision) {
      first.succeed(first.result.apply(result, revision));
      end(null);
    }
  }
}
