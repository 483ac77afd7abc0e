package dev.balsa.client;

import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Limits the requests in flight and queues the rest, so that a caller may send any number of
 * requests without waiting for responses. Thread-safe.
 *
 * <p>At most {@link #MAX_IN_FLIGHT} requests are in flight; when one completes, the next one is
 * sent. Up to {@link #MAX_HELD} more are queued. When the queue is full, the calling thread blocks
 * until half of it has been sent, or the request fails if {@link
 * BalsaClient.Builder#refuseWhenBusy} is set. Threads that deliver responses never block here,
 * because that would be a deadlock.
 *
 * <p>Queueing does not use up a request's timeout while servers answer other requests: the timeout
 * runs from the last response to any request.
 */
final class RequestQueue {

  static final int MAX_IN_FLIGHT = 1_024;
  static final long MAX_IN_FLIGHT_BYTES = 16 << 20;
  static final int MAX_HELD = 8_192;
  static final long MAX_HELD_BYTES = 16 << 20;

  /** Whether this thread delivers responses. */
  private static final ThreadLocal<Boolean> DELIVERING = ThreadLocal.withInitial(() -> false);

  private final boolean rejectWhenFull;
  private final ClientEnvironment environment;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition notFull = lock.newCondition();
  private final Consumer<Throwable> sendRest = this::sendRest;

  // Guarded by the lock.
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private volatile int inFlight;
  private volatile long inFlightBytes;
  private long heldBytes;
  private long lastResponseNanos;
  private boolean sending;

  /** Whether the sending thread has taken a queued request, which new ones must not overtake. */
  private boolean taken;

  private boolean closed;

  interface QueuedRequest {

    int bytes();

    /** What the request counts while it is in flight. */
    default long inFlightBytes() {
      return bytes();
    }

    /**
     * Sends the request. {@link #leave} must be called when it is complete.
     *
     * @param sinceNanos the time from which the request's timeout runs
     */
    void send(long sinceNanos);
  }

  private record Held(QueuedRequest request, long sinceNanos) {}

  /**
   * @param rejectWhenFull whether to reject requests instead of blocking when the queue is full
   */
  RequestQueue(boolean rejectWhenFull, ClientEnvironment environment) {
    this.rejectWhenFull = rejectWhenFull;
    this.environment = environment;
    lastResponseNanos = environment.nanoTime();
  }

  /** Runs a task that delivers responses, during which this thread does not block here. */
  static void runDelivery(Runnable task) {
    boolean before = DELIVERING.get();
    DELIVERING.set(true);
    try {
      task.run();
    } finally {
      DELIVERING.set(before);
    }
  }

  /**
   * Adds a request, and sends it immediately if the limits allow it and none is queued before it.
   *
   * @return false if the queue is full and requests are rejected
   */
  boolean enter(QueuedRequest request) {
    long now;
    lock.lock();
    try {
      if (isLong(1) && !DELIVERING.get()) {
        if (rejectWhenFull) {
          return false;
        }
        awaitCapacity();
      }
      now = environment.nanoTime();
      if (!closed && (!held.isEmpty() || taken || !fits(request))) {
        held.add(new Held(request, now));
        heldBytes += request.bytes();
        return true;
      }
      begin(request);
    } finally {
      lock.unlock();
    }
    request.send(now);
    return true;
  }

  /** Whether the limits allow another request; takes no lock, and so may just have changed. */
  boolean hasRoom() {
    return inFlight < MAX_IN_FLIGHT && inFlightBytes < MAX_IN_FLIGHT_BYTES;
  }

  /** Counts a request that was sent without {@link #enter}, and was not answered at once. */
  void enterSent(QueuedRequest request) {
    lock.lock();
    try {
      begin(request);
    } finally {
      lock.unlock();
    }
  }

  private boolean isLong(int part) {
    return held.size() >= MAX_HELD / part || heldBytes >= MAX_HELD_BYTES / part;
  }

  private void awaitCapacity() {
    try {
      while (!closed && isLong(2)) {
        notFull.await();
      }
    } catch (InterruptedException e) {
      // The request is queued all the same; waiting for its reply reports the interrupt.
      Thread.currentThread().interrupt();
    }
  }

  private boolean fits(QueuedRequest request) {
    return inFlight == 0
        || (inFlight < MAX_IN_FLIGHT
            && inFlightBytes + request.inFlightBytes() <= MAX_IN_FLIGHT_BYTES);
  }

  private void begin(QueuedRequest request) {
    count(1, request.inFlightBytes());
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written only under the lock
  private void count(int requests, long bytes) {
    inFlight += requests;
    inFlightBytes += bytes;
  }

  /**
   * Removes a completed request and sends those that fit now.
   *
   * @param responded whether a server responded
   */
  void leave(QueuedRequest request, boolean responded) {
    lock.lock();
    try {
      count(-1, -request.inFlightBytes());
      if (responded) {
        lastResponseNanos = environment.nanoTime();
      }
      if (sending) { // another call is sending and will check again; it may be further up this
        // thread's stack
        return;
      }
      sending = true;
    } finally {
      lock.unlock();
    }
    sendAll();
  }

  /** No other thread sends until this has ended normally. */
  private void sendAll() {
    Recovery.guard(RequestQueue::sendWhileRoom, this, sendRest);
  }

  private void sendRest(Throwable thrown) {
    sendWhileRoom();
  }

  private void sendWhileRoom() {
    for (Held next = next(); next != null; next = next()) {
      next.request().send(next.sinceNanos());
    }
  }

  private Held next() {
    lock.lock();
    try {
      Held next = held.peek();
      taken = next != null && (closed || fits(next.request()));
      if (!taken) {
        sending = false;
        return null;
      }
      boolean moved = lastResponseNanos - next.sinceNanos() > 0;
      Held result = moved ? new Held(next.request(), lastResponseNanos) : next;
      held.remove();
      heldBytes -= next.request().bytes();
      begin(next.request());
      if (!isLong(2)) {
        notFull.signalAll();
      }
      return result;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Releases all blocked threads and queued requests, which then fail because the client is closed.
   */
  void close() {
    lock.lock();
    try {
      closed = true;
      notFull.signalAll();
      if (sending) {
        return;
      }
      sending = true;
    } finally {
      lock.unlock();
    }
    sendAll();
  }
}
