package dev.balsa.client;

import dev.balsa.api.ClientError;
import dev.balsa.api.ServerError;
import dev.balsa.client.ExpiryLeasePool.SharedLease;
import dev.balsa.client.engine.call.Reservation;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A write of keys with shared leases. It takes the leases only when it leaves the request queue, so
 * that waiting there costs the keys none of their time. It is repeated with new leases if one was
 * the reason for its refusal.
 *
 * @param <T> the type of the result
 */
final class ExpiringWrite<T> implements Reservation.Holder {

  /** A server may revoke a shared lease whenever it has lost its last key. */
  private static final int MAX_ATTEMPTS = 5;

  /**
   * A lease runs while its write waits in the buffers of a slow link. So these writes count this
   * many times in the queue's limit, which leaves half a megabyte of small ones in flight.
   */
  private static final int WEIGHT = 32;

  private final Calls calls;
  private final ExpiryLeasePool pool;
  private final List<Put> puts;
  private final Reservation room;
  private final Function<List<Long>, Reply<T>> request;
  private final Context context = Context.current().fork();
  private final ReplyChain<T> chain = new ReplyChain<>(this::endOnExecutor);
  private final Consumer<Throwable> abort = chain::abort;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private int attempts;

  /** What is added to each time to live, because attempts took longer than their leases. */
  private long extraSeconds;

  /**
   * Prepares a write of this many bytes.
   *
   * @param request gets the lease of each key, and must not wait for room, which this write holds
   *     until it has ended
   */
  ExpiringWrite(
      Calls calls,
      ExpiryLeasePool pool,
      List<Put> puts,
      int bytes,
      Function<List<Long>, Reply<T>> request) {
    this.calls = calls;
    this.pool = pool;
    this.puts = puts;
    room = new Reservation(bytes, WEIGHT, this);
    this.request = request;
  }

  Reply<T> send() {
    RetriedFunction.refuseWrite();
    chain.reply().completesIn(calls.context());
    chain.reply().onEnd(() -> Recovery.guard(ExpiringWrite::leave, this, false, abort));
    chain.reply().logIfIgnored(calls.ignoredFailures(), Bytes.from(puts.get(0).request().getKey()));
    calls.pendingWrites().add(chain.reply());
    calls.reserve(room);
    return chain.reply();
  }

  @Override
  public void failed(Throwable cause) {
    chain.abort(cause instanceof Failure refusal ? Failures.toException(refusal) : cause);
  }

  @Override
  public void admitted(long sinceNanos) {
    inFlight.set(true);
    if (chain.reply().isDone()) {
      leave(false);
    }
    guarded(() -> begin(sinceNanos));
  }

  private void begin(long sinceNanos) {
    if (calls.context().nanoTime() - sinceNanos
        >= calls.context().settings().requestTimeout().toNanos()) {
      fail(
          new UnavailableException(
              ClientError.TIMED_OUT.message("no server answered while it waited"), null));
    } else {
      attempt();
    }
  }

  private void guarded(Runnable step) {
    Recovery.guard(Deliveries::run, step, abort); // the other writes have to go on
  }

  private void attempt() {
    if (chain.reply().isDone()) {
      return;
    }
    attempts++;
    long beganNanos = calls.context().nanoTime();
    List<SharedLease> leases = new ArrayList<>(puts.size());
    puts.forEach(each -> leases.add(pool.take(each.ttlSeconds() + extraSeconds)));
    afterGrants(leases.stream().distinct().toList(), () -> sendWith(leases, beganNanos));
  }

  private void afterGrants(List<SharedLease> leases, Runnable next) {
    if (leases.isEmpty()) {
      guarded(next);
    } else {
      pool.afterGrant(leases.get(0), () -> afterGrants(leases.subList(1, leases.size()), next));
    }
  }

  private void sendWith(List<SharedLease> leases, long beganNanos) {
    Throwable notGranted = null;
    for (SharedLease lease : leases) {
      notGranted = notGranted == null ? lease.failure() : notGranted;
    }
    if (notGranted != null) {
      leases.stream().filter(lease -> lease.failure() == null).forEach(pool::refused);
      if (is(notGranted, ServerError.LEASE_EXIST)
          && attempts < MAX_ATTEMPTS) { // the server's ID was taken
        attempt();
      } else {
        fail(withoutEffect(notGranted));
      }
      return;
    }
    List<Long> ids = leases.stream().map(SharedLease::id).toList();
    AtomicBoolean sending = new AtomicBoolean(true);
    context.run(
        () ->
            chain.step(
                () -> request.apply(ids),
                result -> {
                  leave(true);
                  if (sending.get()) { // the response was quicker than this step
                    endOnExecutor(() -> chain.complete(result));
                  } else {
                    chain.complete(result);
                  }
                },
                failure -> refused(leases, beganNanos, failure)));
    sending.set(false);
  }

  /**
   * Keeps the caller's callbacks, which may block, out of the steps of this write. Those run while
   * the engine admits requests, or in a row with those of other writes.
   */
  private void endOnExecutor(Runnable end) {
    leave(false);
    calls.context().execute(chain.reply(), end);
  }

  /** A grant with an unknown outcome has written no key. */
  private static Throwable withoutEffect(Throwable grantFailure) {
    return grantFailure instanceof OutcomeUnknownException unknown
        ? new UnavailableException(unknown.getMessage(), unknown.reason())
        : grantFailure;
  }

  private void refused(List<SharedLease> leases, long beganNanos, Throwable failure) {
    boolean shared = false;
    if (Failures.isRefusal(failure)) {
      for (SharedLease lease : leases) {
        shared |= pool.refused(lease);
      }
    }
    boolean ended = is(failure, ServerError.LEASE_NOT_FOUND);
    // A put needs the permission for the lease's other keys too, which may have been withdrawn.
    boolean forbidden = shared && failure instanceof NotAllowedException;
    if (ended || forbidden) {
      leases.forEach(pool::distrust);
    }
    if (ended ? attempts < MAX_ATTEMPTS : forbidden && attempts == 1) {
      long tookSeconds = TimeUnit.NANOSECONDS.toSeconds(calls.context().nanoTime() - beganNanos);
      extraSeconds = attempts > 1 ? tookSeconds : 0;
      attempt();
    } else {
      fail(failure);
    }
  }

  private static boolean is(Throwable failure, ServerError error) {
    return failure instanceof InvalidRequestException && error.is(failure);
  }

  private void fail(Throwable failure) {
    leave(!(failure instanceof UnavailableException || failure instanceof OutcomeUnknownException));
    chain.fail(failure);
  }

  /** Precedes the reply, whose callbacks may wait for requests that need this place. */
  private void leave(boolean responded) {
    if (inFlight.compareAndSet(true, false)) {
      calls.release(room, responded);
    }
  }
}
