package dev.balsa.server.api.calls;

import dev.balsa.server.platform.memory.MemoryPlan;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The memory of a member's work under way, over all ports and in its own JVM. Thread-safe.
 *
 * <p>Each kind of work is sure of a part, and may take whatever the others are neither using nor
 * sure of. With 96 MiB, requests are sure of 36 and the other three of 6 each. So requests alone
 * get 78; beside 30 MiB of unread responses they get 54. It may also take what {@link
 * MemoryPlan#burstBytesBeside} allows.
 *
 * <p>[INVARIANT] No wait depends on a call that waits for the same kind of memory. A request that
 * holds bytes never waits for more: it is turned away. It may wait for the room of its response,
 * but requests cannot take that, and it is freed by clients that read.
 */
public final class MemoryAccount {

  private static final int PARTS = 16;

  /** Requests are the only work that is turned away instead of waiting. */
  private static final int REQUEST_PARTS = 6;

  /** One connection gets four fifths of a pool, the next one four fifths of the rest. */
  private static final int HELD_PER_FREE = 4;

  private final MemoryPlan plan;
  private final LongUnaryOperator capacity;

  /** The limit of one kind of work in a burst, given all other work. */
  private final LongUnaryOperator burstLimit;

  private final AtomicLong overheadBytes = new AtomicLong();

  /** The accounts of the other members that the application has started with this one. */
  private volatile List<MemoryAccount> neighbours = List.of();

  private final Pool requests = new Pool(null, REQUEST_PARTS);
  private final Pool responses = new Pool(null, 1);
  private final Pool streams = new Pool(null, 1);
  private final Pool reserve = new Pool(null, 1);
  private final List<Pool> kinds = List.of(requests, responses, streams, reserve);

  private final Pool unverified = new Pool(requests, PARTS / 2);
  private final Pool anonymous = new Pool(requests, PARTS / 8);

  private final UnreadResponseLimit.Total unread = new UnreadResponseLimit.Total(responses);
  private final UnsentMessages.Shared unsent = new UnsentMessages.Shared(streams);

  /**
   * @param heldBytes what the member holds apart from work; see {@link MemoryPlan#workBytesBeside}
   */
  public MemoryAccount(MemoryPlan plan, LongSupplier heldBytes) {
    this.plan = plan;
    this.capacity = overhead -> plan.workBytesBeside(heldBytes.getAsLong() + overhead);
    this.burstLimit = others -> plan.burstBytesBeside(heldBytes.getAsLong(), others);
  }

  /** An account of a fixed size. */
  public MemoryAccount(MemoryPlan plan, long bytes) {
    this.plan = plan;
    this.capacity = overhead -> bytes;
    this.burstLimit = others -> 0;
  }

  /** Sets the accounts that divide one heap; the list may include this one. */
  public void shareHeapWith(List<MemoryAccount> all) {
    neighbours = all.stream().filter(other -> !other.equals(this)).toList();
  }

  public MemoryPlan plan() {
    return plan;
  }

  /** Open calls with their requests. */
  public Pool requests() {
    return requests;
  }

  /** Of the requests: log-ins, and calls with a token that this member cannot verify yet. */
  public Pool unverified() {
    return unverified;
  }

  /** Of the requests: calls without valid credentials, which are bound to be denied. */
  public Pool anonymous() {
    return anonymous;
  }

  /** Lease renewals and health checks. */
  public Pool reserve() {
    return reserve;
  }

  /** The responses that clients have not read. */
  public UnreadResponseLimit.Total unread() {
    return unread;
  }

  /** The messages of streams that clients have not read. */
  public UnsentMessages.Shared unsent() {
    return unsent;
  }

  /** Counts what is limited by its number, such as a connection; negative bytes are released. */
  public void addOverhead(long bytes) {
    overheadBytes.addAndGet(bytes);
  }

  /** Everything that is counted; 0 when the last client has left. */
  public long usedBytes() {
    long bytes = overheadBytes.get();
    for (int i = 0; i < kinds.size(); i++) {
      bytes += kinds.get(i).usedBytes();
    }
    return bytes;
  }

  private long usedBytesOfNeighbours() {
    List<MemoryAccount> others = neighbours;
    long bytes = 0;
    for (int i = 0; i < others.size(); i++) {
      bytes += others.get(i).usedBytes();
    }
    return bytes;
  }

  /** The memory of one kind of work, which its connections share. */
  public final class Pool {

    /** The pool in which these bytes count, too; null if there is none. */
    private final Pool whole;

    /**
     * This pool's sixteenths: its limit within {@link #whole}, or else its sure part of the
     * account.
     */
    private final int parts;

    private final AtomicLong usedBytes = new AtomicLong();

    private Pool(Pool whole, int parts) {
      this.whole = whole;
      this.parts = parts;
    }

    /** What the other kinds of work leave at the moment. */
    public long maxBytes() {
      if (whole != null) {
        return whole.maxBytes() / PARTS * parts;
      }
      long part = capacity.applyAsLong(overheadBytes.get()) / PARTS;
      long left = PARTS * part;
      long otherWork = overheadBytes.get() + usedBytesOfNeighbours();
      for (int i = 0; i < kinds.size(); i++) {
        Pool other = kinds.get(i);
        if (!other.equals(this)) {
          long used = other.usedBytes();
          left -= Math.max(used, other.parts * part);
          otherWork += used;
        }
      }
      return Math.max(Math.max(left, parts * part), burstLimit.applyAsLong(otherWork));
    }

    public boolean isHalfFull() {
      return usedBytes() > maxBytes() / 2;
    }

    /** Whether a connection that holds so much may take more, and still leaves room for others. */
    public boolean hasRoom(long heldBytes, long moreBytes) {
      return heldBytes + moreBytes <= HELD_PER_FREE * (maxBytes() - usedBytes() - moreBytes)
          && (whole == null || whole.hasRoom(heldBytes, moreBytes));
    }

    /** Counts bytes that are taken; negative ones are released. */
    public void add(long bytes) {
      usedBytes.addAndGet(bytes);
      if (whole != null) {
        whole.add(bytes);
      }
    }

    public long usedBytes() {
      return usedBytes.get();
    }
  }
}
