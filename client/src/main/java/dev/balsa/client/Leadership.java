package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leadership that a client won in an election. Writes that only the leader may do should have
 * {@link #held()} as a condition. Thread-safe.
 *
 * <pre>{@code
 * leadership.lost().thenAccept(reason -> stopWorking());
 * client.kv().commit(Txn.when(leadership.held()).then(Put.of("state", "by me"))).await();
 * }</pre>
 */
public final class Leadership {

  private final Kv kv;
  private final QueueTicket ticket;
  private final Consumer<Throwable> leaveAgain = this::leaveAgain;
  private volatile boolean resigned;
  private volatile boolean lostBeforeResigning;

  Leadership(Kv kv, QueueTicket ticket) {
    this.kv = kv;
    this.ticket = ticket;
  }

  /** Returns the key that represents this leader in the election. */
  public Bytes key() {
    return ticket.key();
  }

  /** Returns the fencing token: a number that is greater for every later leader. */
  public long fence() {
    return ticket.createRevision();
  }

  /**
   * Returns a condition that is true while this client is the leader. Use it in transactions that
   * only the leader may execute. One that deletes the leader's key resigns, as {@link
   * HeldLock#held} describes.
   */
  public Compare held() {
    return ticket.heldCondition().of(ticket::deleting);
  }

  /**
   * Returns whether this client is the leader, as far as it knows. The answer comes from the clock,
   * so it is false after a long pause of the process even before {@link #lost} completes.
   */
  public boolean isHeld() {
    return ticket.isHeld();
  }

  /**
   * Completes when the leadership is lost because its lease ended or its key was deleted; cancelled
   * when the leader resigns, or ends or detaches the lease.
   */
  public Reply<LeaseLostException> lost() {
    return ticket.lost();
  }

  /**
   * Changes the proposal that observers see. The reply fails with {@link LeaseLostException} if
   * this client is no longer the leader.
   */
  public Reply<@Nullable Void> proclaim(Bytes proposal) {
    Txn proclaim =
        Txn.when(held()).then(Put.of(key(), proposal).withLease(ticket.lease())).idempotent();
    return (Reply<Void>)
        kv.commit(proclaim)
            .<Void>thenApply(
                result -> {
                  if (!result.succeeded()) {
                    throw loss();
                  }
                  return null;
                });
  }

  /** Changes the proposal that observers see. */
  public Reply<@Nullable Void> proclaim(String proposal) {
    return proclaim(Bytes.of(proposal));
  }

  /**
   * Gives up the leadership. The lease stays alive. The reply fails with {@link LeaseLostException}
   * if the leadership was lost before, so that another leader may have run at the same time.
   */
  public Reply<@Nullable Void> resign() {
    RetriedFunction.refuseWrite();
    try {
      if (!resigned) {
        resigned = true;
        lostBeforeResigning = ticket.isLost();
      }
      return ticket.failingIfLost(ticket.leave(), () -> wasLost() ? loss() : null);
    } catch (Throwable thrown) { // the caller is unlikely to try again
      Recovery.run(leaveAgain, thrown);
      throw thrown;
    }
  }

  private boolean wasLost() {
    return (lostBeforeResigning || ticket.wasGone()) && !ticket.wasDeletedByOwner();
  }

  private LeaseLostException loss() {
    return new LeaseLostException("leadership lost: " + key(), null);
  }

  private void leaveAgain(Throwable thrown) {
    var unused = ticket.leave();
  }
}
