package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.env.Recovery;
import java.util.List;
import java.util.function.Consumer;

/**
 * The key of a {@link QueueTicket}. One transaction puts the key and reads the queue, and one
 * deletes the key. If either has no clear outcome, the key goes to a {@link StrayKey}. Thread-safe.
 *
 * <p>Each entry has a key of its own. If another entry or client may use the same lease in this
 * queue, a suffix is added to the key. Other clients order keys by revision, whatever their names.
 */
final class QueueEntry {

  /** Limits the read in the transaction that joins the queue, because other writes wait for it. */
  private static final int MAX_KEYS_READ = 64;

  /** After this many keys have come between a read and the put, the put has no condition. */
  private static final int MAX_CONFLICTS = 3;

  private final QueueWatches queues;
  private final Bytes prefix;
  private final Lease lease;
  private final QueuePolicy policy;
  private final Bytes value;
  private final boolean inline;
  private volatile Bytes key;
  private volatile long createRevision;

  /** Whether a request may create the key at any later time. */
  private volatile boolean mayAppear;

  /**
   * Whether a full store has refused a put. etcd may have executed it, but will not do so later.
   */
  private volatile boolean mayExist;

  private volatile boolean removalFailed;
  private volatile boolean wasGone;

  /** Whether a delete may have found the effect of an earlier attempt of its own. */
  private volatile boolean deleteRepeated;

  // Guarded by this.
  private int slot = LeaseQueueKeys.NO_SLOT;
  private Reply<GetResult> joining;
  private Reply<Void> removing;
  private StrayKey stray;

  /**
   * @param inline whether responses need no callback thread
   */
  QueueEntry(
      QueueWatches queues,
      Bytes prefix,
      Lease lease,
      QueuePolicy policy,
      Bytes value,
      boolean inline) {
    this.queues = queues;
    this.prefix = prefix;
    this.lease = lease;
    this.policy = policy;
    this.value = value;
    this.inline = inline;
  }

  /** Null before {@link #join}. */
  Bytes key() {
    return key;
  }

  /** The revision at which the key was created, or 0. */
  long createRevision() {
    return createRevision;
  }

  /** Whether the key may exist after {@link #remove}. */
  boolean isInDoubt() {
    return mayAppear || mayExist || removalFailed;
  }

  /**
   * Whether {@link #read} or {@link #remove} has found the key gone, although its lease cannot have
   * expired since the call began.
   */
  boolean wasGone() {
    return wasGone;
  }

  /** Reads the key, for {@link #wasGone}. */
  Reply<?> read() {
    Reply<TxnResult> reading = queues.kv.commit(Txn.when(exists()).then(Get.key(key).countOnly()));
    return noteIfGone(reading);
  }

  private Reply<?> noteIfGone(Reply<TxnResult> check) {
    long leaseEndNanos = queues.engine.nanoTime() + lease.remaining().toNanos();
    return (Reply<?>)
        check.thenAccept(
            result -> {
              boolean conclusive = !deleteRepeated && !removalFailed;
              if (!result.succeeded()
                  && conclusive
                  && queues.engine.nanoTime() - leaseEndNanos < 0) {
                wasGone = true;
              }
            });
  }

  /** A condition that is true while the key exists. */
  Compare exists() {
    return Compare.createRevision(KeyRange.key(key)).equalTo(createRevision);
  }

  /**
   * Puts the key.
   *
   * @param onlyIfFree whether to put no key that would have to wait. The key of a caller that does
   *     not wait would make other such callers give up, although the lock may be free by then.
   * @return the queue, perhaps incomplete, at a revision at which the key existed; null if no key
   *     was put
   */
  Reply<GetResult> join(boolean onlyIfFree) {
    Join join = new Join();
    synchronized (this) {
      if (removing != null) {
        return Reply.of(null);
      }
      if (key == null) {
        slot = lease.queueKeys().reserveSlot(prefix);
        key = slot == LeaseQueueKeys.NO_SLOT ? randomKey() : keyWith(slot);
      }
      joining = join.joined;
    }
    Recovery.guard(Join::begin, join, onlyIfFree, join.onThrow);
    return join.joined;
  }

  private Bytes keyWith(long suffix) {
    Bytes plain = prefix.plus(Long.toHexString(lease.id()));
    return suffix == 0 ? plain : plain.plus("-" + Long.toHexString(suffix));
  }

  private Bytes randomKey() {
    return keyWith(queues.engine.environment().uniqueNumber());
  }

  private Reply<TxnResult> commit(Txn txn) {
    return inline ? queues.kv.commitInline(txn) : queues.kv.commit(txn);
  }

  /** The requests of one call of {@link #join}, of which one is under way at a time. */
  private final class Join {
    private final Reply<GetResult> joined = new Reply<>();
    private final Consumer<Throwable> onThrow = this::aborted;
    private final Get queue = Get.prefix(prefix).keysOnly().limit(MAX_KEYS_READ);
    private int conflicts;

    private Compare unleased() {
      return Compare.lease(KeyRange.prefix(prefix)).equalTo(0);
    }

    private void begin(boolean onlyIfFree) {
      if (!onlyIfFree) {
        put(null);
      } else if (policy.isExclusive()) {
        put(unleased());
      } else { // no condition can count holders
        Recovery.whenDone(queues.kv.get(queue), this::readKeys, onThrow);
      }
    }

    /**
     * If no key shows a lease, the server may omit leases, and a comparison tells. That reads all
     * values with the prefix, so it is for short lists only.
     */
    private void readKeys(GetResult found, Throwable failure) {
      if (failure != null) {
        joined.completeExceptionally(failure);
      } else if (found.more()
          || QueueKeys.showsLeases(found)
          || QueueKeys.incomplete(found.kvs(), prefix, false, false).isEmpty()) {
        complete(found, true, this::putIfFree);
      } else {
        Recovery.whenDone(
            queues.kv.commit(Txn.when(unleased()).then(queue).orElse(queue)), this::read, onThrow);
      }
    }

    private void read(TxnResult result, Throwable failure) {
      if (failure == null) {
        GetResult found = queueIn(result, 0);
        complete(
            found,
            result.succeeded() || found.more() || QueueKeys.showsLeases(found),
            this::putIfFree);
      } else {
        joined.completeExceptionally(failure);
      }
    }

    /** The queue as a transaction has read it, with the transaction's header. */
    private static GetResult queueIn(TxnResult result, int index) {
      GetResult found = result.get(index);
      return new GetResult(result.header(), found.kvs(), found.more(), found.count());
    }

    /** Continues with the keys that were read, when they have what the policy needs. */
    private void complete(GetResult found, boolean hasLeases, Consumer<GetResult> next) {
      List<KeyRange> missing =
          QueueKeys.incomplete(found.kvs(), prefix, hasLeases, policy.reader());
      if (missing.isEmpty()
          || (found.count() == 1 && createRevision > 0)) { // or alone in the queue
        next.accept(found);
        return;
      }
      Recovery.whenDone(
          QueueKeys.completed(queues.kv, found.kvs(), missing, found.revision()),
          (kvs, failure) -> {
            if (failure == null) {
              next.accept(new GetResult(found.header(), kvs, found.more(), found.count()));
            } else if (QueueKeys.isRevisionGone(failure)) {
              next.accept(new GetResult(found.header(), List.of(), true, found.count()));
            } else {
              joined.completeExceptionally(Failures.toException(failure));
            }
          },
          onThrow);
    }

    private void putIfFree(GetResult found) {
      if (!policy.admits(Long.MAX_VALUE, QueueKeys.own(found.kvs(), prefix))) {
        joined.complete(null);
      } else if (found.more() || conflicts++ == MAX_CONFLICTS) {
        put(null);
      } else {
        put(Compare.createRevision(KeyRange.prefix(prefix)).lessThan(found.revision() + 1));
      }
    }

    /**
     * @param free a condition that is true only if the key need not wait; null for none
     */
    private void put(Compare free) {
      Txn create =
          Txn.when(Compare.createRevision(KeyRange.key(key)).equalTo(0))
              .then(Put.of(key, value).withLease(lease), queue, Get.key(key).keysOnly())
              .orElse(Get.key(key), queue);
      create = free == null ? create : create.and(free);
      Recovery.whenDone(
          commit(mayAppear ? create.idempotent() : create),
          (result, failure) -> {
            if (failure == null) {
              answered(result, free);
            } else {
              failed(failure, free);
            }
          },
          onThrow);
    }

    private void answered(TxnResult result, Compare free) {
      KeyValue existing = result.succeeded() ? null : result.get(0).first().orElse(null);
      if (lease.epoch() != queues.engine.epoch()) {
        mayAppear = true;
        String text = "the cluster was restored from a backup or replaced";
        joined.completeExceptionally(
            new LeaseLostException(text, new ClusterRestoredException(text, null)));
      } else if (result.succeeded() || (existing != null && mayAppear)) {
        createRevision = result.succeeded() ? result.revision() : existing.createRevision();

        boolean hasLeases =
            result.succeeded()
                ? QueueKeys.showsLeases(result.get(2))
                : QueueKeys.showsLeases(result.get(1));
        complete(queueIn(result, 1), hasLeases, joined::complete);
      } else if (existing != null) { // another client uses the lease in this queue
        key = randomKey();
        put(free);
      } else {
        // If the queue is long, the ticket decides after the put, with all of it.
        GetResult found = queueIn(result, 1);
        complete(found, found.more() || QueueKeys.showsLeases(found), this::putIfFree);
      }
    }

    private void failed(Throwable failure, Compare free) {
      if (failure instanceof BalsaException && ServerError.NO_SPACE.is(failure)) {
        mayExist = failure instanceof OutcomeUnknownException; // then the key will be removed
        joined.completeExceptionally(new RetryLaterException(failure.getMessage(), failure));
      } else if (failure instanceof OutcomeUnknownException && !mayAppear) {
        mayAppear = true;
        put(free);
      } else if (!(failure instanceof BalsaException)) {
        aborted(failure);
      } else if (ServerError.LEASE_NOT_FOUND.is(failure)) {
        // The server may know of the loss before the client reports it.
        joined.completeExceptionally(new LeaseLostException(failure.getMessage(), failure));
      } else {
        joined.completeExceptionally(failure);
      }
    }

    private void aborted(Throwable thrown) {
      if (!joined.isDone()) {
        mayAppear = true;
      }
      joined.completeExceptionally(Failures.toException(thrown));
    }
  }

  /**
   * Deletes the key, if it is still this entry's. If the reply fails, the client keeps trying until
   * the lease is over.
   */
  Reply<Void> remove() {
    Reply<Void> attempt = new Reply<>();
    attempt.completesIn(queues.engine);
    Reply<Void> over = new Reply<>();
    Consumer<Throwable> finish =
        failure -> {
          removed(failure != null);
          over.complete(null); // first, because the caller's callback may wait for its next attempt
          attempt.settle(null, failure == null ? null : Failures.toException(failure));
        };
    Reply<GetResult> request;
    synchronized (this) {
      if (removing != null && !removing.isCompletedExceptionally()) {
        return removing;
      }
      removing = attempt;
      request = joining;
    }
    try {
      if (request == null) {
        attempt.complete(null);
      } else {
        if (!request.isDone()) { // else the delete is a pending write at once
          queues.kv.calls.pendingWrites().add(over);
        }
        lease.queueKeys().addRemoval(prefix, over);
        Recovery.whenDone(
            request,
            (queue, notJoined) ->
                Recovery.whenDone(delete(), (done, failure) -> finish.accept(failure), finish),
            finish);
      }
    } catch (Throwable thrown) {
      if (request != null && !request.isDone()) {
        mayAppear = true;
      }
      Recovery.run(finish, thrown);
    }
    return attempt;
  }

  private Reply<?> delete() {
    if (createRevision > 0) {
      Txn delete = Txn.when(exists()).then(Delete.key(key)).idempotent();
      return noteIfGone(queues.kv.commit(delete, inline, () -> deleteRepeated = true));
    }
    return mayAppear || mayExist ? queues.kv.delete(Delete.key(key).idempotent()) : Reply.of(null);
  }

  private void removed(boolean failed) {
    if (!failed && createRevision > 0) {
      queues.noteDeleted(lease, key, createRevision);
    }
    StrayKey left;
    synchronized (this) {
      if (failed) {
        removalFailed = true;
      }
      if (!isInDoubt()) { // else a request that is still under way could meet a new owner
        lease.queueKeys().releaseSlot(prefix, slot);
        slot = LeaseQueueKeys.NO_SLOT;
      } else if (stray == null && key != null) {
        stray = new StrayKey(queues, lease, key, mayAppear);
      }
      left = stray;
    }
    if (left != null) {
      queues.monitor(left);
      left.check();
    }
  }
}
