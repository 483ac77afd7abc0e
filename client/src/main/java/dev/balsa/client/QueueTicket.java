package dev.balsa.client;

import dev.balsa.client.Get.SortBy;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A client's place in a queue of keys, where it waits until it may hold a lock or become leader.
 * Each client puts a key {@code <name>/<lease id in hex>} under a lease; the oldest key is first. A
 * {@link QueuePolicy} decides which clients may proceed: the first one, several, or all readers.
 * The key layout is that of etcd's recipes, so etcd's clients can wait in the same queue.
 *
 * <p>Each ticket has a key of its own. If another ticket or client may use the same lease in this
 * queue, a random suffix is added to the key. Other clients order keys by revision, whatever their
 * names.
 */
final class QueueTicket {

  private static final String NO_LEASE = "etcdserver: requested lease not found";

  private final Kv kv;
  private final Watches watches;
  private final Bytes prefix;
  private final Lease lease;
  private final QueuePolicy policy;
  private final Reply<QueueTicket> first = new Reply<>();
  private volatile Bytes key;
  private Bytes value;
  private volatile long createRevision;

  /** Whether a request whose response was lost may have created the key. */
  private volatile boolean outcomeUnknown;

  /** Done when the latest request to take a place has been answered; null if there was none. */
  private volatile CompletableFuture<Void> enqueueDone;

  private Watcher watcher;
  private boolean released;

  QueueTicket(Kv kv, Watches watches, String name, Lease lease) {
    this(kv, watches, name, lease, QueuePolicy.exclusive());
  }

  QueueTicket(Kv kv, Watches watches, String name, Lease lease, QueuePolicy policy) {
    this.policy = policy;
    this.kv = kv;
    this.watches = watches;
    this.lease = lease;
    prefix = Bytes.of(name + "/");
    key = plainKey();
  }

  private Bytes plainKey() {
    return prefix.plus(Long.toHexString(lease.id()));
  }

  private Bytes uniqueKey() {
    return plainKey().plus("-" + Long.toHexString(UUID.randomUUID().getLeastSignificantBits()));
  }

  Bytes key() {
    return key;
  }

  Lease lease() {
    return lease;
  }

  /** The revision at which this place was taken. It increases from owner to owner. */
  long createRevision() {
    return createRevision;
  }

  /** A condition that is true while this place is held. */
  Compare heldCondition() {
    return Compare.createRevision(KeyRange.key(key)).equalTo(createRevision);
  }

  /**
   * Joins the queue. The reply completes when this place may proceed; cancelling it leaves the
   * queue.
   *
   * @param value the value to store under the key
   * @param wait false to leave the queue immediately if this place cannot proceed now; the reply is
   *     then null
   */
  Reply<QueueTicket> enter(Bytes value, boolean wait) {
    this.value = value;
    first.onCancel(this::leaveQuietly);
    if (!lease.lost().isCancelled()) { // a detached lease can hold the key until it expires
      // anyOf removes its callback from the lease when the waiting is over.
      var unused =
          CompletableFuture.anyOf(lease.lost(), first)
              .whenComplete((reason, ended) -> leaseEnded(reason));
    }
    var unusedEnqueue = lease.queueKeys().finished(prefix).thenRun(() -> enqueue(wait));
    return first;
  }

  private void leaseEnded(Object reason) {
    if (!first.isDone()) {
      fail(
          reason instanceof LeaseLostException lost
              ? lost
              : new LeaseLostException("the lease was closed by its owner", null));
    }
  }

  private void enqueue(boolean wait) {
    CompletableFuture<Void> response = new CompletableFuture<>();
    enqueueDone = response;
    if (first.isDone()) {
      response.complete(null);
      return;
    }
    boolean plain = lease.queueKeys().reservePlainKey(prefix, this);
    if (!plain) {
      key = uniqueKey();
    }
    createKey(
        !plain,
        failure -> {
          response.complete(null);
          if (failure != null) {
            fail(translateLeaseError(failure));
          } else {
            checkQueue(wait);
          }
        });
  }

  /**
   * @param ownIfFound whether an existing key can only be from an earlier attempt of this ticket
   * @param then receives the failure, or null
   */
  private void createKey(boolean ownIfFound, Consumer<Throwable> then) {
    Txn create =
        Txn.when(Compare.createRevision(KeyRange.key(key)).equalTo(0))
            .then(Put.of(key, value).withLease(lease))
            .orElse(Get.key(key));
    var unused =
        kv.commit(ownIfFound ? create.idempotent() : create)
            .whenComplete((result, failure) -> created(result, failure, ownIfFound, then));
  }

  private void created(
      TxnResult result, Throwable failure, boolean ownIfFound, Consumer<Throwable> then) {
    if (failure instanceof OutcomeUnknownException) {
      outcomeUnknown = true;
    }
    if (failure instanceof OutcomeUnknownException && !ownIfFound) {
      createKey(true, then);
    } else if (failure != null) {
      then.accept(failure);
    } else if (result.succeeded() || ownIfFound) {
      createRevision =
          result.succeeded()
              ? result.revision()
              : result.get(0).first().orElseThrow().createRevision();
      then.accept(null);
    } else { // another client uses the lease in this queue
      key = uniqueKey();
      createKey(true, then);
    }
  }

  /** Translates a missing lease: the server may know of the loss before the client reports it. */
  private static Throwable translateLeaseError(Throwable failure) {
    return NO_LEASE.equals(failure.getMessage())
        ? new LeaseLostException(failure.getMessage(), failure)
        : failure;
  }

  /**
   * Ties a derived reply to this place: cancelling it leaves the queue, even if the place has just
   * been granted.
   */
  <T> Reply<T> tie(Reply<T> source) {
    source.onCancel(
        () -> {
          if (!first.cancel(true)) {
            leaveQuietly();
          }
        });
    source.cancelHasNoEffect();
    return source;
  }

  private void checkQueue(boolean wait) {
    checkQueue(wait, false);
  }

  /**
   * @param all whether to read all keys before this one, because there are keys of other queues
   *     among them
   */
  private void checkQueue(boolean wait, boolean all) {
    if (first.isDone()) { // cancelled or failed, which also removes the key
      return;
    }
    Get before = policy.read(Get.prefix(prefix).descending(SortBy.CREATE_REVISION));
    before = before.createdWithin(0, createRevision - 1);
    Txn checkQueue = Txn.of(Get.key(key), all ? before.limit(0) : before);
    var unusedCheck =
        kv.commit(checkQueue)
            .whenComplete(
                (result, failure) -> {
                  if (failure != null) {
                    fail(failure);
                  } else {
                    decide(result, wait, all);
                  }
                });
  }

  private void decide(TxnResult result, boolean wait, boolean all) {
    List<KeyValue> read = result.get(1).kvs();
    List<KeyValue> before = QueueKeys.own(read, prefix);
    if (before.size() < read.size() && !all) {
      checkQueue(wait, true);
      return;
    }
    Optional<KeyValue> mine = result.get(0).first();
    Optional<Watch> awaited = policy.awaited(before, prefix);
    boolean kept = mine.isPresent() && mine.get().createRevision() == createRevision;
    if (!kept) {
      fail(new LeaseLostException("key " + key + " was deleted", null));
    } else if (awaited.isEmpty()) {
      first.complete(this);
    } else if (wait) {
      waitFor(awaited.get(), result.revision());
    } else {
      // Complete only after the key is removed, so that the caller's next attempt does not find it.
      var unused = left().thenRun(() -> first.complete(null));
    }
  }

  private synchronized void waitFor(Watch others, long seenRevision) {
    if (released) {
      return;
    }
    watcher =
        watches.listen(
            others.fromRevision(seenRevision + 1).deletesOnly(),
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                recheckQueue();
              }

              @Override
              public void onEnd(RuntimeException reason) {
                if (reason instanceof CompactedException) {
                  recheckQueue();
                } else {
                  fail(reason);
                }
              }
            });
  }

  private void recheckQueue() {
    synchronized (this) {
      if (released || watcher == null) {
        return;
      }
      watcher.close();
      watcher = null;
    }
    checkQueue(true);
  }

  private void fail(Throwable reason) {
    if (first.completeExceptionally(reason)) {
      leaveQuietly();
    }
  }

  private void leaveQuietly() {
    var unused = left();
  }

  /** Leaves the queue; completes normally even if that fails. */
  private CompletableFuture<Void> left() {
    return leave()
        .exceptionally(
            failure -> {
              System.getLogger(QueueTicket.class.getName())
                  .log(
                      System.Logger.Level.DEBUG,
                      "failed to delete queue key; it is deleted when its lease expires",
                      failure);
              return null;
            });
  }

  /**
   * Leaves the queue, if the key is still this one's. If the servers do not answer, the reply fails
   * and the client keeps trying until the lease is over.
   */
  Reply<Void> leave() {
    synchronized (this) {
      released = true;
      if (watcher != null) {
        watcher.close();
        watcher = null;
      }
    }
    CompletableFuture<Void> request = enqueueDone;
    return request == null
        ? Reply.of(null)
        : lease.queueKeys().remove(prefix, this, request, this::removeKey);
  }

  private Reply<?> removeKey() {
    return createRevision > 0 || outcomeUnknown ? kv.commit(removal()) : Reply.of(null);
  }

  private Txn removal() {
    Delete mine = Delete.key(key);
    return (createRevision == 0 ? Txn.of(mine) : Txn.when(heldCondition()).then(mine)).idempotent();
  }
}
