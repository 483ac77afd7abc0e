package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.env.Recovery;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/**
 * Sends operations on different keys, and joins those that wait into one transaction, which costs
 * one log entry. Thread-safe.
 *
 * <p>Operations wait only while {@link #MAX_WITHOUT_WAITING} others are in flight, and only until
 * they fill a transaction. If a server refuses one, each half is sent again, so that only the
 * operation at fault fails.
 */
final class SharedTransactions {

  /** Far below the servers' limit for a request. A larger operation is sent alone. */
  static final int MAX_BYTES = 256 << 10;

  /** Below the servers' default of 128, against which nested operations count, too. */
  private static final int MAX_OPS = 100;

  /** With fewer, a handful of threads lose more time by waiting than they gain by sharing. */
  private static final int MAX_WITHOUT_WAITING = 8;

  /** An operation, and what waits for it. Its methods are called on any thread. */
  interface Part {
    Op op();

    int bytes();

    /** The write whose timeout applies. */
    QueuedWrite<?> write();

    /** Returns the caller's context if the operation serves only one. */
    default Context callersContext() {
      return write().context;
    }

    /** If not, it fails with {@link CancellationException} instead of being sent. */
    boolean isWanted();

    void succeeded(OpResult result, long revision);

    /** Also called if {@link #succeeded} has thrown. */
    void failed(Throwable failure);
  }

  private final Kv kv;
  private final WriteTimeouts timeouts;

  // Guarded by this.
  @SuppressWarnings("JdkObsolete") // an ArrayDeque that cannot grow loses its elements
  private final Queue<Part> waiting = new LinkedList<>();

  private long waitingBytes;
  private int inFlight;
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

  /**
   * Moves operations here, each on a key that no other has. It may be repeated after it has thrown.
   * {@link #flush} has to follow.
   */
  synchronized void addAll(Queue<Part> parts) {
    while (!parts.isEmpty()) {
      add(parts.element());
      parts.remove();
    }
  }

  /** Like {@link #addAll}, for one operation. */
  synchronized void add(Part part) {
    waiting.add(part);
    waitingBytes += part.bytes();
  }

  /** Sends the operations that need not wait. */
  void flush() {
    for (Transaction each = take(); each != null; each = take()) {
      each.start();
    }
  }

  private synchronized Transaction take() {
    boolean full = waiting.size() >= maxOps || waitingBytes >= MAX_BYTES;
    if (waiting.isEmpty() || (!full && inFlight >= MAX_WITHOUT_WAITING)) {
      return null;
    }
    Transaction next = new Transaction(new ArrayList<>(Math.min(waiting.size(), maxOps)));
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
    next.counted = next.parts.size();
    inFlight += next.counted;
    return next;
  }

  /** May be repeated. */
  private synchronized void uncount(Transaction ended) {
    inFlight -= ended.counted;
    ended.counted = 0;
  }

  private synchronized void lowerMaxOps(int limit) {
    maxOps = Math.min(maxOps, limit);
  }

  /** The parts that share a transaction, and the handler for a step that throws. */
  private final class Transaction implements Consumer<Throwable> {
    private List<Part> parts;

    /** What it adds to {@link #inFlight}; 0 for a half. Guarded by the outer monitor. */
    private int counted;

    private Transaction(List<Part> parts) {
      this.parts = parts;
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
        uncount(this); // the caller is in a flush, or this was not counted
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
      Context context = ops.length == 1 ? wanted.get(0).callersContext() : Context.ROOT;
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
      uncount(this);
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
      Transaction first = new Transaction(parts.subList(0, half));
      Transaction second = new Transaction(parts.subList(half, parts.size()));
      first.start();
      second.start();
    }

    @Override
    public void accept(Throwable thrown) {
      uncount(this);
      Throwable failure = new OutcomeUnknownException("the client failed: " + thrown, thrown);
      parts.forEach(each -> each.failed(failure));
      flush();
    }
  }
}
