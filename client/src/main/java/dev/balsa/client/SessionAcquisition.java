package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An acquisition of a lock under a lease of the {@link SessionPool}. Thread-safe.
 *
 * @param <T> the type of the caller's result
 */
final class SessionAcquisition<T> {

  private final ClientContext engine;
  private final Supplier<SessionUse> sessions;
  private final Function<Lease, QueueTicket> tickets;
  private final WaitLimit limit;
  private final Function<HeldLock, T> result;
  private final Reply<T> acquired = new Reply<>();
  private final Reply<Void> left = new Reply<>();
  private final Consumer<Throwable> onThrow = this::aborted;
  private volatile SessionUse use;
  private volatile QueueTicket ticket;

  /** Whether the lock has gone to {@link #acquired}. */
  private volatile boolean delivered;

  /**
   * @param result receives the lock, or null if the limit has passed
   */
  SessionAcquisition(
      ClientContext engine,
      Supplier<SessionUse> sessions,
      Function<Lease, QueueTicket> tickets,
      WaitLimit limit,
      Function<HeldLock, T> result) {
    this.engine = engine;
    this.sessions = sessions;
    this.tickets = tickets;
    this.limit = limit;
    this.result = result;
  }

  SessionAcquisition<T> begin() {
    RetriedFunction.refuseWrite();
    acquired.completesIn(engine);
    left.completesIn(engine);
    acquired.cancelHasNoEffect();
    acquired.onCancel(this::withdraw);
    Recovery.whenDone(acquired, (any, failure) -> withdraw(), thrown -> withdraw());
    Recovery.guard(SessionAcquisition::attempt, this, onThrow);
    return this;
  }

  /** However this ends without the lock, the acquisition leaves the queue. */
  Reply<T> acquired() {
    return acquired;
  }

  /** Completes, always normally, when an acquisition that got no lock has left the queue. */
  Reply<Void> left() {
    return left;
  }

  /** Ends the wait, or releases the lock, for a caller that cannot take the result. */
  void abandon() {
    if (!acquired.cancel(true)) {
      release();
    }
  }

  private void withdraw() {
    QueueTicket current = ticket;
    if (current != null) {
      current.withdraw();
    }
  }

  private void attempt() {
    ticket = null;
    use = sessions.get();
    use.serve(acquired);
    Recovery.whenDone(
        use.granted(),
        (lease, failure) -> {
          if (failure == null && !acquired.isDone()) {
            enter(tickets.apply(lease));
          } else {
            giveUp(failure);
          }
        },
        onThrow);
  }

  private void enter(QueueTicket fresh) {
    ticket = fresh;
    Recovery.whenDone(fresh.turn(), this::decided, onThrow);
    if (acquired.isDone()) {
      fresh.withdraw();
    } else {
      fresh.enterAtOnce(limit);
    }
  }

  private void decided(QueueTicket granted, Throwable failure) {
    if (granted != null) {
      T held = result.apply(new HeldLock(granted, use));
      delivered = true;
      if (!acquired.complete(held)) {
        delivered = false;
        release();
      }
      return;
    }
    boolean leaseWasGone = failure instanceof LeaseLostException && ticket.createRevision() == 0;
    if (leaseWasGone) {
      use.leaseIsGone(ticket.lease(), failure);
    }
    if (leaseWasGone && use.isReused()) { // not the caller's concern: a new lease would have worked
      var unused = use.end(ticket);
      attempt();
    } else {
      giveUp(failure);
    }
  }

  private void giveUp(Throwable failure) {
    release();
    acquired.settle(result.apply(null), failure);
  }

  private void release() {
    SessionUse current = use;
    QueueTicket entered = ticket;
    if (entered != null) {
      var unused = current.end(entered).handle((done, keptTrying) -> left.complete(null));
    } else {
      if (current != null) {
        current.abandon();
      }
      left.complete(null);
    }
  }

  private void aborted(Throwable thrown) {
    acquired.completeExceptionally(Failures.toException(thrown));
    if (!delivered || acquired.isCompletedExceptionally()) {
      release();
    }
  }
}
