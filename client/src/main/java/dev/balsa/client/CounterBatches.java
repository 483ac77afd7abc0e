package dev.balsa.client;

import dev.balsa.client.engine.threads.CallbackExecutor;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Writes the additions to a client's {@link SharedCounter counters}. Thread-safe.
 *
 * <p>Each counter has one transaction in flight, and the additions that arrive meanwhile share the
 * next. It changes one of the counter's keys (a cell) if that is unchanged, and reads all of them.
 * After a conflict the client moves to another cell, as {@link
 * java.util.concurrent.atomic.LongAdder} does. With a single key, a busy client next to the leader
 * would win every time, and the others would starve. The client remembers the cell that it wrote
 * last, so an addition needs no read first.
 *
 * <p>All cells of a counter that expires have the lease of the first one, and so vanish together.
 */
final class CounterBatches {

  private static final int MAX_CELLS = 64;

  /** The number of idle counters whose cell is remembered. */
  private static final int MAX_REMEMBERED = 1_024;

  /** Up to this time to live, a lease ends a counter noticeably late; see {@link #endOnTime}. */
  private static final long MAX_TIMED_SECONDS = 10;

  /** The cell that this client wrote last, and all that it has to know about that. */
  private record LastWrite(int cell, List<KeyValue> state) {}

  private record Addition(
      long delta,
      long ttlSeconds,
      Reply<Long> reply,
      int depth,
      long sinceNanos,
      Context context) {}

  private final Calls calls;
  private final Kv kv;

  /** The additions that wait, for each counter with a request in flight. Guarded by this. */
  private final Map<Bytes, List<Addition>> waiting = new HashMap<>();

  /** For counters without a request in flight, oldest first. Guarded by this. */
  private final Map<Bytes, LastWrite> lastWrites = new LinkedHashMap<>();

  CounterBatches(Calls calls, Kv kv) {
    this.calls = calls;
    this.kv = kv;
  }

  Reply<Long> sum(Bytes prefix) {
    return kv.read(Get.prefix(prefix), cells -> sum(cells.kvs()));
  }

  /**
   * @param ttlSeconds the counter's time to live if this addition creates it; 0 for none
   */
  Reply<Long> add(Bytes prefix, long delta, long ttlSeconds) {
    Reply<Long> reply = new Reply<>();
    reply.onCancel(() -> {}); // so that it is cancelled, and not sent, if its caller stops waiting
    reply.completesIn(calls.context());
    reply.direct(calls.immediateReplies());
    reply.logIfIgnored(calls.ignoredFailures(), prefix);
    Addition addition =
        new Addition(
            delta,
            ttlSeconds,
            reply,
            CallbackExecutor.depthHere(),
            calls.context().nanoTime(),
            Context.current());
    Batch batch = new Batch(prefix);
    calls.pendingWrites().add(reply);
    boolean idle;
    synchronized (this) {
      List<Addition> others = waiting.get(prefix);
      idle = others == null;
      if (idle) {
        waiting.put(prefix, new ArrayList<>(List.of(addition)));
      } else {
        others.add(addition);
      }
    }
    if (idle) {
      start(batch);
    }
    return reply;
  }

  /** The additions that share a transaction, and the handler for a step that throws. */
  private final class Batch implements Consumer<Throwable> {
    private final Bytes prefix;
    private final List<Addition> additions = new ArrayList<>();

    private Batch(Bytes prefix) {
      this.prefix = prefix;
    }

    /** Also ends the additions that wait, because no step is left to send them. */
    @Override
    public void accept(Throwable thrown) {
      synchronized (CounterBatches.this) {
        take(this);
        waiting.remove(prefix);
      }
      fail(additions, new OutcomeUnknownException("the client failed: " + thrown, thrown));
    }
  }

  private void start(Batch batch) {
    Recovery.guard(CounterBatches::begin, this, batch, batch);
  }

  private void begin(Batch batch) {
    LastWrite last = forget(batch.prefix);
    if (last == null) {
      read(batch);
    } else {
      write(batch, last.state(), last.cell());
    }
  }

  private synchronized LastWrite forget(Bytes prefix) {
    return lastWrites.remove(prefix);
  }

  private synchronized void remember(Bytes prefix, int cell, List<KeyValue> cells) {
    lastWrites.put(prefix, new LastWrite(cell, find(cells, key(prefix, cell)).stream().toList()));
    if (lastWrites.size() > MAX_REMEMBERED) {
      lastWrites.remove(lastWrites.keySet().iterator().next());
    }
  }

  private void read(Batch batch) {
    take(batch);
    Recovery.whenDone(
        send(batch, () -> kv.get(Get.prefix(batch.prefix))),
        (cells, failure) -> {
          if (failure == null) {
            write(batch, cells.kvs(), anyCell(cells.kvs().size()));
          } else {
            take(batch);
            fail(batch.additions, failure);
            restartIfWaiting(batch.prefix);
          }
        },
        batch);
  }

  /**
   * Sends a request, in a caller's context only if it serves no other. A cell that holds no number
   * makes it fail.
   */
  private static <T> Reply<T> send(Batch batch, Supplier<Reply<T>> request) {
    Context context = batch.additions.size() == 1 ? batch.additions.get(0).context() : Context.ROOT;
    Context previous = context.attach();
    try {
      return request.get();
    } catch (InvalidRequestException e) {
      return Reply.failed(e);
    } finally {
      context.detach(previous);
    }
  }

  private int anyCell(int count) {
    return calls.context().environment().random().nextInt(Math.max(1, Math.min(MAX_CELLS, count)));
  }

  private void write(Batch batch, List<KeyValue> cells, int cell) {
    Bytes prefix = batch.prefix;
    List<Addition> additions = batch.additions;
    take(batch);
    additions.removeIf(each -> each.reply().isDone());
    if (additions.isEmpty()) {
      restartIfWaiting(prefix);
      return;
    }
    Recovery.whenDone(
        send(batch, () -> commit(prefix, cells, cell, additions)),
        (result, failure) -> {
          if (failure instanceof NotAllowedException && joinsLease(prefix, cells, cell)) {
            // The lease may also hold keys of another user. An existing cell just keeps it.
            write(batch, cells, cellOf(prefix, cells.get(0)));
          } else if (failure instanceof BalsaException) {
            fail(additions, failure);
            restartIfWaiting(prefix);
          } else if (failure != null) { // an interceptor has thrown, perhaps after sending
            batch.accept(failure);
          } else if (result.succeeded()) {
            endOnTime(
                prefix, additions.get(0).ttlSeconds(), result.get(1).kvs(), result.revision());
            if (succeed(additions, result.get(1).kvs())) {
              remember(prefix, cell, result.get(1).kvs());
            }
            restartIfWaiting(prefix);
          } else {
            List<KeyValue> now = result.get(0).kvs();
            failLate(batch);
            write(batch, now, anyCell(now.size() + 2));
          }
        },
        batch);
  }

  /**
   * Deletes a counter that this client has just created once its time is over. A server grants no
   * lease below two seconds and ends one up to half a second late, which would stretch the windows
   * of a rate limit. If the request fails, the lease still ends the counter.
   */
  private void endOnTime(Bytes prefix, long ttlSeconds, List<KeyValue> cells, long revision) {
    if (ttlSeconds > 0
        && ttlSeconds <= MAX_TIMED_SECONDS
        && cells.size() == 1
        && cells.get(0).createRevision() == revision) {
      Compare same = Compare.createRevision(KeyRange.key(cells.get(0).key())).equalTo(revision);
      Txn end = Txn.when(same).then(Delete.range(KeyRange.prefix(prefix))).idempotent();
      Runnable send = () -> kv.commitInline(end).seen();
      ClientTimer.Alarm ignored =
          calls.context().timer().after(TimeUnit.SECONDS.toNanos(ttlSeconds), send);
    }
  }

  private Reply<TxnResult> commit(
      Bytes prefix, List<KeyValue> cells, int cell, List<Addition> batch) {
    long ttlSeconds = batch.get(0).ttlSeconds();
    long delta = total(batch);
    if (cells.isEmpty() && ttlSeconds > 0) {
      Compare noCells = Compare.createRevision(KeyRange.prefix(prefix)).equalTo(0);
      Txn first = transaction(prefix, cells, cell, delta, put -> put.withTtlSeconds(ttlSeconds));
      return kv.commit(first.and(noCells));
    } else if (joinsLease(prefix, cells, cell)) {
      KeyValue other = cells.get(0);
      Compare sameLease = Compare.lease(KeyRange.key(other.key())).equalTo(other.lease());
      return kv.commitInline(
          transaction(prefix, cells, cell, delta, put -> put.withLease(other.lease()))
              .and(sameLease));
    }
    return kv.commitInline(transaction(prefix, cells, cell, delta, put -> put));
  }

  /** Whether a write adds a cell to a counter that expires. */
  private static boolean joinsLease(Bytes prefix, List<KeyValue> cells, int cell) {
    return !cells.isEmpty()
        && cells.get(0).lease() != 0
        && cellOf(prefix, cells.get(0)) >= 0
        && find(cells, key(prefix, cell)).isEmpty();
  }

  /** Returns the number of a cell; -1 for another key. */
  private static int cellOf(Bytes prefix, KeyValue cell) {
    return IntStream.range(0, MAX_CELLS)
        .filter(each -> key(prefix, each).equals(cell.key()))
        .findFirst()
        .orElse(-1);
  }

  /**
   * @param expiry gives a new cell its lease or time to live
   */
  private static Txn transaction(
      Bytes prefix, List<KeyValue> cells, int cell, long delta, UnaryOperator<Put> expiry) {
    long ignored = sum(cells); // fails before the write if a cell holds no number
    Bytes key = key(prefix, cell);
    Optional<KeyValue> old = find(cells, key);
    long value = old.map(CounterBatches::number).orElse(0L) + delta;
    long revision = old.map(KeyValue::modRevision).orElse(0L);
    Txn unchanged = Txn.when(Compare.modRevision(KeyRange.key(key)).equalTo(revision));
    Put put = expiry.apply(Put.of(key, Bytes.of(Long.toString(value))));
    if (old.isPresent()) { // after a restore, the same revision may hold another value
      unchanged = unchanged.and(Compare.value(key).equalTo(old.get().value()));
      put = old.get().lease() == 0 ? put : put.keepingLease();
    }
    return unchanged.then(put, Get.prefix(prefix)).orElse(Get.prefix(prefix));
  }

  private static Bytes key(Bytes prefix, int cell) {
    return prefix.plus(Integer.toString(cell));
  }

  private static Optional<KeyValue> find(List<KeyValue> cells, Bytes key) {
    return cells.stream().filter(each -> each.key().equals(key)).findFirst();
  }

  /** Returns false if a cell holds no number, so that the additions have no result. */
  private boolean succeed(List<Addition> batch, List<KeyValue> cells) {
    long value;
    try {
      value = sum(cells) - total(batch);
    } catch (InvalidRequestException e) { // a cell was overwritten since the last read
      fail(batch, new OutcomeUnknownException(e.getMessage(), e));
      return false;
    }
    for (Addition each : batch) {
      value += each.delta();
      long result = value;
      Runnable completion = () -> each.reply().complete(result);
      if (!each.reply().handOver(completion)) {
        calls.context().execute(each.depth(), each.reply(), completion);
        each.reply().leavePending();
      }
    }
    return true;
  }

  private void failLate(Batch batch) {
    long oldest =
        calls.context().nanoTime() - calls.context().settings().requestTimeout().toNanos();
    Predicate<Addition> isLate = each -> each.sinceNanos() - oldest < 0;
    List<Addition> late = batch.additions.stream().filter(isLate).toList();
    if (!late.isEmpty()) {
      String text = "request timed out, because other clients keep changing the keys ";
      fail(late, new RetryLaterException(text + batch.prefix, null));
      batch.additions.removeIf(isLate);
    }
  }

  private void fail(List<Addition> batch, Throwable failure) {
    for (Addition each : batch) {
      each.reply().failing(failure);
      calls
          .context()
          .execute(each.depth(), each.reply(), () -> each.reply().completeExceptionally(failure));
      each.reply().leavePending();
    }
  }

  /** Moves the waiting additions into a batch. */
  private synchronized void take(Batch batch) {
    List<Addition> others = waiting.get(batch.prefix);
    if (others != null) {
      batch.additions.addAll(others);
      others.clear();
    }
  }

  private void restartIfWaiting(Bytes prefix) {
    Batch next = new Batch(prefix);
    synchronized (this) {
      if (waiting.remove(prefix, List.of())) {
        return;
      }
    }
    start(next);
  }

  private static long total(List<Addition> batch) {
    return batch.stream().mapToLong(Addition::delta).sum();
  }

  private static long sum(List<KeyValue> cells) {
    return cells.stream().mapToLong(CounterBatches::number).sum();
  }

  private static long number(KeyValue cell) {
    try {
      return Long.parseLong(cell.valueText());
    } catch (NumberFormatException quotesTheValue) {
      throw new InvalidRequestException(
          "the key " + cell.key() + " belongs to a counter, but its value is not a number", null);
    }
  }
}
