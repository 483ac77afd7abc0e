package dev.balsa.client;

import dev.balsa.client.QueuedWrite.Plain;
import dev.balsa.client.QueuedWrite.Update;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.Recovery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Executes the writes of a client's {@link SharedMap maps}. Thread-safe.
 *
 * <p>Each key that has writes has a queue, which takes one turn at a time and so keeps their order.
 * A turn is either one plain write, or an {@link UpdateRound} of the updates at the head of the
 * queue. The turns of different keys meet in {@link SharedTransactions}.
 */
final class MapWrites {

  // Callers wait beyond these limits, which are those of the engine's queue.
  private static final int MAX_WRITES = 8_192;
  private static final long MAX_BYTES = 16 << 20;

  private final Calls calls;
  private final WriteTimeouts timeouts;
  private final SharedTransactions transactions;
  private final UpdateRound.Services services;
  private final OwnWrites ownWrites = new OwnWrites();

  /** The threads that run functions of updates. */
  private final Set<Thread> computing;

  // Guarded by this.
  private final Map<Bytes, KeyQueue> queues = new LinkedHashMap<>();
  private int queued;
  private long queuedBytes;

  /** What callers wait for that have found no room; null if there are none. */
  private CompletableFuture<Void> room;

  /** How many writes have left their queues. Written under the monitor. */
  private volatile long progress;

  MapWrites(Calls calls, Kv kv) {
    this.calls = calls;
    computing = calls.context().environment().newConcurrentSet();
    timeouts = new WriteTimeouts(calls.context());
    transactions = new SharedTransactions(kv, timeouts);
    services =
        new UpdateRound.Services(
            calls.context(), kv, transactions, timeouts, new WinStreaks(), computing);
  }

  /** It learns of each change before the change's caller does. */
  OwnWrites ownWrites() {
    return ownWrites;
  }

  <T extends @Nullable Object> Reply<T> submit(QueuedWrite<T> write) {
    submit(List.of(write));
    return write.reply;
  }

  /** Queues writes, and only then sends any, so that they share transactions. */
  void submit(List<? extends QueuedWrite<?>> writes) {
    if (computing.contains(Thread.currentThread())) { // two of them could wait for each other
      String text = "the function of an update must not write to a map, as it does to the key ";
      writes.forEach(
          it -> it.reply.completeExceptionally(new IllegalStateException(text + it.key)));
      return;
    } else if (!awaitRoom()) {
      RetryLaterException full = new RetryLaterException("too many queued requests", null);
      writes.forEach(each -> each.reply.completeExceptionally(full));
      return;
    }
    Queue<SharedTransactions.Part> turns = new ArrayDeque<>(writes.size());
    try {
      for (QueuedWrite<?> each : writes) {
        calls.pendingWrites().add(each.reply);
        KeyQueue idle = enqueue(each);
        if (idle != null) {
          Recovery.run(KeyQueue::takeTurn, idle, turns);
        }
      }
    } finally {
      Recovery.run(SharedTransactions::addAll, transactions, turns);
      Recovery.run(SharedTransactions::flush, transactions);
    }
    if (calls.context().isClosed()) {
      clientClosed();
    }
  }

  /**
   * Returns false if the caller is refused. It waits only while writes end, because it may be the
   * very thread that they need.
   */
  private boolean awaitRoom() {
    for (CompletableFuture<Void> awaited = roomIfFull(); awaited != null; awaited = roomIfFull()) {
      if (Deliveries.areRunningHere()) {
        return true;
      } else if (calls.context().settings().refuseWhenBusy()) {
        return false;
      }
      long before = progress;
      long timeoutNanos = calls.context().settings().requestTimeout().toNanos();
      calls.context().environment().await(awaited, 2 * timeoutNanos);
      if (Thread.currentThread().isInterrupted()) {
        return true; // waiting for the reply reports the interrupt
      } else if (!awaited.isDone() && progress == before) {
        return false;
      }
    }
    return true;
  }

  private synchronized CompletableFuture<Void> roomIfFull() {
    if (queued < MAX_WRITES && queuedBytes < MAX_BYTES) {
      return null;
    }
    room = room == null ? new CompletableFuture<>() : room;
    return room;
  }

  /** Returns the key's queue if this write has to take its first turn; otherwise null. */
  private synchronized KeyQueue enqueue(QueuedWrite<?> write) {
    KeyQueue queue = queues.computeIfAbsent(write.key, KeyQueue::new);
    queue.writes.add(write);
    queued++;
    queuedBytes += write.bytes;
    boolean idle = !queue.begun;
    queue.begun = true;
    return idle ? queue : null;
  }

  /** Fails the writes that the engine's end has not, such as those behind a blocked function. */
  void clientClosed() {
    List<QueuedWrite<?>> left = new ArrayList<>();
    CompletableFuture<Void> awaited;
    synchronized (this) {
      for (KeyQueue each : queues.values()) {
        left.addAll(each.writes);
        each.writes.clear();
      }
      queued = 0;
      queuedBytes = 0;
      awaited = room;
      room = null;
    }
    if (awaited != null) {
      awaited.complete(null);
    }
    ClientClosedException closed = new ClientClosedException("the client was closed", null);
    for (QueuedWrite<?> each : left) {
      each.fail(closed);
      each.deliver();
    }
  }

  /** The writes of one key. It is in {@link #queues} for as long as it has a turn under way. */
  private final class KeyQueue implements UpdateRound.Host {
    private final Bytes key;

    /** Guarded by the outer monitor. A write stays until it has ended and is at the head. */
    @SuppressWarnings("JdkObsolete") // an ArrayDeque that cannot grow loses its elements
    private final Queue<QueuedWrite<?>> writes = new LinkedList<>();

    /** Guarded by the outer monitor. False only if a full heap has stopped its first write. */
    private boolean begun;

    /** Turns that end at once follow each other in a loop, so that the stack does not grow. */
    private final AtomicInteger turnsDue = new AtomicInteger();

    /** What the last turn has learnt about the key; null if nothing. */
    private volatile UpdateRound.State known;

    /** Null unless the last turn was a round of updates. */
    private RoundPolicy policy;

    private KeyQueue(Bytes key) {
      this.key = key;
    }

    /**
     * Throws only for lack of memory and before the turn has begun, so it may be repeated.
     *
     * @param ofCall collects the plain turns of the call that this thread is in; null outside one
     */
    private void takeTurn(Queue<SharedTransactions.Part> ofCall) {
      QueuedWrite<?> head = head();
      if (head instanceof Plain<?> plain) {
        policy = null;
        PlainTurn<?> turn = new PlainTurn<>(this, plain);
        if (ofCall == null) {
          transactions.add(turn);
        } else {
          ofCall.add(turn);
        }
      } else if (head instanceof Update<?> update) {
        policy = policy == null ? new RoundPolicy(calls.context().nanoTime()) : policy;
        new UpdateRound(services, this, policy, update).start(known, ofCall != null);
      }
    }

    /** Returns the first write that has not ended, or null after it has given up this queue. */
    private QueuedWrite<?> head() {
      QueuedWrite<?> head;
      CompletableFuture<Void> freed = null;
      synchronized (MapWrites.this) {
        for (head = writes.peek(); head != null && head.hasEnded(); head = writes.peek()) {
          queuedBytes -= writes.remove().bytes;
          queued--;
          progress = progress + 1;
        }
        if (head == null) {
          queues.remove(key, this);
        }
        if (queued < MAX_WRITES / 2 && queuedBytes < MAX_BYTES / 2) {
          freed = room;
          room = null;
        }
      }
      if (freed != null) {
        freed.complete(null);
      }
      return head;
    }

    @Override
    public List<Update<?>> updates(int limit) {
      List<Update<?>> updates = new ArrayList<>();
      synchronized (MapWrites.this) {
        for (QueuedWrite<?> each : writes) {
          if (!(each instanceof Update<?> update) || updates.size() == limit) {
            break;
          } else if (!update.hasEnded()) {
            updates.add(update);
          }
        }
      }
      return updates;
    }

    @Override
    public void changed(long revision) {
      ownWrites.changed(key, calls.context().epoch(), revision);
    }

    @Override
    public void endTurn(UpdateRound.State learnt) {
      known = learnt;
      if (turnsDue.getAndIncrement() == 0) {
        do {
          Recovery.run(KeyQueue::takeTurn, this, (Queue<SharedTransactions.Part>) null);
          Recovery.run(SharedTransactions::flush, transactions);
        } while (turnsDue.decrementAndGet() > 0);
      }
    }
  }

  /** The turn of a plain write. */
  private static final class PlainTurn<T extends @Nullable Object>
      implements SharedTransactions.Part {
    private final KeyQueue queue;
    private final Plain<T> write;
    private final AtomicBoolean ended = new AtomicBoolean();

    private PlainTurn(KeyQueue queue, Plain<T> write) {
      this.queue = queue;
      this.write = write;
    }

    @Override
    public Op op() {
      return write.op;
    }

    @Override
    public int bytes() {
      return write.bytes;
    }

    @Override
    public QueuedWrite<?> write() {
      return write;
    }

    @Override
    public boolean isWanted() {
      return !write.hasEnded();
    }

    @Override
    public void succeeded(OpResult result, long revision) {
      boolean noChange =
          (result instanceof TxnResult conditional && !conditional.succeeded())
              || (result instanceof DeleteResult delete && delete.deleted() == 0);
      if (!noChange) {
        queue.changed(revision);
      }
      write.succeed(write.result.apply(result, revision));
      end();
    }

    @Override
    public void failed(Throwable failure) {
      write.fail(failure);
      end();
    }

    /** The queue goes on first, so that the caller's next write finds it idle. */
    private void end() {
      if (!ended.getAndSet(true)) {
        queue.endTurn(null);
      }
      write.deliver();
    }
  }
}
