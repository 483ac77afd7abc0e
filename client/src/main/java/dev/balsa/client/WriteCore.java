package dev.balsa.client;

import dev.balsa.client.engine.call.Backlog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Owns the order of the writes of maps and counters. Events change its state, and {@link #proceed}
 * then gives the effects. It sends nothing and runs no callback. Not thread-safe.
 *
 * <p>Each key that has writes has a queue, which takes one turn at a time. The operations of
 * different keys wait only while {@link #MAX_WITHOUT_WAITING} others are in flight, and only until
 * they fill a transaction, which costs one log entry.
 *
 * <p>The heap may be full at any point. So an effect is added before the change that relies on it,
 * and the next call of {@code proceed} finds whatever was left undone.
 *
 * @param <W> the type of the writes
 * @param <T> the type of the turns
 */
@SuppressWarnings("JdkObsolete") // an ArrayDeque that cannot grow loses its elements
final class WriteCore<W extends WriteCore.Write, T extends WriteCore.Part<T>> {

  /** Far below the servers' limit for a request. A larger operation is sent alone. */
  static final int MAX_BYTES = 256 << 10;

  /** Below the servers' default of 128, against which nested operations count, too. */
  static final int MAX_OPS = 100;

  /** With fewer, a handful of threads lose more time by waiting than they gain by sharing. */
  private static final int MAX_WITHOUT_WAITING = 8;

  interface Write {
    Bytes key();

    int bytes();

    /** Whether the outcome is known, or the caller no longer waits for it. */
    boolean hasEnded();
  }

  /** A turn, as a part of a transaction. */
  interface Part<T> {
    /** Whether it has its operation from the start; otherwise it is begun, and offers one. */
    boolean isReady();

    int bytes();

    boolean removes();

    boolean mayShareWith(T other);
  }

  /** The parts that share a transaction. */
  static final class Batch<T> {
    final List<T> parts;
    private int counted;
    private long bytes;

    Batch(List<T> parts) {
      this.parts = parts;
    }

    /** Any thread may ask; only the one that has reported the answer is sure to see it. */
    boolean isAnswered() {
      return counted == 0;
    }
  }

  /** The effects: turns to begin, transactions to send, and callers to wake (or null). */
  static final class Step<T> {
    final List<T> turns = new ArrayList<>();
    final List<Batch<T>> batches = new ArrayList<>();
    CompletableFuture<Void> room;
  }

  /** It exists while it is due or has a turn. A write stays until it has ended and is the head. */
  private final class KeyQueue {
    private final Bytes key;
    private final Queue<W> writes = new LinkedList<>();
    private boolean isDue = true;
    private T turn;

    private KeyQueue(Bytes key) {
      this.key = key;
    }
  }

  /** Operations that may share a transaction. */
  private final class Lane {
    private final Queue<T> parts = new LinkedList<>();
    private long bytes;

    private boolean isDue() {
      return inFlight.entries() < MAX_WITHOUT_WAITING
          || parts.size() >= maxOps
          || bytes >= MAX_BYTES;
    }
  }

  private final BiFunction<W, T, T> turns;
  private final Map<Bytes, KeyQueue> queues = new LinkedHashMap<>();
  private final Queue<KeyQueue> due = new LinkedList<>();
  private final Backlog queued = new Backlog();

  /** Its limits keep one large call from filling the engine's queue, which might refuse it. */
  private final Backlog inFlight = new Backlog();

  // A full etcd refuses a transaction with a put, and does not say that it had no effect.
  private final Lane removals = new Lane();
  private final Lane others = new Lane();

  private int maxOps = MAX_OPS;

  private long progress;

  /**
   * @param turns creates a turn from a key's first write and its last turn, which may be null
   */
  WriteCore(BiFunction<W, T, T> turns) {
    this.turns = turns;
  }

  /** Returns null if there is room for more writes; otherwise what to wait for. */
  CompletableFuture<Void> roomIfFull() {
    return queued.spaceIfFull();
  }

  /** Returns how many writes have left their queues. */
  long progress() {
    return progress;
  }

  /** Returns the writes of a kind that wait ahead of any other of their key. */
  <K extends W> List<K> leading(Bytes key, Class<K> kind, int limit) {
    List<K> found = new ArrayList<>();
    for (W each : queues.get(key).writes) {
      if (!kind.isInstance(each) || found.size() == limit) {
        break;
      } else if (!each.hasEnded()) {
        found.add(kind.cast(each));
      }
    }
    return found;
  }

  // --- Events. ---

  void submitted(W write) {
    KeyQueue queue = queues.get(write.key());
    if (queue == null) {
      queue = new KeyQueue(write.key());
      due.add(queue);
      queues.put(write.key(), queue);
    }
    queue.writes.add(write);
    queued.add(1, write.bytes());
  }

  void offered(T part) {
    Lane lane = part.removes() ? removals : others;
    lane.parts.add(part);
    lane.bytes += part.bytes();
  }

  /** May be repeated. */
  void answered(Batch<T> batch) {
    inFlight.add(-batch.counted, -batch.bytes);
    batch.counted = 0;
    batch.bytes = 0;
  }

  void tooManyOps(int limit) {
    maxOps = Math.min(maxOps, limit);
  }

  /** May be repeated. */
  @SuppressWarnings("ReferenceEquality")
  void turnEnded(Bytes key, T turn) {
    KeyQueue queue = queues.get(key);
    if (queue != null && queue.turn == turn && !queue.isDue) {
      due.add(queue);
      queue.isDue = true;
    }
  }

  /** Returns all writes, which the queues then forget. */
  List<W> closed() {
    List<W> left = new ArrayList<>();
    queues.values().forEach(each -> left.addAll(each.writes));
    queues.values().forEach(each -> each.writes.clear());
    left.forEach(each -> queued.add(-1, -each.bytes()));
    return left;
  }

  // --- Effects. ---

  /** Follows each event. May be repeated. */
  void proceed(Step<T> step) {
    while (!due.isEmpty()) {
      takeTurn(due.element(), step);
      due.remove().isDue = false;
    }
    if (removals.isDue() || others.isDue()) { // both go, so that neither starves
      send(removals, step);
      send(others, step);
    }
    step.room = queued.spaceIfDue();
  }

  private void takeTurn(KeyQueue queue, Step<T> step) {
    while (!queue.writes.isEmpty() && queue.writes.element().hasEnded()) {
      queued.add(-1, -queue.writes.remove().bytes());
      progress++;
    }
    if (queue.writes.isEmpty()) {
      queues.remove(queue.key, queue);
      return;
    }
    T turn = turns.apply(queue.writes.element(), queue.turn);
    if (turn.isReady()) {
      offered(turn);
    } else {
      step.turns.add(turn);
    }
    queue.turn = turn;
  }

  private void send(Lane lane, Step<T> step) {
    for (boolean go = true; go && !lane.parts.isEmpty() && !inFlight.isFull(); go = lane.isDue()) {
      Batch<T> batch = new Batch<>(new ArrayList<>(Math.min(lane.parts.size(), maxOps)));
      step.batches.add(batch);
      do {
        batch.bytes += lane.parts.element().bytes();
        batch.parts.add(lane.parts.remove());
      } while (!lane.parts.isEmpty()
          && batch.parts.size() < maxOps
          && batch.bytes + lane.parts.element().bytes() <= MAX_BYTES
          && batch.parts.get(0).mayShareWith(lane.parts.element()));
      lane.bytes -= batch.bytes;
      batch.counted = batch.parts.size();
      inFlight.add(batch.counted, batch.bytes);
    }
  }
}
