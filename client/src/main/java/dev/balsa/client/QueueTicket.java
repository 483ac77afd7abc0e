package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client's place in a queue of keys, where it waits until it may hold a lock or become leader.
 * Each client puts a key {@code <name>/<lease id in hex>} under a lease; the oldest key is first. A
 * {@link QueuePolicy} decides which clients may proceed: the first one, several, or all readers.
 * The key layout is that of etcd's recipes, so etcd's clients can wait in the same queue.
 *
 * <p>Between the two writes of its {@link QueueEntry}, a ticket that has to wait sends nothing: a
 * {@link QueueWatch} tells it when it is its turn. A ticket that holds its place for long watches
 * its key, which an operator may delete. Thread-safe.
 */
final class QueueTicket implements QueueWatches.Monitored {

  private final ClientContext engine;
  private final QueueWatches queues;
  private final String name;
  private final Bytes prefix;
  private final Lease lease;
  private final QueuePolicy policy;
  private final boolean inline;
  private final QueueEntry entry;
  private final Reply<QueueTicket> turn = new Reply<>();
  private final Reply<LeaseLostException> lost = new Reply<>();
  private final Consumer<Throwable> fail = this::fail;
  private WaitLimit limit;
  private volatile QueueWatch watch;
  private volatile ClientTimer.Alarm timeout;
  private volatile KeyMonitor monitor;

  /** Whether the ticket is leaving, or has lost its key or lease. */
  private volatile boolean over;

  /** Null unless the place was lost. */
  private volatile LeaseLostException loss;

  /** Whether the owner's last transaction that deletes the key has succeeded; null for none. */
  private volatile CompletableFuture<Boolean> ownDeletion;

  private volatile boolean revokedByOwner;

  /** Guarded by this: whether the turn came before the client began to close. */
  private boolean admitted;

  /** Used only by {@link #check}. */
  private boolean heldAtLastCheck;

  /**
   * @param value the value to store under the key
   * @param inline true if no callback of the application depends on the turn or the departure, so
   *     that they need no callback thread
   */
  QueueTicket(
      QueueWatches queues,
      String name,
      Lease lease,
      QueuePolicy policy,
      Bytes value,
      boolean inline) {
    engine = queues.engine;
    this.queues = queues;
    this.name = name;
    this.lease = lease;
    this.policy = policy;
    this.inline = inline;
    prefix = Bytes.of(name + "/");
    entry = new QueueEntry(queues, prefix, lease, policy, value, inline);
  }

  String name() {
    return name;
  }

  Bytes key() {
    return entry.key();
  }

  Lease lease() {
    return lease;
  }

  /** The revision at which this place was taken, or 0. It increases from owner to owner. */
  long createRevision() {
    return entry.createRevision();
  }

  /**
   * Whether a failed request may leave the key behind, or still create it, after {@link #leave}.
   */
  boolean isInDoubt() {
    return entry.isInDoubt();
  }

  /** A condition that is true while this place is held. */
  Compare heldCondition() {
    return entry.exists();
  }

  /** Whether a ticket whose turn has come still has its place, as far as the client knows. */
  boolean isHeld() {
    return !over && lease.isAlive();
  }

  /**
   * Takes a transaction of the owner that deletes the key for a release; see {@link
   * Compare.Holder}.
   */
  void deleting(CompletableFuture<Boolean> succeeded) {
    if (!wasDeletedByOwner()) {
      ownDeletion = succeeded;
      Recovery.whenDone(
          succeeded,
          (deleted, _) -> {
            if (deleted) {
              leaveQuietly();
            }
          },
          _ -> leaveQuietly());
    }
  }

  /** Notes whether the owner has given up this place by revoking a lease that was still alive. */
  void revokedByOwner(boolean revoked) {
    revokedByOwner = revoked;
  }

  /**
   * Whether a ticket whose turn has come is no longer held, and not because its owner has revoked
   * it.
   */
  boolean isLost() {
    return !isHeld() && !revokedByOwner;
  }

  boolean wasDeletedByOwner() {
    CompletableFuture<Boolean> deletion = ownDeletion;
    return deletion != null && deletion.getNow(false);
  }

  /** See {@link QueueEntry#wasGone}. */
  boolean wasGone() {
    return entry.wasGone();
  }

  /** Reads the key, for {@link #wasGone}. */
  Reply<?> readKey() {
    return entry.read();
  }

  /** Returns a reply for a departure of several requests, for which a closing client waits. */
  Reply<Void> pendingWrite() {
    Reply<Void> reply = new Reply<>();
    reply.completesIn(engine);
    queues.kv.calls.pendingWrites().add(reply);
    return reply;
  }

  /**
   * Returns the owner's reply to a departure.
   *
   * @param loss is asked when the departure has ended, and returns null if the place was not lost
   */
  Reply<Void> failingIfLost(Reply<Void> departure, Supplier<LeaseLostException> loss) {
    Reply<Void> reply = new Reply<>();
    reply.completesIn(engine);
    reply.logIfIgnored(queues.kv.calls.ignoredFailures(), key());
    Recovery.whenDone(
        departure,
        (_, failure) -> {
          LeaseLostException reason = loss.get();
          if (reason == null) {
            reply.seen(); // after any other failure, the client keeps trying
          }
          reply.settle(null, reason != null ? reason : failure);
        },
        thrown -> reply.completeExceptionally(Failures.toException(thrown)));
    return reply;
  }

  /** Completes when the key or the lease is lost; cancelled when the owner gives up either. */
  Reply<LeaseLostException> lost() {
    return lost;
  }

  /** Whether a key, which may be null, is the one that this ticket has created. */
  boolean isKey(KeyValue found) {
    return found != null
        && found.createRevision() == createRevision()
        && found.lease() == lease.id()
        && found.key().equals(key());
  }

  /**
   * Joins the queue, after the earlier tickets of this lease that are leaving it have left. However
   * the reply ends without this ticket's result, the ticket leaves the queue.
   *
   * @param result receives this ticket when it may proceed, or null if the limit has passed
   */
  <T> Reply<T> acquire(WaitLimit limit, Function<QueueTicket, T> result) {
    RetriedFunction.refuseWrite();
    Reply<T> acquired = new Reply<>();
    acquired.completesIn(engine);
    acquired.cancelHasNoEffect();
    acquired.onCancel(this::leaveQuietly);
    Consumer<Throwable> giveUp =
        reason -> {
          if (!acquired.isDone() || acquired.isCompletedExceptionally() || !isGranted()) {
            leaveQuietly();
          }
          acquired.completeExceptionally(Failures.toException(reason));
        };
    Recovery.whenDone(acquired, (any, failure) -> withdraw(), thrown -> withdraw());
    Recovery.whenDone(
        turn,
        (granted, failure) -> {
          if (granted == null) { // first, so that the caller's next attempt waits for the removal
            leaveQuietly();
          }
          if (failure != null) {
            acquired.completeExceptionally(failure);
          } else if (!acquired.complete(result.apply(granted))) {
            leaveQuietly();
          }
        },
        giveUp);
    enterAfter(lease.queueKeys().finished(prefix), limit);
    return acquired;
  }

  /**
   * Completes with this ticket when it may proceed, and with null if the limit has passed or the
   * wait was withdrawn. Unless it may proceed, the owner must call {@link #leave}.
   */
  Reply<QueueTicket> turn() {
    return turn;
  }

  /** Joins the queue regardless of other tickets: those of a session are unrelated. */
  void enterAtOnce(WaitLimit limit) {
    enterAfter(CompletableFuture.completedFuture(null), limit);
  }

  /** Ends the wait, if the turn has not come yet. */
  void withdraw() {
    turn.complete(null);
  }

  private boolean isGranted() {
    return turn.isDone() && !turn.isCompletedExceptionally() && turn.getNow(null) != null;
  }

  private void enterAfter(CompletableFuture<Void> ready, WaitLimit limit) {
    this.limit = limit;
    Recovery.guard(QueueTicket::enter, this, ready, fail);
  }

  private void enter(CompletableFuture<Void> ready) {
    queues.monitor(this);
    lease.queueKeys().add(this);
    if (lease.hasEnded()) {
      LeaseLostException reason = lease.loss();
      if (reason == null) { // a detached lease can hold the key until it expires
        lost.cancel(false);
      } else {
        leaseEnded(reason);
      }
    }
    Recovery.whenDone(ready, (done, never) -> join(limit.isShort()), fail);
  }

  private void join(boolean onlyIfFree) {
    if (queues.isClosed()) {
      fail(clientClosed());
    }
    if (turn.isDone()) {
      return;
    }
    Recovery.whenDone(
        entry.join(onlyIfFree),
        (queue, failure) -> {
          if (failure != null) {
            fail(failure);
          } else if (queues.isClosed()) {
            fail(clientClosed());
          } else if (queue != null) {
            decide(queue);
          } else if (onlyIfFree && limit.leftNanos(engine.nanoTime()) > limit.nanos() / 2) {
            join(false); // another request that takes as long leaves time to wait
          } else {
            withdraw();
          }
        },
        fail);
  }

  /**
   * @param queue as it was at a revision at which this ticket's key existed
   */
  private void decide(GetResult queue) {
    if (turn.isDone()) {
      return;
    }
    if (!policy.admits(createRevision(), QueueKeys.own(queue.kvs(), prefix))) {
      await(queue);
    } else if (queue.more() && queue.count() > policy.permits()) {
      decideAfter(QueueKeys.all(queues.kv, prefix, key(), policy.reader()));
    } else {
      grant();
    }
  }

  /** A closing client grants no turn, because the caller could not give it up again. */
  private void grant() {
    if (admit()) {
      turn.complete(this);
    } else {
      fail(clientClosed());
    }
  }

  /** Once the client closes, the answer no longer changes, so a holder never loses its key. */
  private synchronized boolean admit() {
    admitted |= !queues.isClosed();
    return admitted;
  }

  @Override
  public void clientCloses() {
    if (!admit()) {
      stopWaiting();
      var unused = entry.remove(); // on this thread, so that the client waits for it
      waitFailed(clientClosed());
    }
  }

  private static ClientClosedException clientClosed() {
    return new ClientClosedException("the client was closed", null);
  }

  private void decideAfter(Reply<GetResult> reading) {
    Recovery.whenDone(
        reading,
        (found, failure) -> {
          if (failure != null) {
            fail(failure);
          } else if (found.kvs().stream().noneMatch(this::isKey)) {
            fail(keyDeleted());
          } else {
            decide(found);
          }
        },
        fail);
  }

  private void await(GetResult queue) {
    if (!limit.isForever()) {
      long leftNanos = limit.leftNanos(engine.nanoTime());
      if (leftNanos <= 0) {
        withdraw();
        return;
      }
      timeout = engine.timer().after(leftNanos, () -> dispatch(this::withdraw));
    }
    watch = queues.add(this, prefix, policy, queue);
    if (turn.isDone()) {
      stopWaiting();
    }
  }

  private void stopWaiting() {
    QueueWatch waitingAt = watch;
    if (waitingAt != null) {
      waitingAt.remove(this);
    }
    ClientTimer.Alarm alarm = timeout;
    if (alarm != null) {
      alarm.cancel();
    }
  }

  /** Called by the watch, which may lag: only a live lease shows that the key has not expired. */
  void turnCame() {
    dispatch(
        () -> {
          if (lease.isAlive()) {
            grant();
          } else {
            decideAfter(queues.kv.get(Get.key(key())));
          }
        });
  }

  /** Called by the watch if the ticket cannot wait any longer. */
  void waitFailed(Throwable reason) {
    dispatch(() -> fail(reason));
  }

  /** Leaves the current thread if the application has callbacks, because they may block. */
  private void dispatch(Runnable outcome) {
    if (inline) {
      outcome.run();
    } else {
      engine.execute(turn, outcome);
    }
  }

  LeaseLostException keyDeleted() {
    boolean restored = lease.epoch() != engine.epoch(); // the lease may not know yet
    String text = "the cluster was restored from a backup or replaced";
    return new LeaseLostException(
        "key " + key() + " was deleted",
        restored ? new ClusterRestoredException(text, null) : null);
  }

  private void fail(Throwable reason) {
    turn.completeExceptionally(Failures.toException(reason));
  }

  /**
   * Called when the lease has ended, on a thread that may run the application's callbacks.
   *
   * @param reason null if its owner has ended it
   */
  void leaseEnded(LeaseLostException reason) {
    over = true;
    if (!turn.isDone()) {
      fail(
          reason != null
              ? reason
              : new LeaseLostException("the lease was closed by its owner", null));
    }
    if (reason == null) {
      endLost();
    } else {
      lost.complete(reason);
    }
  }

  /** A loss that is still on its way to a callback thread is not hidden by a cancellation. */
  private void endLost() {
    if (loss == null && lease.loss() == null && !lost.isDone()) {
      lost.completeExceptionally(new GivenUp());
    }
  }

  /** Cancels {@link #lost} at every release, and so has no costly stack trace. */
  private static final class GivenUp extends CancellationException {
    private static final long serialVersionUID = 1;

    GivenUp() {
      super("given up by its owner");
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  /** A hold that does not last from one check to the next costs no request. */
  @Override
  public boolean check() {
    if (over || lease.hasEnded()) {
      stopMonitor();
      return false;
    }
    if (heldAtLastCheck) {
      if (monitor == null) {
        monitor = new KeyMonitor(queues.kv, queues.watches, key(), (found, at) -> keyFound(found));
      }
      monitor.start();
      if (over) {
        stopMonitor();
      }
    }
    heldAtLastCheck = isGranted();
    return true;
  }

  private void stopMonitor() {
    KeyMonitor running = monitor;
    if (running != null) {
      running.close();
    }
  }

  private void keyFound(KeyValue found) {
    CompletableFuture<Boolean> deletion = ownDeletion;
    if (deletion != null && !deletion.isDone()) { // the event may be quicker than the response
      var unused = deletion.thenRun(() -> keyFound(found));
    } else if (!over && !isKey(found) && !wasDeletedByOwner()) {
      Recovery.run(this::keyLost, keyDeleted());
    }
  }

  private void keyLost(LeaseLostException reason) {
    loss = reason;
    over = true;
    engine.execute(lost, () -> lost.complete(reason));
    leaveQuietly(); // an owner that has lost its lock may never release it
  }

  private void leaveQuietly() {
    var unused = leave();
  }

  /**
   * Leaves the queue, if the key is still this one's. If the servers do not answer, the reply fails
   * and the client keeps trying until the lease is over.
   */
  Reply<Void> leave() {
    over = true;
    stopWaiting();
    stopMonitor();
    queues.forget(this);
    endLost(); // the owner's callbacks run before another owner can start
    Reply<Void> removed = entry.remove();
    if (lease.loss() == null) {
      lease.queueKeys().remove(this);
    }
    withdraw();
    return removed;
  }
}
