package dev.balsa.client;

import java.util.function.Function;
import java.util.function.Supplier;

/** An acquisition of a lock under a lease of the {@link SessionPool}. Thread-safe. */
final class SessionAcquisition {

  private final Supplier<SessionUse> sessions;
  private final Function<Lease, QueueTicket> tickets;
  private final Bytes value;
  private final boolean waits;
  private final Reply<HeldLock> acquired = new Reply<>();
  private final Reply<Void> tried = new Reply<>();
  private final Reply<Void> left = new Reply<>();
  private volatile Reply<QueueTicket> entering;

  /**
   * @param waits false to give up at once if the lock is taken
   */
  SessionAcquisition(
      Supplier<SessionUse> sessions,
      Function<Lease, QueueTicket> tickets,
      Bytes value,
      boolean waits) {
    this.sessions = sessions;
    this.tickets = tickets;
    this.value = value;
    this.waits = waits;
  }

  SessionAcquisition begin() {
    acquired.cancelHasNoEffect();
    acquired.onCancel(this::stopEntering);
    var unused = acquired.whenComplete((lock, failure) -> tried.complete(null));
    attempt();
    return this;
  }

  /** The lock, or null if it is taken and this does not wait. Cancelling it leaves the queue. */
  Reply<HeldLock> acquired() {
    return acquired;
  }

  /** Completes, always normally, when this is over or only waits for other owners. */
  Reply<Void> tried() {
    return tried;
  }

  /** Completes, always normally, when an acquisition that got no lock has left the queue. */
  Reply<Void> left() {
    return left;
  }

  private void stopEntering() {
    Reply<QueueTicket> current = entering;
    if (current != null) {
      current.cancel(true);
    }
  }

  private void attempt() {
    SessionUse use = sessions.get();
    use.serve(acquired);
    var unused =
        use.granted()
            .whenComplete(
                (lease, failure) -> {
                  if (failure == null && !acquired.isDone()) {
                    enter(use, tickets.apply(lease));
                  } else {
                    use.abandon();
                    left.complete(null);
                    acquired.settle(null, failure);
                  }
                });
  }

  private void enter(SessionUse use, QueueTicket ticket) {
    var unusedBlocked = ticket.blocked().thenRun(() -> tried.complete(null));
    Reply<QueueTicket> turn = ticket.enterAtOnce(value, waits);
    entering = turn;
    if (acquired.isDone()) {
      stopEntering();
    }
    var unused =
        turn.whenComplete(
            (granted, failure) -> {
              if (granted == null || !acquired.complete(new HeldLock(ticket, use))) {
                giveUp(use, ticket, failure);
              }
            });
  }

  private void giveUp(SessionUse use, QueueTicket ticket, Throwable failure) {
    boolean leaseWasGone = failure instanceof LeaseLostException && ticket.createRevision() == 0;
    if (leaseWasGone) {
      use.leaseIsGone(ticket.lease(), failure);
    }
    Reply<Void> leaving = use.end(ticket);
    if (leaseWasGone && use.isReused()) { // not the caller's concern: a new lease would have worked
      attempt();
    } else {
      var unused = leaving.whenComplete((done, handledByTheSession) -> left.complete(null));
      acquired.settle(null, failure);
    }
  }
}
