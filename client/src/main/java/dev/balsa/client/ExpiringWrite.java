package dev.balsa.client;

import dev.balsa.client.ExpiryLeasePool.SharedLease;
import dev.balsa.client.env.Recovery;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * A write with a shared lease. It waits for the lease, and is repeated once with a new one if the
 * lease was the reason for its refusal.
 *
 * @param <T> the type of the result
 */
final class ExpiringWrite<T> {

  private final ClientRuntime calls;
  private final ExpiryLeasePool pool;
  private final Bytes key;
  private final int bytes;
  private final long ttlSeconds;
  private final LongFunction<Reply<T>> request;
  private final ReplyChain<T> chain = new ReplyChain<>();
  private final Consumer<Throwable> abort = chain::abort;

  ExpiringWrite(
      ClientRuntime calls,
      ExpiryLeasePool pool,
      Bytes key,
      int bytes,
      long ttlSeconds,
      LongFunction<Reply<T>> request) {
    this.calls = calls;
    this.pool = pool;
    this.key = key;
    this.bytes = bytes;
    this.ttlSeconds = ttlSeconds;
    this.request = request;
  }

  Reply<T> begin() {
    attempt(true);
    return chain.reply();
  }

  private void attempt(boolean first) {
    SharedLease lease = pool.take(key, ttlSeconds);
    if (!pool.isPending(lease)) {
      send(lease, first);
    } else if (!calls.requestQueue().enter(new Waiter(lease, first))) {
      chain.fail(new RetryLaterException("too many queued requests", null));
    }
  }

  /** Holds a place in the request queue during the grant, so that the queue's limits apply. */
  private final class Waiter implements RequestQueue.QueuedRequest {
    private final SharedLease lease;
    private final boolean first;

    Waiter(SharedLease lease, boolean first) {
      this.lease = lease;
      this.first = first;
    }

    @Override
    public int bytes() {
      return bytes;
    }

    @Override
    public void send(long sinceNanos) {
      try {
        pool.afterGrant(lease, () -> RequestQueue.runDelivery(this::proceed));
      } catch (Throwable thrown) {
        Recovery.run(abort, thrown);
        calls.requestQueue().leave(this, false);
      }
    }

    private void proceed() {
      try {
        ExpiringWrite.this.send(lease, first);
      } catch (Throwable thrown) { // the other waiters have to go on
        Recovery.run(abort, thrown);
      }
      calls.requestQueue().leave(this, false);
    }
  }

  private void send(SharedLease lease, boolean first) {
    Recovery.whenDone(
        lease.id(),
        (id, notGranted) -> {
          if (notGranted != null) {
            chain.fail(withoutEffect(notGranted));
          } else {
            chain.step(
                () -> request.apply(id), chain::complete, failure -> failed(lease, first, failure));
          }
        },
        abort);
  }

  /** A grant with an unknown outcome has written no key. */
  static Throwable withoutEffect(Throwable grantFailure) {
    return grantFailure instanceof OutcomeUnknownException unknown
        ? new UnavailableException(unknown.getMessage(), unknown.reason())
        : grantFailure;
  }

  private void failed(SharedLease lease, boolean first, Throwable failure) {
    boolean dueToLease = false;
    if (failure instanceof InvalidRequestException
        && Leases.NOT_FOUND.equals(failure.getMessage())) {
      dueToLease = true;
    } else if (failure instanceof NotAllowedException) {
      // A put needs the permission for the lease's other keys too, which may have been withdrawn.
      dueToLease = pool.refused(lease);
    } else if (failure instanceof InvalidRequestException
        || failure instanceof RetryLaterException) {
      boolean unused = pool.refused(lease);
    }
    if (dueToLease) {
      pool.distrust(lease);
    }
    if (dueToLease && first) {
      attempt(false);
    } else {
      chain.fail(failure);
    }
  }
}
