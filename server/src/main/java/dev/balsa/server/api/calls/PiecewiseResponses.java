package dev.balsa.server.api.calls;

import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.platform.memory.MemoryPlan;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the responses of a member that are sent in pieces share: threads to read them, and the
 * timeout that keeps a stalled client from holding old versions for ever. Thread-safe.
 */
public final class PiecewiseResponses {

  /** How long a response waits for a client that reads nothing of it. */
  public static final int STALL_SECONDS = 30;

  public static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(STALL_SECONDS);

  /** A response that holds a revision of the store. */
  @FunctionalInterface
  public interface Holder {
    /** Gives the response up if its client has read nothing for too long. */
    void checkStall(long nowNanos);
  }

  /** The result of {@link #reserve}. */
  enum Reservation {
    GRANTED,
    /** Other responses are being gathered, after which there may be room. */
    BUSY,
    TOO_LARGE
  }

  private final LongReads steps;
  private final Clock clock;
  private final MemoryAccount memory;
  private final long wholeBytes;
  private final Set<Holder> open = ConcurrentHashMap.newKeySet();

  /** The heap that is promised to responses that are being gathered. */
  private final AtomicLong reservedBytes = new AtomicLong();

  /** The steps of responses that wait for such heap. */
  private final Queue<Runnable> unreserved = new ConcurrentLinkedQueue<>();

  PiecewiseResponses(BackgroundExecutor background, Clock clock, MemoryAccount memory) {
    this.memory = memory;
    this.wholeBytes = memory.plan().wholeResponseBytes(Runtime.getRuntime().availableProcessors());
    this.clock = clock;
    this.steps =
        new LongReads(
            background::executeLongRead,
            clock::nanoTime,
            Runtime.getRuntime().availableProcessors());
  }

  MemoryPlan plan() {
    return memory.plan();
  }

  /** The largest response that is read in one go, which saves measuring it. */
  long wholeBytes() {
    return wholeBytes;
  }

  long now() {
    return clock.nanoTime();
  }

  /** Runs a step of a response when it is the connection's turn. */
  void run(RequestSource source, LongReads.Read step) {
    steps.addAdmitted(source, null, step);
  }

  public void add(Holder response) {
    open.add(response);
  }

  public void remove(Holder response) {
    open.remove(response);
  }

  /**
   * Reserves heap for a response that is needed in one piece. That is the application's memory, so
   * it is outside the budget.
   */
  synchronized Reservation reserve(long bytes) {
    if (bytes > plan().heapBytes()) {
      return Reservation.TOO_LARGE;
    }
    long all = reservedBytes.get() + bytes;
    if (all <= plan().heapBytes() && JvmHeap.hasRoom(all)) {
      reservedBytes.addAndGet(bytes);
      return Reservation.GRANTED;
    }
    return all > bytes ? Reservation.BUSY : Reservation.TOO_LARGE;
  }

  /** Runs a short step when another attempt at a reservation may succeed. */
  void afterRelease(Runnable step) {
    unreserved.add(step);
    if (reservedBytes.get() == 0) {
      release(0);
    }
  }

  /** Ends a response. Only one that waits goes on, because each attempt may cost a collection. */
  void release(long bytes) {
    reservedBytes.addAndGet(-bytes);
    Runnable next = unreserved.poll();
    if (next != null) {
      next.run();
    }
  }

  /** Gives up the responses of stalled clients. */
  public void tick(long nowNanos) {
    // The order in which calls end does not matter.
    open.forEach(response -> response.checkStall(nowNanos));
    memory.unread().checkStalls(nowNanos);
    memory.unread().resumeStarved(); // other kinds of work may have made room
  }
}
