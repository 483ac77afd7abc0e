package dev.balsa.client;

import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.ServerError;
import dev.balsa.client.engine.call.RetrySafety;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lease that the client keeps alive. {@link #lost()} reports its loss: when the server reports
 * it, or when the time granted by the last renewal is over, whichever comes first. So the owner
 * learns of it no later than the server deletes the keys, provided that both clocks run at about
 * the same speed. A lease is also lost when the cluster is restored from a backup. Thread-safe.
 *
 * <p>The monotonic clock may stand still while the machine sleeps. So a lease whose time is over by
 * the wall clock does not count as alive, and is lost unless a server renews it at once.
 *
 * <pre>{@code
 * Lease lease = client.leases().grant(Duration.ofSeconds(10)).await();
 * lease.put("workers/7", "alive").await();
 * lease.lost().thenAccept(reason -> stopWorking());
 * }</pre>
 */
public final class Lease implements AutoCloseable {

  /** The maximum number of keys that are remembered for {@link #regrant}. */
  private static final int MAX_KEYS = 10_000;

  /** How many times per TTL the lease is renewed. */
  private static final int RENEWALS_PER_TTL = 3;

  private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** How long a server has to renew a lease that is over by the wall clock, which may be wrong. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long REVOKE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final Leases leases;
  private final Kv kv;
  private final LeaseRenewer renewer;
  private final ClientEnvironment clocks;
  private final long id;
  private final long ttlSeconds;
  private final long epoch;
  private final Reply<LeaseLostException> lost = new Reply<>();
  private final LeaseQueueKeys queueKeys;
  private final Map<Bytes, Bytes> put = new LinkedHashMap<>();
  private final Consumer<LeaseLostException> reportEnd = this::reportEnd;
  private final Consumer<LeaseLostException> tellOwners = this::tellOwners;

  final LeaseWatchdog.Watched watched = new Expiry();

  /** Null until {@link #begin}. */
  private volatile ClientTimer.Alarm alarm;

  // Guarded by this.
  private long nextNanos;

  // Written under the monitor.
  private volatile long endNanos;
  private volatile long endWallMillis;
  private volatile LeaseLostException loss;
  private volatile boolean finished;

  Lease(Leases leases, Kv kv, LeaseRenewer renewer, long id, long ttlSeconds, boolean granted) {
    this.leases = leases;
    this.kv = kv;
    this.renewer = renewer;
    this.id = id;
    this.ttlSeconds = ttlSeconds;
    epoch = renewer.engine.epoch();
    queueKeys = new LeaseQueueKeys(granted);
    clocks = renewer.engine.environment();
  }

  /** This lease's keys in the queues for locks and elections. */
  LeaseQueueKeys queueKeys() {
    return queueKeys;
  }

  /** Returns a lease that acts like this one after a revocation: no server has granted its id. */
  Lease endedStandIn() {
    Lease ended = new Lease(leases, kv, renewer, -id, ttlSeconds, false);
    ended.detach();
    return ended;
  }

  /** The epoch of {@link RestoreDetector} in which this client began to keep the lease. */
  long epoch() {
    return epoch;
  }

  /** Whether the lease was lost, or its owner has ended or detached it. */
  boolean hasEnded() {
    return finished;
  }

  /** Null unless the lease was lost. */
  LeaseLostException loss() {
    return loss;
  }

  /** Returns the id, with which keys can be attached to the lease. */
  public long id() {
    return id;
  }

  /** Returns the time to live: how long the lease lasts without renewals. */
  public Duration ttl() {
    return Duration.ofSeconds(ttlSeconds);
  }

  /** Returns whether the lease is certainly alive. */
  public boolean isAlive() {
    return remainingNanos() > 0;
  }

  /** Returns how long the lease certainly lasts without another renewal; zero if it has ended. */
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, remainingNanos()));
  }

  /** Depends on no timer, and needs no lock and no memory. */
  private long remainingNanos() {
    return finished ? 0 : Math.min(nanosUntilExpiry(), remainingByWallClock());
  }

  private long nanosUntilExpiry() {
    return endNanos - clocks.nanoTime();
  }

  private long remainingByWallClock() {
    return TimeUnit.MILLISECONDS.toNanos(endWallMillis - clocks.wallMillis());
  }

  /** Completes when the lease is lost; cancelled when its owner ends or detaches it. */
  public Reply<LeaseLostException> lost() {
    return lost;
  }

  /**
   * Puts a key that is deleted when this lease ends, and remembers it for {@link #regrant}. To
   * delete it earlier, use {@link #delete(String)}.
   *
   * @throws IllegalStateException if the lease remembers 10,000 other keys
   */
  public Reply<PutResult> put(String key, String value) {
    return put(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Puts a key that is deleted when this lease ends, and remembers it for {@link #regrant}. To
   * delete it earlier, use {@link #delete(Bytes)}.
   *
   * @throws IllegalStateException if the lease remembers 10,000 other keys
   */
  public Reply<PutResult> put(Bytes key, Bytes value) {
    RetriedFunction.refuseWrite();
    synchronized (put) {
      if (put.size() == MAX_KEYS && !put.containsKey(key)) {
        throw new IllegalStateException(
            "a lease tracks at most "
                + MAX_KEYS
                + " keys: delete those that are no longer needed with Lease.delete, or use Kv.put"
                + " with Put.withLease");
      }
      put.put(key, value);
    }
    return kv.put(Put.of(key, value).withLease(id).idempotent());
  }

  /** Deletes a key and forgets it, so that {@link #regrant} does not bring it back. */
  public Reply<DeleteResult> delete(String key) {
    return delete(Bytes.of(key));
  }

  /** Deletes a key and forgets it, so that {@link #regrant} does not bring it back. */
  public Reply<DeleteResult> delete(Bytes key) {
    RetriedFunction.refuseWrite();
    synchronized (put) {
      put.remove(key);
    }
    return kv.delete(Delete.key(key).idempotent());
  }

  /**
   * Grants a new lease with the same TTL and puts under it all keys that were {@link #put} under
   * this one. Use it to continue after this lease was lost. Keys that were deleted other than with
   * {@link #delete(String)} come back.
   */
  public Reply<Lease> regrant() {
    Map<Bytes, Bytes> again;
    synchronized (put) {
      again = new LinkedHashMap<>(put);
    }
    Reply<Lease> regranted = new Reply<>();
    regranted.completesIn(renewer.engine);
    Reply<Lease> granting = leases.grant(ttl());
    regranted.onCancel(() -> granting.cancel(true));
    Recovery.whenDone(
        granting,
        (next, failure) -> {
          if (failure == null) {
            storeAll(next, again, regranted);
          } else {
            regranted.completeExceptionally(failure);
          }
        },
        thrown -> abandon(granting, regranted, thrown));
    return regranted;
  }

  private static void storeAll(Lease next, Map<Bytes, Bytes> values, Reply<Lease> done) {
    Reply<PutResult> all = Reply.of(null);
    for (Map.Entry<Bytes, Bytes> each : values.entrySet()) {
      all = (Reply<PutResult>) all.thenCompose(ok -> next.put(each.getKey(), each.getValue()));
    }
    Recovery.whenDone(
        all,
        (ok, failure) -> {
          if (failure != null) {
            abandon(Reply.of(next), done, failure);
          } else if (!done.complete(next)) { // the caller has given up meanwhile
            next.detach();
          }
        },
        thrown -> abandon(Reply.of(next), done, thrown));
  }

  private static void abandon(Reply<Lease> granted, Reply<Lease> done, Throwable reason) {
    if (!granted.isCompletedExceptionally()) {
      granted.join().detach();
    }
    done.completeExceptionally(Failures.toException(reason));
  }

  /**
   * Revokes the lease, which deletes its keys. Succeeds if the lease no longer exists, but tells of
   * a lost lock as {@link #close} does.
   */
  public Reply<@Nullable Void> revoke() {
    RetriedFunction.refuseWrite();
    return revoke(queueKeys.takeLocks(), true);
  }

  /**
   * @param checks whether to find out if the lease had ended before, while it had holders
   */
  private Reply<Void> revoke(Supplier<LeaseLostException> lockLoss, boolean checks) {
    RetriedFunction.refuseWrite();
    List<QueueTicket> held = queueKeys.tickets().stream().filter(QueueTicket::isHeld).toList();
    held.forEach(each -> each.revokedByOwner(true));
    detach();
    Reply<Void> revoked = new Reply<>();
    revoked.completesIn(renewer.engine);
    revoked.logIfIgnored(
        kv.calls.ignoredFailures(), LeaseRevokeRequest.newBuilder().setID(id).build());
    sendRevocation(revoked, checks ? held : List.of(), lockLoss);
    return revoked;
  }

  /**
   * A repetition would find the lease gone, too. So only a first attempt tells these holders of a
   * loss, and the client repeats it without them.
   */
  private void sendRevocation(
      Reply<Void> revoked, List<QueueTicket> holders, Supplier<LeaseLostException> lockLoss) {
    Reply<Header> request = Leases.revoke(kv.calls, id, RetrySafety.ofWrite(holders.isEmpty()));
    if (holders.isEmpty()) {
      request.partOf(revoked);
    }
    Recovery.whenDone(
        request,
        (header, failure) -> {
          if (failure instanceof OutcomeUnknownException && !holders.isEmpty()) {
            sendRevocation(revoked, List.of(), lockLoss);
            return;
          }
          boolean gone =
              failure instanceof InvalidRequestException || ServerError.LEASE_NOT_FOUND.is(failure);
          if (gone) { // it had ended before
            holders.forEach(each -> each.revokedByOwner(false));
          }
          LeaseLostException lostLock = lockLoss.get();
          revoked.settle(null, lostLock != null ? lostLock : gone ? null : failure);
        },
        revoked::completeExceptionally);
  }

  /**
   * Revokes the lease, which deletes its keys, without waiting and without telling of lost locks.
   * Unlike {@link #revoke}, it keeps trying in the background until the cluster answers or the
   * client is closed. Leases do not expire during an outage, so the keys would otherwise stay for
   * up to the time to live after it.
   *
   * @return the result of the first attempt only; if an outage fails it, the client still retries
   */
  public Reply<@Nullable Void> revokeEventually() {
    return revokeEventually(false);
  }

  private Reply<Void> revokeEventually(boolean checks) {
    Reply<Void> first = revoke(() -> null, checks);
    retryIfFailed(first);
    return first;
  }

  private void retryIfFailed(Reply<?> revoking) {
    Runnable retry = () -> retryIfFailed(leases.revoke(id));
    Consumer<Throwable> retryLater =
        failure -> {
          ClientTimer.Alarm ignored = renewer.engine.timer().after(REVOKE_RETRY_NANOS, retry);
        };
    Recovery.whenDone(
        revoking,
        (revoked, failure) -> {
          if (failure instanceof UnavailableException
              || failure instanceof OutcomeUnknownException
              || failure instanceof RetryLaterException) {
            retryLater.accept(failure);
          }
        },
        retryLater);
  }

  /** Stops keeping the lease alive, so that it expires. */
  public void detach() {
    finish(null);
  }

  /**
   * Revokes the lease, which deletes its keys, and waits up to a second for that. During an outage,
   * the client keeps trying in the background until it is closed; otherwise the lease expires by
   * itself.
   *
   * @throws LeaseLostException if you have not released a lock under this lease, and the lease had
   *     ended before, or the client has seen that the lock's key was deleted
   */
  @Override
  public void close() {
    RetriedFunction.refuseWrite();
    Supplier<LeaseLostException> lockLoss = queueKeys.takeLocks();
    try {
      revokeEventually(true).await(CLOSE_TIMEOUT);
    } catch (BalsaException e) {
      System.getLogger(Lease.class.getName())
          .log(
              System.Logger.Level.DEBUG,
              "failed to revoke lease; it will be revoked later or expire",
              e);
    }
    LeaseLostException lostLock = lockLoss.get();
    if (lostLock != null) {
      throw lostLock;
    }
  }

  /**
   * @param reason null if the owner ends the lease
   */
  private void finish(LeaseLostException reason) {
    if (markEnded(reason)) {
      Recovery.run(reportEnd, reason);
    }
  }

  /** Loses the lease because its time is over. The next {@link #step} stops its renewals. */
  private void expire() {
    if (!finished) {
      LeaseLostException reason =
          lossBecause("it could not be renewed in time", renewer.lastFailure());
      if (markEnded(reason)) {
        Recovery.run(tellOwners, reason);
      }
    }
  }

  /** Returns false if it had ended before. */
  private synchronized boolean markEnded(LeaseLostException reason) {
    if (finished) {
      return false;
    }
    loss = reason;
    finished = true;
    return true;
  }

  /** The owners come first, because a stalled thread may hold the renewer's monitor. */
  private void reportEnd(LeaseLostException reason) {
    tellOwners(reason);
    stopRenewing();
  }

  private void stopRenewing() {
    ClientTimer.Alarm last = alarm;
    if (last != null) {
      last.cancel();
    }
    renewer.remove(this);
  }

  private void tellOwners(LeaseLostException reason) {
    for (QueueTicket each : queueKeys.tickets()) {
      if (reason == null) {
        each.leaseEnded(null);
      } else { // one holder's callback may block
        renewer.execute(each.lost(), () -> each.leaseEnded(reason));
      }
    }
    if (reason == null) {
      boolean ignored = lost.cancel(false);
    } else {
      renewer.execute(lost, () -> lost.complete(reason));
    }
  }

  // --- Keeping alive. ---

  /** The lease itself would have to make these methods public. */
  private final class Expiry implements LeaseWatchdog.Watched {
    @Override
    public long nanosUntilExpiry() {
      return Lease.this.nanosUntilExpiry();
    }

    @Override
    public void expire() {
      Lease.this.expire();
    }
  }

  void begin(Timestamp requested, long remainingSeconds) {
    synchronized (this) {
      endNanos = requested.nanos();
      endWallMillis = requested.wallMillis();
      nextNanos = endNanos;
    }
    try {
      renewed(requested, remainingSeconds);
      allowRenewal(requested, TimeUnit.SECONDS.toNanos(remainingSeconds));
      renewer.add(this);
      schedule();
    } catch (Throwable thrown) {
      detach();
      throw thrown;
    }
  }

  /** A lease that arrives when it is nearly over by the wall clock gets the usual grace. */
  private synchronized void allowRenewal(Timestamp requested, long grantedNanos) {
    Timestamp now = renewer.now();
    long leftNanos = grantedNanos - now.nanosSince(requested);
    if (leftNanos < GRACE_NANOS) {
      endNanos =
          now.nanos() + Math.min(GRACE_NANOS, grantedNanos - (now.nanos() - requested.nanos()));
      endWallMillis = now.wallMillis() + TimeUnit.NANOSECONDS.toMillis(leftNanos);
    }
  }

  /**
   * Extends the lease by the time that the server granted, counted from when the request was sent.
   * The alarm that is set already finds the new times.
   */
  void renewed(Timestamp requested, long seconds) {
    if (seconds <= 0) {
      lose("it has expired or was revoked on the server", null);
      return;
    }
    Timestamp now = renewer.now();
    long grantedNanos = TimeUnit.SECONDS.toNanos(seconds);
    long leftNanos = grantedNanos - now.nanosSince(requested);
    synchronized (this) {
      if (now.nanos() + leftNanos - endNanos >= 0) { // else an earlier renewal was answered later
        endNanos = now.nanos() + leftNanos;
        endWallMillis = now.wallMillis() + TimeUnit.NANOSECONDS.toMillis(leftNanos);
        nextNanos = endNanos - grantedNanos + grantedNanos / RENEWALS_PER_TTL;
      }
    }
  }

  void lose(String explanation, Throwable cause) {
    finish(lossBecause(explanation, cause));
  }

  private LeaseLostException lossBecause(String explanation, Throwable cause) {
    return new LeaseLostException("lease " + Long.toHexString(id) + ": " + explanation, cause);
  }

  /** A clock that was set back would otherwise hide as much of a later sleep. */
  synchronized void wallClockWentBack() {
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - clocks.nanoTime());
    endWallMillis = Math.min(endWallMillis, clocks.wallMillis() + leftMillis);
  }

  /** Renews the lease now. Called on the timer's thread. */
  void wallClockJumped() {
    synchronized (this) {
      nextNanos = clocks.nanoTime();
    }
    step();
  }

  /** How long a renewal may take before another server is asked. */
  long retryNanos() {
    long sixth = TimeUnit.SECONDS.toNanos(ttlSeconds) / (2 * RENEWALS_PER_TTL);
    return Math.min(MAX_RETRY_NANOS, Math.max(MIN_RETRY_NANOS, sixth));
  }

  /**
   * Sets the alarm for the next step. The timer is called outside the monitor: waiting for the
   * timer's lock inside it would pin a virtual thread.
   */
  private void schedule() {
    long wakeNanos;
    synchronized (this) {
      wakeNanos = endNanos - nextNanos < 0 ? endNanos : nextNanos;
    }
    ClientTimer.Alarm obsolete = alarm;
    alarm = renewer.engine.timer().after(Math.max(0, wakeNanos - clocks.nanoTime()), this::step);
    if (obsolete != null) {
      obsolete.cancel();
    }
    if (finished) {
      stopRenewing();
    }
  }

  /** If this throws, the timer runs it again. */
  private void step() {
    long now = clocks.nanoTime();
    boolean ended;
    boolean due;
    synchronized (this) {
      endNanos = now + Math.min(endNanos - now, Math.max(remainingByWallClock(), GRACE_NANOS));
      ended = finished || now - endNanos >= 0;
      due = now - nextNanos >= 0;
      if (due) {
        nextNanos = now + retryNanos();
      }
    }
    if (ended) {
      expire();
      stopRenewing();
      return;
    }
    if (due) {
      renewer.renew(this);
    }
    schedule();
  }
}
