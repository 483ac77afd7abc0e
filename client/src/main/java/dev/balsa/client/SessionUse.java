package dev.balsa.client;

import dev.balsa.client.SessionPool.Session;
import dev.balsa.client.env.Recovery;
import java.util.function.Consumer;

/** The use of a session by one acquisition of a lock, until its release. Thread-safe. */
final class SessionUse {

  private final SessionPool pool;
  private final Session session;
  private final boolean reused;

  /** The reply that this use serves; null until it is known. */
  private volatile Reply<?> acquisition;

  // Changed under the monitor.
  private boolean disclosed;
  private volatile boolean ended;

  SessionUse(SessionPool pool, Session session, boolean reused) {
    this.pool = pool;
    this.session = session;
    this.reused = reused;
  }

  /** Completes when the session has its lease. Other users wait for it too: never cancel it. */
  Reply<Lease> granted() {
    return session.granted();
  }

  /** Whether the lease is older than this use, and so may have ended unnoticed. */
  boolean isReused() {
    return reused;
  }

  void serve(Reply<?> reply) {
    acquisition = reply;
  }

  /** Whether the caller neither holds the lock nor waits for it, although its key may remain. */
  boolean isLeaving() {
    Reply<?> reply = acquisition;
    return ended || (reply != null && reply.isCompletedExceptionally());
  }

  /**
   * Returns the lease for the application, which may attach keys to it or revoke it. So it ends
   * with this use; if that is over and the lease may serve another lock, the result is a stand-in.
   */
  synchronized Lease disclose() {
    Lease lease = granted().join();
    disclosed |= !ended;
    return disclosed ? lease : lease.endedStandIn();
  }

  synchronized boolean isDisclosed() {
    return disclosed;
  }

  /** Gives up a session whose lease the server does not know, and tells its other users. */
  void leaseIsGone(Lease lease, Throwable cause) {
    pool.retire(session);
    lease.lose("it has expired or was revoked on the server", cause);
  }

  /** Ends a use that has put no key. */
  void abandon() {
    var unused = pool.release(session, this);
  }

  /** Removes a ticket's key and ends this use; the session is free when the reply completes. */
  Reply<Void> end(QueueTicket ticket) {
    boolean revoke;
    boolean repeated;
    synchronized (this) {
      revoke = disclosed;
      repeated = ended;
      ended = true;
    }
    if (revoke) {
      pool.retire(session);
      Reply<Void> released = pool.release(session, this);
      return repeated ? ticket.lease().revoke() : released;
    }
    Reply<Void> done = new Reply<>();
    done.completesIn(pool.engine);
    Consumer<Throwable> finish =
        failure -> {
          if (ticket.isInDoubt()) {
            pool.retire(session);
          }
          abandon();
          done.settle(null, failure);
        };
    Recovery.whenDone(ticket.leave(), (left, failure) -> finish.accept(failure), finish);
    return done;
  }
}
