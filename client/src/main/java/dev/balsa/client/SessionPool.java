package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.connection.GrpcCalls;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The leases under which a client holds locks for callers that only name a time to live. Such a
 * session lease outlasts its locks, so that a lock costs neither a grant nor a revocation.
 *
 * <p>All {@link FencedLock}s with one time to live share the current session. A {@link HeldLock}
 * hands its lease to the caller, so it has a session to itself while it is held.
 *
 * <p>A session that may have a stray key is retired: it gets no new users, and its lease is revoked
 * when the last one is done. Thread-safe; leases and replies are completed outside the monitor.
 */
final class SessionPool {

  private static final int MAX_IDLE = 64;

  /**
   * A lease remembers the keys that it has had, so after this many another one takes over. A lower
   * limit would leave more deleted keys in the queues, because their names contain the lease's id.
   */
  private static final int MAX_KEYS = 1_000;

  /** After this time without users, all sessions but the latest are ended. */
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

  final ClientContext engine;
  private final Leases leases;

  // Guarded by this.
  private final Map<Duration, Session> shared = new HashMap<>();

  /** The sessions without users, latest first. */
  private final Deque<Session> idle = new ArrayDeque<>();

  /** The sessions with users. */
  private final Set<Session> busy = new LinkedHashSet<>();

  private boolean trimScheduled;

  /** A lease and its users. Guarded by the pool. */
  static final class Session {
    private final Duration ttl;
    private final Reply<Lease> granted = new Reply<>();
    private final Set<SessionUse> users = new LinkedHashSet<>();
    private final Consumer<Throwable> fail;
    private boolean retired;
    private long idleSinceNanos;

    private Session(Duration ttl, SessionPool pool) {
      this.ttl = ttl;
      fail =
          reason -> {
            pool.retire(this);
            granted.completeExceptionally(Failures.toException(reason));
          };
    }

    Reply<Lease> granted() {
      return granted;
    }

    /** A lease that has missed a renewal would leave a new lock too little time. */
    private boolean isUsable() {
      Lease lease = retired ? null : granted.getNow(null);
      return lease == null
          ? !retired
          : !isUsedUp() && lease.remaining().toMillis() > lease.ttl().toMillis() / 2;
    }

    private boolean isUsedUp() {
      Lease lease = retired ? null : granted.getNow(null);
      return lease != null && lease.queueKeys().deletedCount() >= MAX_KEYS;
    }
  }

  SessionPool(ClientContext engine, Leases leases) {
    this.engine = engine;
    this.leases = leases;
  }

  /**
   * Begins to use a session, which is granted if there is none.
   *
   * @param share whether other locks may use it at the same time
   */
  SessionUse open(Duration ttl, boolean share) {
    Session session;
    SessionUse use;
    boolean fresh;
    synchronized (this) {
      session = share ? shared.get(ttl) : null;
      if (session == null || !session.isUsable()) {
        session = takeIdle(ttl);
      }
      fresh = session == null;
      if (fresh) {
        session = new Session(ttl, this);
      }
      if (share) {
        shared.put(ttl, session);
      }
      use = new SessionUse(this, session, session.granted.isDone());
      session.users.add(use);
      busy.add(session);
    }
    if (fresh) {
      grant(session);
    }
    return use;
  }

  private Session takeIdle(Duration ttl) {
    for (Session each : idle) {
      if (each.ttl.equals(ttl) && each.isUsable()) {
        idle.remove(each);
        return each;
      }
    }
    return null;
  }

  /** Other users may be waiting for the session already. */
  private void grant(Session session) {
    Recovery.guard(SessionPool::requestLease, this, session, session.fail);
  }

  private void requestLease(Session session) {
    Reply<Lease> granting = GrpcCalls.detached(() -> leases.grant(session.ttl));
    Recovery.whenDone(
        granting,
        (lease, failure) -> {
          if (failure == null) {
            var unused = lease.lost().whenComplete((reason, detached) -> retire(session));
            session.granted.complete(lease);
          } else {
            session.fail.accept(failure);
          }
        },
        thrown -> {
          if (granting.isCompletedExceptionally()) {
            session.fail.accept(thrown);
          } else { // the lease tells by itself whether it is still usable
            session.granted.complete(granting.join());
          }
        });
  }

  /** Keeps new users from a session. */
  synchronized void retire(Session session) {
    session.retired = true;
    shared.remove(session.ttl, session);
    idle.remove(session);
  }

  /** Ends a use. If that ends the session, the reply is that of the revocation. */
  Reply<Void> release(Session session, SessionUse use) {
    Session surplus = null;
    boolean over;
    synchronized (this) {
      if (!session.users.remove(use) || !session.users.isEmpty()) {
        return Reply.of(null);
      }
      busy.remove(session);
      shared.remove(session.ttl, session);
      over = session.retired;
      if (session.isUsedUp()) {
        surplus = session;
      } else if (!over) {
        session.idleSinceNanos = engine.nanoTime();
        idle.addFirst(session);
        surplus = idle.size() > MAX_IDLE ? idle.removeLast() : null;
      }
    }
    if (surplus != null) {
      var unused = end(surplus);
    }
    Reply<Void> ended = over ? end(session) : Reply.of(null);
    scheduleTrim();
    return ended;
  }

  private Reply<Void> end(Session session) {
    return (Reply<Void>) session.granted.thenCompose(Lease::revokeEventually);
  }

  private void scheduleTrim() {
    synchronized (this) {
      if (trimScheduled || idle.size() < 2) {
        return;
      }
      trimScheduled = true;
    }
    ClientTimer.Alarm ignored = engine.timer().after(IDLE_NANOS, this::trim);
  }

  private void trim() {
    List<Session> unused = new ArrayList<>();
    synchronized (this) {
      trimScheduled = false;
      while (idle.size() > 1 && engine.nanoTime() - idle.getLast().idleSinceNanos >= IDLE_NANOS) {
        unused.add(idle.removeLast());
      }
    }
    for (Session each : unused) {
      var unusedRevoked = end(each);
    }
    scheduleTrim();
  }

  /**
   * Revokes the sessions without locks, and so also the keys that are still being removed. The
   * others expire: the work that their locks protect may still be running.
   */
  void close() {
    List<Session> last = new ArrayList<>();
    synchronized (this) {
      last.addAll(idle);
      idle.clear();
      for (Session each : busy) {
        if (each.granted.isDone() && each.users.stream().allMatch(SessionUse::isLeaving)) {
          retire(each);
          last.add(each);
        }
      }
    }
    if (last.isEmpty()) {
      return;
    }
    Reply<Void> done = new Reply<>();
    done.completesIn(engine);
    var unused =
        CompletableFuture.allOf(last.stream().map(this::end).toArray(Reply<?>[]::new))
            .whenComplete((revoked, failure) -> done.settle(null, failure));
    try {
      done.await(CLOSE_TIMEOUT);
    } catch (BalsaException | RejectedExecutionException e) {
      System.getLogger(SessionPool.class.getName())
          .log(System.Logger.Level.DEBUG, "failed to revoke unused leases; they will expire", e);
    }
  }
}
