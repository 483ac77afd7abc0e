package dev.balsa.server.api.calls;

import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs long reads in the background. Connections take turns by the time that their reads take, so
 * that a connection with many of them delays only itself. While a client has not received its
 * earlier responses, its next reads wait, so that few large responses are in memory. Thread-safe.
 */
final class LongReads {

  /** As many as a connection can have open, so only cancelled reads make a queue overflow. */
  static final int MAX_WAITING = 32_768;

  /** A connection with more unsent bytes waits. */
  static final int MAX_UNSENT_BYTES = 4 << 20;

  private static final Log LOG = Log.of(LongReads.class);

  /**
   * A read.
   *
   * @param run answers the call
   * @param refuse answers it with an error if the server has no thread for it
   */
  record Read(Runnable run, Runnable refuse) {

    /** The read of a call, which is dropped if the call ends first. */
    static Read of(OpenCall call, Runnable run) {
      Supplier<Read> open =
          call.whileOpen(new Read(run, () -> call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS)));
      return new Read(
          () -> Optional.ofNullable(open.get()).map(Read::run).ifPresent(Runnable::run),
          () -> Optional.ofNullable(open.get()).map(Read::refuse).ifPresent(Runnable::run));
    }
  }

  /** The reads of one connection; ready or blocked as long as some wait. */
  private static final class Queue {
    final RequestSource source;
    final UnreadResponseLimit unread;
    final ArrayDeque<Read> waiting = new ArrayDeque<>();
    int running;

    /** The time that its reads took, counted from where the others were when it came. */
    long usedNanos;

    /** The duration of its last read, which is expected of the next one. */
    long lastNanos;

    /** What is to be added to {@link #usedNanos}, which never changes in the priority queue. */
    long correctionNanos;

    Queue(RequestSource source, UnreadResponseLimit unread, long usedNanos) {
      this.source = source;
      this.unread = unread;
      this.usedNanos = usedNanos;
    }
  }

  private final Predicate<Runnable> threads;
  private final int maxWorkers;
  private final LongSupplier nanoTime;

  // Guarded by this.

  private final Map<RequestSource, Queue> queues = new HashMap<>();

  /** The connections whose next read may run. */
  private final PriorityQueue<Queue> ready =
      new PriorityQueue<>(Comparator.comparingLong(queue -> queue.usedNanos));

  private int workers;

  /** The highest {@link Queue#usedNanos} of a queue that had its turn. */
  private long reachedNanos;

  /**
   * @param threads runs a task on another thread; false if it refuses one
   * @param cores the number of processors
   */
  LongReads(Predicate<Runnable> threads, LongSupplier nanoTime, int cores) {
    this.threads = threads;
    this.maxWorkers = Math.max(2, cores);
    this.nanoTime = nanoTime;
  }

  /**
   * Runs a read when it is its turn.
   *
   * @param unread the unread responses of the connection; null if they are not counted
   */
  void add(RequestSource source, UnreadResponseLimit unread, Read read) {
    if (enqueue(source, unread, read, MAX_WAITING)) {
      startWorker();
    } else {
      read.refuse().run();
    }
  }

  /** The same for a call that has had an effect or has begun its response, however many wait. */
  void addAdmitted(RequestSource source, UnreadResponseLimit unread, Read read) {
    enqueue(source, unread, read, Integer.MAX_VALUE);
    startWorker();
  }

  private synchronized boolean enqueue(
      RequestSource source, UnreadResponseLimit unread, Read read, int maxWaiting) {
    Queue queue = queues.computeIfAbsent(source, unused -> new Queue(source, unread, reachedNanos));
    if (queue.waiting.size() >= maxWaiting) {
      return false;
    }
    queue.waiting.add(read);
    if (queue.waiting.size() == 1) {
      admit(queue);
    }
    return true;
  }

  /** Lets a queue take turns, now or when the client has received enough. */
  private void admit(Queue queue) {
    if (queue.unread == null || queue.unread.isBelow(MAX_UNSENT_BYTES, () -> resume(queue))) {
      queue.usedNanos += queue.correctionNanos;
      queue.correctionNanos = 0;
      ready.add(queue);
    }
  }

  private void resume(Queue queue) {
    synchronized (this) {
      admit(queue);
    }
    startWorker();
  }

  private void startWorker() {
    synchronized (this) {
      if (workers == maxWorkers || ready.isEmpty()) {
        return;
      }
      workers++;
    }
    boolean started = false;
    try {
      started = offerWork();
    } finally { // an error on a connection's event loop does not end the member
      if (!started) {
        noWorker().forEach(read -> read.refuse().run());
      }
    }
  }

  /** A worker that was counted but has not started would keep its place for ever. */
  private boolean offerWork() {
    try {
      return threads.test(() -> work());
    } catch (RuntimeException e) {
      LOG.warn("cannot start a thread for a long read", e);
      return false;
    }
  }

  /** Returns the reads that have to be refused, because no worker is left to run them. */
  private synchronized List<Read> noWorker() {
    List<Read> refused = new ArrayList<>();
    workers--;
    while (workers == 0 && !ready.isEmpty()) {
      Queue queue = ready.poll();
      refused.addAll(queue.waiting);
      queue.waiting.clear();
      removeIfIdle(queue);
    }
    return refused;
  }

  private void removeIfIdle(Queue queue) {
    if (queue.running == 0 && queue.waiting.isEmpty()) {
      queues.remove(queue.source);
    }
  }

  /** Runs a read, and the next one after other background tasks that wait. */
  private void work() {
    boolean continued = false;
    try {
      while (!continued && runNext()) {
        // A task without a read would wake another thread for nothing.
        continued = hasReady() && offerWork();
      }
    } finally {
      if (!continued) {
        synchronized (this) {
          workers--;
        }
        startWorker(); // for a read that came meanwhile
      }
    }
  }

  private synchronized boolean hasReady() {
    return !ready.isEmpty();
  }

  /** Runs the next read; false if there is none. */
  private boolean runNext() {
    Queue queue;
    Read read;
    long expected;
    synchronized (this) {
      queue = ready.poll();
      if (queue == null) {
        return false;
      }
      reachedNanos = Math.max(reachedNanos, queue.usedNanos);
      read = queue.waiting.remove();
      queue.running++;
      expected = queue.lastNanos;
      queue.usedNanos += expected;
      if (!queue.waiting.isEmpty()) {
        admit(queue);
      }
    }
    startWorker(); // another thread may run the next read
    long began = nanoTime.getAsLong();
    try {
      read.run().run();
    } finally {
      long took = nanoTime.getAsLong() - began;
      synchronized (this) {
        queue.running--;
        queue.lastNanos = took;
        queue.correctionNanos += took - expected;
        removeIfIdle(queue);
      }
    }
    return true;
  }
}
