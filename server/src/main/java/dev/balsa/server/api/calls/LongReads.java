package dev.balsa.server.api.calls;

import dev.balsa.server.member.RequestSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Runs long reads in the background. Connections take turns by the time that their reads take, so
 * that a connection with many of them delays only itself. While a client has not received its
 * earlier responses, its next reads wait, so that few large responses are in memory. Thread-safe.
 *
 * <p>Connections with several reads at a time have threads of their own. These give way to all
 * others, and are one fewer than the cores: a short request would otherwise wait for a core behind
 * one list after another. A low priority alone does not prevent that, because the kernel lets a
 * running thread finish its time slice. A connection that has the server to itself need not give
 * way, which would cost it a third of its rate.
 */
final class LongReads {

  /** The maximum of waiting reads of a connection; beyond it they are refused. */
  static final int MAX_WAITING = 1_024;

  /** A connection with more unsent bytes waits. */
  static final int MAX_UNSENT_BYTES = 4 << 20;

  /**
   * A read.
   *
   * @param run answers the call
   * @param refuse answers it with an error if the server has no thread for it
   * @param isAnswered whether the call has ended
   */
  record Read(Runnable run, Runnable refuse, BooleanSupplier isAnswered) {}

  /** Threads, and the connections whose next read may run on them. */
  private static final class Crew {
    final Predicate<Runnable> threads;
    final PriorityQueue<Queue> ready =
        new PriorityQueue<>(Comparator.comparingLong(queue -> queue.usedNanos));
    final int maxWorkers;
    int workers;

    Crew(Predicate<Runnable> threads, int maxWorkers) {
      this.threads = threads;
      this.maxWorkers = maxWorkers;
    }
  }

  /** The reads of one connection; ready in a {@link Crew} or blocked as long as some wait. */
  private static final class Queue {
    final RequestSource source;
    final UnreadResponseLimit unread;
    final ArrayDeque<Read> waiting = new ArrayDeque<>();
    final List<Read> running = new ArrayList<>();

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

    /**
     * Whether the client waits for more than one read. Its next one may arrive while the thread
     * that answered the last one still waits for a core to finish.
     */
    boolean hasSeveral() {
      return waiting.size() > 1
          || running.stream().anyMatch(read -> !read.isAnswered().getAsBoolean());
    }
  }

  private final ShortRequests shortRequests;
  private final LongSupplier nanoTime;

  // Guarded by this.

  private final Map<RequestSource, Queue> queues = new HashMap<>();

  /** Serves connections with one read at a time, and one that is alone. */
  private final Crew single;

  /** Serves connections with several. */
  private final Crew bulk;

  /** The highest {@link Queue#usedNanos} of a queue that had its turn. */
  private long reachedNanos;

  /**
   * @param single runs a task on another thread; false if it refuses one
   * @param bulk the same for connections with several reads at a time
   * @param cores the number of processors
   */
  LongReads(
      Predicate<Runnable> single,
      Predicate<Runnable> bulk,
      ShortRequests shortRequests,
      LongSupplier nanoTime,
      int cores) {
    this.single = new Crew(single, Math.max(2, cores));
    this.bulk = new Crew(bulk, Math.max(1, cores - 1));
    this.shortRequests = shortRequests;
    this.nanoTime = nanoTime;
  }

  /**
   * Runs a read when it is its turn.
   *
   * @param unread the unread responses of the connection; null if they are not counted
   */
  void add(RequestSource source, UnreadResponseLimit unread, Read read) {
    if (isQueued(source, unread, read)) {
      startWorkers();
    } else {
      read.refuse().run();
    }
  }

  private synchronized boolean isQueued(
      RequestSource source, UnreadResponseLimit unread, Read read) {
    Queue queue = queues.computeIfAbsent(source, unused -> new Queue(source, unread, reachedNanos));
    if (queue.waiting.size() == MAX_WAITING) {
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
      (queue.hasSeveral() && hasOtherWork() ? bulk : single).ready.add(queue);
    }
  }

  private boolean hasOtherWork() {
    return shortRequests.isAnyRecent() || queues.size() > 1;
  }

  private void resume(Queue queue) {
    synchronized (this) {
      admit(queue);
    }
    startWorkers();
  }

  private void startWorkers() {
    startWorker(single);
    startWorker(bulk);
  }

  private void startWorker(Crew crew) {
    synchronized (this) {
      if (crew.workers == crew.maxWorkers || crew.ready.isEmpty()) {
        return;
      }
      crew.workers++;
    }
    if (!crew.threads.test(() -> work(crew))) {
      noWorker(crew).forEach(read -> read.refuse().run());
    }
  }

  /** Returns the reads that have to be refused, because no worker is left to run them. */
  private synchronized List<Read> noWorker(Crew crew) {
    List<Read> refused = new ArrayList<>();
    crew.workers--;
    while (crew.workers == 0 && !crew.ready.isEmpty()) {
      Queue queue = crew.ready.poll();
      refused.addAll(queue.waiting);
      queue.waiting.clear();
      removeIfIdle(queue);
    }
    return refused;
  }

  private void removeIfIdle(Queue queue) {
    if (queue.running.isEmpty() && queue.waiting.isEmpty()) {
      queues.remove(queue.source);
    }
  }

  /** Runs a read, and the next one after other background tasks that wait. */
  private void work(Crew crew) {
    boolean goesOn = false;
    try {
      while (!goesOn && isReadDone(crew)) {
        // A task without a read would wake another thread for nothing.
        goesOn = hasReady(crew) && crew.threads.test(() -> work(crew));
      }
    } finally {
      if (!goesOn) {
        synchronized (this) {
          crew.workers--;
        }
        startWorker(crew); // for a read that came meanwhile
      }
    }
  }

  private synchronized boolean hasReady(Crew crew) {
    return !crew.ready.isEmpty();
  }

  /** Runs the next read; false if there is none. */
  private boolean isReadDone(Crew crew) {
    Queue queue;
    Read read;
    long expected;
    synchronized (this) {
      queue = crew.ready.poll();
      if (queue == null) {
        return false;
      }
      reachedNanos = Math.max(reachedNanos, queue.usedNanos);
      read = queue.waiting.remove();
      queue.running.add(read);
      expected = queue.lastNanos;
      queue.usedNanos += expected;
      if (!queue.waiting.isEmpty()) {
        admit(queue);
      }
    }
    startWorkers(); // perhaps other threads serve its next one
    long began = nanoTime.getAsLong();
    try {
      read.run().run();
    } finally {
      long took = nanoTime.getAsLong() - began;
      synchronized (this) {
        queue.running.remove(read);
        queue.lastNanos = took;
        queue.correctionNanos += took - expected;
        removeIfIdle(queue);
      }
    }
    return true;
  }
}
