package dev.balsa.server.member;

import dev.balsa.api.AlarmRequest;
import dev.balsa.mvcc.Store;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.Caller;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Refuses requests that would exceed the store's quota, and raises the alarm that makes all members
 * refuse them.
 *
 * <p>That alarm would also stop the locks and jobs with which an application frees room. So an
 * embedded member keeps a reserve instead: it refuses the application's writes a little earlier,
 * admits small writes that coordinate, and raises no alarm in the log.
 *
 * <p>Asking the store for its size costs several native calls, which a client would wait for. So
 * the guard adds what it has admitted since, and asks again only after some time or some bytes, or
 * before it refuses a request.
 */
public final class QuotaGuard {

  private final Log log = Log.of(QuotaGuard.class).boundToThisThread();

  /** Except before an alarm, the size is never asked for more often than this. */
  private static final long MIN_AGE_NANOS = 100_000_000L;

  private static final long MAX_AGE_NANOS = 10_000_000_000L;

  /** Admitted requests of this size make the sum inexact. */
  private static final long MAX_ADDED_BYTES = 1L << 20;

  /** An overloaded member refuses its own alarm, too, and the next write raises it again. */
  private static final long WARNING_INTERVAL_NANOS = 60_000_000_000L;

  /** The reserve begins this part of the quota before it. */
  private static final int QUOTA_PER_RESERVE = 20;

  /**
   * The reserve ends this part of the quota beyond it, because the writes that the members have
   * admitted at the same time can exceed the quota. A store that was larger already, as after a
   * lower quota, counts with that size instead.
   */
  private static final int QUOTA_PER_EXCESS = 4;

  /** For this long, a refused write counts as waiting for room. */
  private static final long REFUSAL_NANOS = 60_000_000_000L;

  private record Refusal(long costBytes, long atNanos) {}

  private final Store store;
  private final Clock clock;
  private final long memberId;
  private final boolean keepsReserve;
  private volatile long quotaBytes;
  private final AtomicLong sizeBytes = new AtomicLong();
  private final AtomicLong addedBytes = new AtomicLong();
  private final AtomicLong readAtNanos;
  private final AtomicBoolean raising = new AtomicBoolean();

  /** The last write that was refused; null for none. */
  private volatile Refusal refusal;

  /** The store's size at the first use of the reserve; 0 while other writes are admitted. */
  private volatile long fullAtBytes;

  /** When the last warning was logged. Guarded by {@link #raising}. */
  private long warnedNanos;

  QuotaGuard(Store store, Clock clock, long memberId, long quotaBytes, boolean keepsReserve) {
    this.keepsReserve = keepsReserve;
    this.store = store;
    this.clock = clock;
    this.memberId = memberId;
    this.quotaBytes = quotaBytes;
    this.readAtNanos = new AtomicLong(clock.nanoTime() - MAX_AGE_NANOS);
    this.warnedNanos = clock.nanoTime() - WARNING_INTERVAL_NANOS;
  }

  /** The quota in force; 0 for none. */
  public long quotaBytes() {
    return quotaBytes;
  }

  /** Replaces the quota, because a member without a vote goes by that of the voters. */
  public void setQuota(long bytes) {
    quotaBytes = bytes;
  }

  /** Whether this member keeps room for writes that coordinate, instead of raising an alarm. */
  public boolean keepsReserve() {
    return keepsReserve;
  }

  /** The size of the store at which ordinary writes are refused. */
  public long limitBytes() {
    long quota = quotaBytes;
    return keepsReserve ? quota - quota / QUOTA_PER_RESERVE : quota;
  }

  /** Whether a write was refused within the last minute. */
  public boolean hasRefused() {
    Refusal last = refusal;
    return last != null && clock.nanoTime() - last.atNanos < REFUSAL_NANOS;
  }

  /** The room that such a write needs; 0 for none, or if it cannot fit beside so many bytes. */
  public long neededBytes(long besideBytes) {
    long cost = hasRefused() ? refusal.costBytes : 0;
    return besideBytes + cost < limitBytes() ? cost : 0;
  }

  /**
   * Whether there is room for this many bytes; if not, a server proposes an alarm through {@code
   * writes}, one at a time.
   */
  boolean admits(long costBytes, ClusterView cluster, WriteApi writes) {
    if (reserve(costBytes)) {
      return true;
    }
    if (raising.get()) {
      return false;
    }
    if (reserveAfterReading(costBytes)) {
      return true;
    }
    refusal = new Refusal(costBytes, clock.nanoTime());
    if (!keepsReserve) {
      raise(cluster, writes);
    }
    return false;
  }

  /** Like {@link #reserve}, but notices space that was freed a moment ago. */
  boolean reserveAfterReading(long costBytes) {
    long size = store.sizeBytes();
    if (size < sizeBytes.getAndAccumulate(size, Math::min)) {
      addedBytes.set(0);
    }
    return reserve(costBytes);
  }

  /** Takes back a reservation. */
  void release(long costBytes) {
    addedBytes.updateAndGet(added -> Math.max(0, added - costBytes));
  }

  /** Counts this many bytes as stored, if there is room for them. */
  boolean reserve(long costBytes) {
    boolean fits = reserve(costBytes, limitBytes());
    if (fits && costBytes > 0 && fullAtBytes != 0) {
      fullAtBytes = 0;
    }
    return fits;
  }

  /** Like {@link #reserve}, for a write that may use the reserve. */
  boolean reserveForCoordination(long costBytes) {
    return reserveBeyond(costBytes, QUOTA_PER_EXCESS);
  }

  /** The result of a task may take more than its task frees, so it leaves half to the others. */
  boolean reserveForResult(long costBytes) {
    return reserveBeyond(costBytes, 2 * QUOTA_PER_EXCESS);
  }

  private boolean reserveBeyond(long costBytes, int quotaPerExcess) {
    if (fullAtBytes == 0) {
      fullAtBytes = sizeBytes.get();
    }
    long base = Math.max(quotaBytes, fullAtBytes);
    return reserve(costBytes, base + Math.min(base / quotaPerExcess, Long.MAX_VALUE - base));
  }

  private boolean reserve(long costBytes, long limitBytes) {
    if (quotaBytes <= 0 || costBytes == 0) {
      return true;
    }
    long now = clock.nanoTime();
    long read = readAtNanos.get();
    boolean exact =
        now - read < MAX_AGE_NANOS
            && addedBytes.get() < MAX_ADDED_BYTES
            && sizeBytes.get() + addedBytes.get() + costBytes < limitBytes;
    if (!exact && now - read >= MIN_AGE_NANOS && readAtNanos.compareAndSet(read, now)) {
      sizeBytes.set(store.sizeBytes());
      addedBytes.set(0);
    }
    if (sizeBytes.get() + addedBytes.get() + costBytes < limitBytes) {
      addedBytes.addAndGet(costBytes);
      return true;
    }
    return false;
  }

  private void raise(ClusterView cluster, WriteApi writes) {
    Alarm alarm = new Alarm(memberId, Alarm.NOSPACE);
    // A second proposal could enter the log behind the disarm.
    if (cluster.alarms().contains(alarm) || !raising.compareAndSet(false, true)) {
      return;
    }
    long now = clock.nanoTime();
    if (now - warnedNanos >= WARNING_INTERVAL_NANOS) {
      warnedNanos = now;
      log.warn(
          "the store has reached its quota: the cluster refuses writes until you compact the"
              + " history or raise the quota, and then disarm the alarm",
          "size-bytes",
          sizeBytes.get(),
          "quota-backend-bytes",
          quotaBytes);
    }
    byte[] request = alarm.request(AlarmRequest.AlarmAction.ACTIVATE);
    writes.propose(CommandKind.ALARM, request, Caller.SERVER, outcome -> raising.set(false));
  }
}
