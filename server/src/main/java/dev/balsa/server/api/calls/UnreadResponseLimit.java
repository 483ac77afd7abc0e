package dev.balsa.server.api.calls;

import io.grpc.Attributes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Limits the bytes of responses that a connection's client has not read yet. A call is over for the
 * member when it is answered; if the client never opens its flow-control window, the response stays
 * in memory, and the client could send further requests. Thread-safe.
 *
 * <p>A response is counted when it is made, on any thread, and removed when the transport has sent
 * all of it or has given up. Responses below {@value #COUNTED_BYTES} bytes are not counted, so a
 * put costs nothing here; they are bounded by the number of streams on a connection.
 *
 * <p>There are two limits: one for all connections together, and half of it for each connection, so
 * that no single client uses up what others need. A connection without unread responses may exceed
 * both with one response, so that large ones get through one by one. All such responses share a
 * reserve of half the first limit, because there may be thousands of connections.
 *
 * <p>Reads whose responses have no room wait, and so do all requests that arrive while the
 * connection is at its limit. A write that is under way cannot wait or be repeated, so its response
 * may exceed the limits, as far as the {@link MemoryAccount} has room.
 *
 * <p>A response whose client has {@linkplain StallDetector stalled} is given up as soon as its room
 * is needed. Until then it does no harm, and a client that was suspended can still read it.
 */
public final class UnreadResponseLimit {

  /** The limit of a connection; absent if responses are not queued. */
  public static final Attributes.Key<UnreadResponseLimit> ATTRIBUTE =
      Attributes.Key.create("dev.balsa.unread-answers");

  /** Smaller responses are not counted. */
  static final int COUNTED_BYTES = 4 << 10;

  /** A connection without unread responses gets one of this size even if the reserve is used up. */
  public static final int GUARANTEED_BYTES = 64 << 10;

  /** A connection with less than this share of the total limit unread loses no response. */
  private static final int SMALL_SHARE = 16;

  /** The unread bytes of all connections of a member. Thread-safe. */
  public static final class Total {

    private final MemoryAccount.Pool pool;

    private final AtomicLong waitingCalls = new AtomicLong();

    private final AtomicLong reserveBytes = new AtomicLong();

    /** The connections that wait for the reserve, in the order of their arrival. */
    private final Queue<UnreadResponseLimit> starved = new ConcurrentLinkedQueue<>();

    /** The counted responses that the transports have. */
    private final Set<Unsent> unsent = ConcurrentHashMap.newKeySet();

    Total(MemoryAccount.Pool pool) {
      this.pool = pool;
    }

    /** The last third of the pool is the reserve. */
    private long maxBytes() {
      return pool.maxBytes() / 3 * 2;
    }

    /** Resumes the calls of connections that wait for the reserve, as far as it has room. */
    @SuppressWarnings("ReferenceEquality")
    void resumeStarved() {
      UnreadResponseLimit tried = null;
      for (var next = starved.peek(); next != null && next != tried; next = starved.peek()) {
        next.resumeWaiters();
        tried = next;
      }
    }

    /** Gives up the responses of stalled clients that are in the way of others. */
    void checkStalls(long nowNanos) {
      // All are judged first, because the first one to go may end the shortage for a moment.
      List<Unsent> stalled =
          unsent.stream()
              .filter(each -> each.stall().hasStalled(nowNanos) && each.connection().isRoomNeeded())
              .toList();
      // The order in which calls end does not matter.
      stalled.stream().filter(unsent::remove).forEach(each -> each.giveUp().run());
    }

    /** The number of unread bytes. */
    public long bytes() {
      return pool.usedBytes();
    }

    /** The number of calls that wait for their clients to read. */
    public long waitingCalls() {
      return waitingCalls.get();
    }

    /** Counts more bytes, unless that exceeds one of the two limits. */
    private boolean tryAdd(long ofConnection, long more) {
      pool.add(more);
      long maxBytes = maxBytes();
      if (ofConnection == 0 || (ofConnection + more <= maxBytes / 2 && bytes() <= maxBytes)) {
        return true;
      }
      pool.add(-more);
      return false;
    }
  }

  /** A call that waits for its client to read. */
  static final class Waiter {

    private final long responseBytes;
    private final Runnable resume;

    /**
     * @param responseBytes counted before the call resumes; 0 for a request that has not started
     * @param resume runs on any thread
     */
    Waiter(long responseBytes, Runnable resume) {

      this.responseBytes = responseBytes;
      this.resume = resume;
    }
  }

  private record Unsent(UnreadResponseLimit connection, StallDetector stall, Runnable giveUp) {}

  /** A task that waits until the client has received enough. */
  private record Waiting(long limitBytes, Runnable task) {}

  private final Total total;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong progress = new AtomicLong();
  private final AtomicReference<Waiting> waiting = new AtomicReference<>();

  // Guarded by this, like the changes of bytes. In the order of arrival.

  private final Set<Waiter> requests = new LinkedHashSet<>();
  private final Set<Waiter> reads = new LinkedHashSet<>();

  private long fromReserve;
  private boolean isStarved;

  public UnreadResponseLimit(Total total) {
    this.total = total;
  }

  /** About the memory of a message once it is converted to JSON, whose base64 adds a third. */
  public static long jsonBytes(long messageBytes) {
    return messageBytes + messageBytes / 2;
  }

  /** Whether the client has to read responses before its next request is served. */
  boolean isFull() {
    return bytes.get() > 0 && bytes.get() >= total.maxBytes() / 2;
  }

  /** The number of unread bytes. */
  long bytes() {
    return bytes.get();
  }

  /** What the limit of all connections leaves. */
  long roomOfAll() {
    return total.maxBytes() - total.bytes();
  }

  /** A number that changes whenever the client has read a counted response or a piece of one. */
  long progress() {
    return progress.get();
  }

  void progressed() {
    progress.incrementAndGet();
  }

  /**
   * Watches a counted response that has been passed to the transport.
   *
   * @param parts a number that changes whenever the client has taken a part of it
   * @param giveUp resets the response, which then has to be {@linkplain #remove removed}
   * @return to be run when the response has left
   */
  public Runnable watch(LongSupplier parts, SocketProgress socket, Runnable giveUp) {
    Unsent response = new Unsent(this, new StallDetector(parts, socket), giveUp);
    total.unsent.add(response);
    return () -> total.unsent.remove(response);
  }

  private synchronized boolean isRoomNeeded() {
    return !requests.isEmpty()
        || !reads.isEmpty()
        || waiting.get() != null
        || !total.starved.isEmpty()
        || roomOfAll() <= 0;
  }

  /** Counts the response of a read; false if it has no room, or earlier reads wait for room. */
  public synchronized boolean add(long responseBytes) {
    return reads.isEmpty() && reserve(responseBytes);
  }

  private boolean reserve(long responseBytes) {
    boolean fits = !lacksReserve(responseBytes) && total.tryAdd(bytes.get(), responseBytes);
    if (fits) {
      bytes.addAndGet(responseBytes);
    }
    return fits;
  }

  /** Takes the connection's only response from the reserve if necessary; true if that fails. */
  private boolean lacksReserve(long responseBytes) {
    if (bytes.get() > 0 || responseBytes <= Math.max(GUARANTEED_BYTES, roomOfAll())) {
      return false;
    }
    long others = total.reserveBytes.getAndAdd(responseBytes);
    if (others > 0
        && (others + responseBytes > total.maxBytes() / 2
            || total.bytes() + responseBytes > total.pool.maxBytes())) {
      total.reserveBytes.addAndGet(-responseBytes);
      return true;
    }
    fromReserve = responseBytes;
    return false;
  }

  /** Counts the response of a request that cannot be repeated; false if it has to be dropped. */
  synchronized boolean addExecuted(long responseBytes) {
    if (lacksReserve(responseBytes)
        || (bytes.get() > total.maxBytes() / SMALL_SHARE
            && total.bytes() > total.pool.maxBytes())) {
      return false;
    }
    bytes.addAndGet(responseBytes);
    total.pool.add(responseBytes);
    return true;
  }

  /** Resumes a call when there is room, perhaps at once. Its transport has counted its memory. */
  void await(Waiter call) {
    synchronized (this) {
      total.waitingCalls.incrementAndGet();
      (call.responseBytes == 0 ? requests : reads).add(call);
    }
    resumeWaiters();
  }

  /** Removes a call that has ended, if it still waits. */
  void cancel(Waiter call) {
    if (dequeue(call)) {
      resumeWaiters(); // smaller responses behind it may fit
      total.resumeStarved();
    }
  }

  private synchronized boolean dequeue(Waiter call) {
    boolean waited = requests.remove(call) || reads.remove(call);
    if (waited) {
      total.waitingCalls.decrementAndGet();
    }
    return waited;
  }

  /**
   * A call waits for the end of a response of its own connection. If that has none, the call waits
   * for the reserve, and other connections wake it.
   */
  private void resumeWaiters() {
    for (Waiter call : takeResumable()) {
      call.resume.run();
    }
  }

  private synchronized List<Waiter> takeResumable() {
    // Before the attempt, so that no release after it is missed.
    setStarved(bytes.get() == 0 && !reads.isEmpty());
    if (requests.isEmpty() && reads.isEmpty()) {
      return List.of();
    }
    List<Waiter> resumable = new ArrayList<>(isFull() ? Set.of() : requests);
    for (Waiter read : reads) {
      if (!reserve(read.responseBytes)) {
        break;
      }
      resumable.add(read);
    }
    resumable.forEach(this::dequeue);
    setStarved(bytes.get() == 0 && !reads.isEmpty());
    return resumable;
  }

  private void setStarved(boolean starved) {
    if (starved && !isStarved) {
      total.starved.add(this);
    } else if (!starved && isStarved) {
      total.starved.remove(this);
    }
    isStarved = starved;
  }

  /** The response was sent or dropped. */
  public void remove(long responseBytes) {
    progressed();
    synchronized (this) {
      if (bytes.addAndGet(-responseBytes) == 0 && fromReserve > 0) {
        total.reserveBytes.addAndGet(-fromReserve);
        fromReserve = 0;
      }
      total.pool.add(-responseBytes);
    }
    total.resumeStarved();
    resumeWaiters();
    Waiting next = waiting.get();
    if (next != null && isEndOf(next)) {
      next.task.run();
    }
  }

  /** Whether a wait has ended; true once at most. */
  private boolean isEndOf(Waiting wait) {
    return bytes.get() <= wait.limitBytes && waiting.compareAndSet(wait, null);
  }

  /**
   * Whether no more than this many bytes are unread.
   *
   * @param whenTrue runs as soon as that is so, if the result is false; only one task at a time can
   *     wait
   */
  boolean isBelow(long limitBytes, Runnable whenTrue) {
    if (bytes.get() <= limitBytes) {
      return true;
    }
    Waiting wait = new Waiting(limitBytes, whenTrue);
    waiting.set(wait);
    return isEndOf(wait); // the last response may have been sent just before
  }
}
