package dev.balsa.client;

import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.ScheduleOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Shares leases among keys that expire at nearly the same time, so that such a key costs one commit
 * and no lease of its own. Thread-safe.
 *
 * <p>A lease is granted for a key's time to live plus some slack, and is never renewed. Further
 * keys may use it while it has at least their time to live left. Balsa revokes it when it has no
 * keys; etcd keeps it until it expires.
 */
final class ExpiryLeasePool {

  /** A lease's keys are deleted in one step, and etcd checks the permission for each at a put. */
  static final int MAX_KEYS = 100;

  private static final int MAX_LEASES = 1_024;
  private static final long MAX_SLACK_SECONDS = 60;
  private static final long MAX_TTL_SECONDS = 9_000_000_000L; // the servers' limit

  /** A write that joined an older grant would fail with it, long before its own timeout. */
  private static final long MAX_PENDING_MILLIS = 1_000;

  /** The part of the slack that is left for a write's way to the server. */
  private static final long TRANSIT_MILLIS = 500;

  private final Calls calls;

  /** The leases that may take more keys, by their time to live in seconds. Guarded by this. */
  private final NavigableMap<Long, SharedLease> open = new TreeMap<>();

  /** A lease, which may not have been granted yet. Its mutable state is guarded by the pool. */
  static final class SharedLease {
    private final long seconds;
    private final long requestedNanos;
    private final long requestedMillis;

    /** Fails the grant, and with it the writes that have joined. */
    private Consumer<Throwable> fail;

    /** The writes that wait for the grant, in order; null when all have been sent. */
    private List<Runnable> waiting = new ArrayList<>();

    /** The writes that have not been refused. */
    private long writes;

    private boolean distrusted;

    /** Both null until the grant has ended. */
    private volatile Long id;

    private volatile Throwable failure;

    private SharedLease(long seconds, long requestedNanos, long requestedMillis) {
      this.seconds = seconds;
      this.requestedNanos = requestedNanos;
      this.requestedMillis = requestedMillis;
    }

    long id() {
      return id;
    }

    /** Why it was not granted; null if it was. */
    Throwable failure() {
      return failure;
    }

    /** The wall clock counts too, because the monotonic one stands still while a machine sleeps. */
    private long ageMillis(long nanos, long millis) {
      long monotonic = TimeUnit.NANOSECONDS.toMillis(nanos - requestedNanos);
      return Math.max(monotonic, Math.abs(millis - requestedMillis));
    }
  }

  ExpiryLeasePool(Calls calls) {
    this.calls = calls;
  }

  /**
   * Returns a time to live in whole seconds, rounded up.
   *
   * @throws IllegalArgumentException if it is not positive
   */
  static long seconds(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException(
          "the time to live must be positive: " + DurationText.of(ttl));
    }
    return ttl.toSeconds() > MAX_TTL_SECONDS ? ttl.toSeconds() : Leases.seconds(ttl);
  }

  /** Returns the longest lease that a key with this time to live may get. */
  private static long longestLease(long ttlSeconds) {
    long slack = Math.max(1, Math.min(MAX_SLACK_SECONDS, ttlSeconds / 100));
    return ttlSeconds + Math.max(0, Math.min(slack, MAX_TTL_SECONDS - ttlSeconds));
  }

  /** Returns a lease for a write of a key, and requests it if it is new. */
  SharedLease take(long ttlSeconds) {
    SharedLease lease;
    boolean isNew;
    synchronized (this) {
      lease = find(ttlSeconds);
      isNew = lease == null;
      if (isNew) {
        lease = add(longestLease(ttlSeconds));
      }
      if (++lease.writes >= MAX_KEYS) {
        retire(lease);
      }
    }
    if (isNew) {
      grant(lease);
    }
    return lease;
  }

  private SharedLease find(long ttlSeconds) {
    long nanos = calls.context().environment().nanoTime();
    long millis = wallMillis();
    for (SharedLease each :
        open.subMap(ttlSeconds, false, longestLease(ttlSeconds), true).values()) {
      long age = each.ageMillis(nanos, millis);
      if (age + TRANSIT_MILLIS < TimeUnit.SECONDS.toMillis(each.seconds - ttlSeconds)
          && (each.id != null || age < MAX_PENDING_MILLIS)) {
        return each;
      }
    }
    return null;
  }

  private SharedLease add(long seconds) {
    long nanos = calls.context().environment().nanoTime();
    long millis = wallMillis();
    open.values()
        .removeIf(
            each -> each.ageMillis(nanos, millis) >= TimeUnit.SECONDS.toMillis(MAX_SLACK_SECONDS));
    if (open.size() >= MAX_LEASES) {
      open.pollFirstEntry();
    }
    SharedLease lease = new SharedLease(seconds, nanos, millis);
    lease.fail = thrown -> granted(lease, null, Failures.toException(thrown));
    open.put(seconds, lease);
    return lease;
  }

  /** A test that advances the servers' clock ages the leases, too. */
  private long wallMillis() {
    return calls.context().environment().wallMillis()
        + ScheduleOffset.millisIn(calls.context().environment());
  }

  private void grant(SharedLease lease) {
    Recovery.guard(ExpiryLeasePool::request, this, lease, lease.fail);
  }

  private void request(SharedLease lease) {
    Reply<Long> granted = GrpcCalls.detached(() -> Leases.grantPooled(calls, lease.seconds));
    Recovery.whenDone(granted, (id, failure) -> granted(lease, id, failure), lease.fail);
  }

  private void granted(SharedLease lease, Long id, Throwable failure) {
    if (failure != null) {
      retire(lease);
    }
    if (lease.id == null && lease.failure == null) {
      lease.failure = failure;
      lease.id = id;
    }
    for (List<Runnable> next = takeWaiting(lease); !next.isEmpty(); next = takeWaiting(lease)) {
      next.forEach(Runnable::run);
    }
  }

  private synchronized List<Runnable> takeWaiting(SharedLease lease) {
    List<Runnable> taken = lease.waiting;
    if (taken == null) { // by an earlier call for this grant
      return List.of();
    }
    lease.waiting = taken.isEmpty() ? null : new ArrayList<>();
    return taken;
  }

  /** Runs a task, which must not throw, when the grant has succeeded or failed. */
  void afterGrant(SharedLease lease, Runnable task) {
    synchronized (this) {
      if (lease.waiting != null) {
        lease.waiting.add(task);
        return;
      }
    }
    task.run();
  }

  /** Gives no more keys to a lease. */
  private synchronized void retire(SharedLease lease) {
    open.remove(lease.seconds, lease);
  }

  /**
   * Gives no more keys to a lease that has made a write fail, nor to the others so far: a restore
   * or a withdrawn permission affects them too, and a write is repeated only a few times.
   */
  synchronized void distrust(SharedLease lease) {
    if (!lease.distrusted) {
      lease.distrusted = true;
      open.clear();
    }
  }

  /**
   * Records that a write was refused, and revokes a lease that no other write has used.
   *
   * @return whether other writes have used the lease
   */
  boolean refused(SharedLease lease) {
    synchronized (this) {
      if (--lease.writes > 0) {
        return true;
      }
      retire(lease);
    }
    // If this fails, the empty lease expires.
    Leases.revoke(calls, lease.id()).seen();
    return false;
  }
}
