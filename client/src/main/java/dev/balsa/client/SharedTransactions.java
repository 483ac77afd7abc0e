package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.env.Recovery;
import io.grpc.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Sends operations on different keys, and joins those that wait into one transaction, which costs
 * one log entry. Thread-safe.
 *
 * <p>An operation waits only while {@link #MAX_UNFILLED} transactions that had room to spare are in
 * flight. If a server refuses a transaction, each half is sent again, so that only the operation at
 * fault fails.
 */
final class SharedTransactions {

  /** Far below the servers' limit for a request. A larger operation is sent alone. */
  static final int MAX_BYTES = 256 << 10;

  /** Below the servers' default of 128, against which nested operations count, too. */
  private static final int MAX_OPS = 100;

  /** With fewer, a handful of threads lose more time by waiting than they gain by sharing. */
  private static final int MAX_UNFILLED = 8;

  /** An operation, and what waits for it. Its methods are called on any thread. */
  interface Part {
    Op op();

    int bytes();

    /** The write whose timeout and context apply. */
    QueuedWrite<?> write();

    /** If not, it fails with {@link CancellationException} instead of being sent. */
    boolean isWanted();

    void succeeded(OpResult result, long revision);

    /** Also called if {@link #succeeded} has thrown. */
    void failed(Throwable failure);
  }

  private final Kv kv;
  private final WriteTimeouts timeouts;

  // Guarded by this.
  private final Queue<Part> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private int unfilled;
  private int maxOps = MAX_OPS;

  SharedTransactions(Kv kv, WriteTimeouts timeouts) {
    this.kv = kv;
    this.timeouts = timeouts;
  }

  /** Whether the server has refused a write, perhaps only because of one part of it. */
  static boolean isRefusal(Throwable failure) {
    return failure instanceof InvalidRequestException
        || failure instanceof NotAllowedException
        || failure instanceof RetryLaterException;
  }

  /** Adds operations, each on a key that no other has here. {@link #flush} has to follow. */
  synchronized void add(List<Part> parts) {
    for (Part each : parts) {
      waiting.add(each);
      waitingBytes += each.bytes();
    }
  }

  /** Sends the operations that need not wait. */
  void flush() {
    for (Transaction each = take(); each != null; each = take()) {
      each.start();
    }
  }

  private synchronized Transaction take() {
    boolean full = waiting.size() >= maxOps || waitingBytes >= MAX_BYTES;
    if (waiting.isEmpty() || (!full && unfilled >= MAX_UNFILLED)) {
      return null;
    }
    Transaction next = new Transaction(new ArrayList<>(Math.min(waiting.size(), maxOps)), !full);
    long since = waiting.element().write().sinceNanos;
    long bytes = 0;
    do {
      next.parts.add(waiting.element());
      bytes += waiting.remove().bytes();
    } while (!waiting.isEmpty()
        && next.parts.size() < maxOps
        && bytes + waiting.element().bytes() <= MAX_BYTES
        && timeouts.mayShare(since, waiting.element().write().sinceNanos));
    waitingBytes -= bytes;
    unfilled += full ? 0 : 1;
    return next;
  }

  private synchronized void freePlace() {
    unfilled--;
  }

  private synchronized void lowerMaxOps(int limit) {
    maxOps = Math.min(maxOps, limit);
  }

  /** The parts that share a transaction, and the handler for a step that throws. */
  private final class Transaction implements Consumer<Throwable> {
    private final AtomicBoolean hasPlace;
    private List<Part> parts;

    private Transaction(List<Part> parts, boolean hasPlace) {
      this.parts = parts;
      this.hasPlace = new AtomicBoolean(hasPlace);
    }

    private void start() {
      Recovery.guard(Transaction::send, this, this);
    }

    private void send() {
      List<Part> wanted = new ArrayList<>(parts.size());
      for (Part each : parts) {
        if (!each.isWanted()) {
          each.failed(new CancellationException());
        } else if (timeouts.isLate(each.write().sinceNanos)) {
          each.failed(timeouts.unsent());
        } else {
          wanted.add(each);
        }
      }
      parts = wanted;
      if (wanted.isEmpty()) {
        leavePlace(); // the caller is in a flush, or this had no place
        return;
      }
      long youngest = wanted.get(0).write().sinceNanos;
      Op[] ops = new Op[wanted.size()];
      for (int i = 0; i < ops.length; i++) {
        long since = wanted.get(i).write().sinceNanos;
        youngest = since - youngest > 0 ? since : youngest;
        ops[i] = wanted.get(i).op();
      }
      Txn txn = ops.length == 1 && ops[0] instanceof Txn lone ? lone : Txn.of(ops);
      // A caller's context applies only to a request that serves no other.
      Context context = ops.length == 1 ? wanted.get(0).write().context : Context.ROOT;
      Context previous = context.attach();
      Reply<TxnResult> reply;
      try {
        reply = kv.commitInline(txn, timeouts.left(youngest));
      } finally {
        context.detach(previous);
      }
      reply.markAwaited(); // blocked callbacks may wait for any of the parts
      Recovery.whenDone(reply, this::ended, this);
    }

    private void ended(TxnResult result, Throwable failure) {
      timeouts.ended(failure);
      leavePlace();
      flush();
      if (failure == null) {
        boolean unwrapped = parts.size() == 1 && parts.get(0).op() instanceof Txn;
        for (int i = 0; i < parts.size(); i++) {
          parts.get(i).succeeded(unwrapped ? result : result.results().get(i), result.revision());
        }
      } else if (parts.size() > 1 && isRefusal(failure)) {
        split(failure);
      } else {
        parts.forEach(each -> each.failed(failure));
      }
    }

    private void split(Throwable refusal) {
      int half = parts.size() / 2;
      if (ServerError.TOO_MANY_OPS.is(refusal)) {
        lowerMaxOps(half);
      }
      Transaction first = new Transaction(parts.subList(0, half), false);
      Transaction second = new Transaction(parts.subList(half, parts.size()), false);
      first.start();
      second.start();
    }

    private void leavePlace() {
      if (hasPlace.getAndSet(false)) {
        freePlace();
      }
    }

    @Override
    public void accept(Throwable thrown) {
      leavePlace();
      Throwable failure = new OutcomeUnknownException("the client failed: " + thrown, thrown);
      parts.forEach(each -> each.failed(failure));
      flush();
    }
  }
}
