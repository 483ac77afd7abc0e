package dev.balsa.server.api.recipe;

import static dev.balsa.server.api.recipe.QueueRequests.createdAt;
import static dev.balsa.server.api.recipe.QueueRequests.modifiedAt;
import static dev.balsa.server.api.recipe.QueueRequests.put;
import static dev.balsa.server.api.recipe.QueueRequests.touch;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.SortTarget;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.DeleteMonitor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Acquires a lock or an election for one participant, and waits for it in a queue. Thread-safe;
 * used once.
 *
 * <p>The rules are those of etcd's concurrency package, so that both can compete for one name. But
 * several calls with one lease share a key, and the delete for a cancelled one may be under way on
 * any member. {@code LockModelTest} enumerates what these rules make of that:
 *
 * <ol>
 *   <li>A call is granted only a version of the key that no other call can delete. So it writes a
 *       key that exists already, and again at its turn if the key has changed. {@link GrantedKeys}
 *       has the exception.
 *   <li>A key behind another one has not been granted, so a cancelled call deletes it, even if
 *       another call wrote it. The call cannot know whether the other writer is still alive.
 *   <li>A call that has found its key in the queue takes a new place if that key is deleted for
 *       another call.
 *   <li>A client that deletes the key withdraws all calls that have entered. As in etcd, they fail
 *       at their turn, unless a later call has created the key again.
 * </ol>
 */
public final class QueueAcquisition {

  /**
   * A participant's place in the queue for a name.
   *
   * @param key the participant's own key
   * @param createRevision the revision at which the key was created; decides the order in the
   *     queue, and serves as a fencing token for what the owner does elsewhere
   * @param leaseId the lease that keeps the place
   * @param revision the revision for the header of the answer
   */
  public record Place(byte[] key, long createRevision, long leaseId, long revision) {

    Place at(long newRevision) {
      return new Place(key, createRevision, leaseId, newRevision);
    }
  }

  /** Time to live of the lease that the server grants to a participant without one. */
  private static final long OWN_LEASE_SECONDS = 60;

  private static final long RENEWAL_NANOS = OWN_LEASE_SECONDS * 1_000_000_000L / 3;

  /** A larger value is written again instead of being sent twice. */
  private static final int MAX_COMPARED_BYTES = 4 << 10;

  private final ReplicaCalls calls;
  private final CleanUpRetries cleanUps;
  private final GrantedKeys granted;
  private final byte[] prefix;

  /** Guarded by this: completed to end the current wait; null until the call has waited. */
  private CompletableFuture<Boolean> waiting;

  /** Guarded by this: completed by the next {@link #tick}; null if nothing waits for that. */
  private CompletableFuture<Void> nextTick;

  /** Guarded by this: null until the key exists. */
  private Place place;

  /** Guarded by this: the create revision of the call's first place. */
  private long firstRevision;

  /** Guarded by this: null until the key is known. */
  private DeleteMonitor.Subscription deletes;

  /** Guarded by this: whether the key cannot have been granted before this call entered. */
  private boolean ungranted;

  /**
   * Guarded by this: the key's last change when this call entered; 0 if it only follows the key.
   */
  private long modRevision;

  /** Guarded by this: the value for a new place; null unless the call has found another's key. */
  private ByteString repeatedValue;

  /**
   * Guarded by this: the lease that the server granted for this call; 0 if the client has its own.
   */
  private long ownLease;

  /** Guarded by this: whether the participant has given up. */
  private boolean left;

  /** Used by one thread: when the server's lease was last renewed, if ever. */
  private long renewedNanos;

  private boolean everRenewed;

  /**
   * @param name the name of the lock or election
   */
  public QueueAcquisition(
      ReplicaCalls calls, CleanUpRetries cleanUps, GrantedKeys granted, ByteString name) {
    this.granted = granted;
    this.cleanUps = cleanUps;
    this.calls = calls;
    this.prefix = prefix(name);
  }

  /** The length of the name of the lock or election. */
  public int nameBytes() {
    return prefix.length - 1;
  }

  /** The prefix of the keys of all participants. */
  static byte[] prefix(ByteString name) {
    return name.concat(ByteString.copyFromUtf8("/")).toByteArray();
  }

  /**
   * Takes a place in the queue; returns the existing one if this lease has one already.
   *
   * @param leaseId the lease that keeps the place; 0 to grant a new one, which {@link #tick} renews
   * @param value the value of the key, or null once the call has ended
   * @param keepsValue whether an existing key keeps its value
   */
  public CompletableFuture<Place> enter(
      long leaseId, Supplier<ByteString> value, boolean keepsValue) {
    CompletableFuture<Long> lease =
        leaseId != 0
            ? CompletableFuture.completedFuture(leaseId)
            : calls.grantLease(OWN_LEASE_SECONDS).thenApply(this::owns);
    return lease.thenCompose(id -> enterWith(id, value.get(), keepsValue));
  }

  private long owns(long leaseId) {
    synchronized (this) {
      if (!left) {
        ownLease = leaseId;
        return leaseId;
      }
    }
    cleanUps.start(reply -> calls.revokeOwnLease(leaseId, reply));
    throw EtcdError.CANCELED.asException();
  }

  /**
   * Renews the lease that the server granted for a waiting call, and repeats a write that had no
   * space; must always be called by the same thread.
   */
  public void tick(long nowNanos) {
    CompletableFuture<Void> due;
    synchronized (this) {
      due = nextTick;
      nextTick = null;
    }
    if (due != null) {
      due.complete(null);
    }
    long lease = ownLease();
    if (lease != 0 && (!everRenewed || nowNanos - renewedNanos >= RENEWAL_NANOS)) {
      everRenewed = true;
      renewedNanos = nowNanos;
      CompletableFuture<Void> unused = calls.renewLease(lease);
    }
  }

  private synchronized long modRevision() {
    return modRevision;
  }

  private synchronized long ownLease() {
    return ownLease;
  }

  private CompletableFuture<Place> enterWith(long leaseId, ByteString value, boolean keepsValue) {
    if (value == null) {
      throw EtcdError.CANCELED.asException();
    }
    byte[] suffix = Long.toHexString(leaseId).getBytes(StandardCharsets.UTF_8);
    ByteString key = ByteString.copyFrom(prefix).concat(ByteString.copyFrom(suffix));
    subscribe(key);
    RequestOp get =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)).build();
    TxnRequest.Builder enter =
        TxnRequest.newBuilder().addSuccess(put(key, value, leaseId)).addSuccess(get);
    if (keepsValue) {
      enter.addCompare(createdAt(key, 0)).addFailure(touch(key)).addFailure(get);
    }
    long held = granted.modRevisionOf(key);
    if (held == 0 || value.size() > MAX_COMPARED_BYTES) {
      return calls
          .txn(enter.build())
          .thenApply(result -> entered(key, leaseId, result, /* wrote= */ true));
    }
    TxnRequest.Builder again =
        TxnRequest.newBuilder()
            .addCompare(modifiedAt(key, held))
            .addSuccess(get)
            .addFailure(RequestOp.newBuilder().setRequestTxn(enter))
            .addFailure(get);
    if (!keepsValue) {
      again.addCompare(
          Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.VALUE).setValue(value));
    }
    return calls
        .txn(again.build())
        .thenApply(result -> entered(key, leaseId, result, !result.succeeded()));
  }

  private synchronized void subscribe(ByteString key) {
    if (deletes == null && !left) {
      deletes = calls.memberApi().watches().deleteMonitor().subscribe(key.toByteArray());
    }
  }

  private synchronized boolean isWithdrawn() {
    return deletes.byClientSince(firstRevision);
  }

  /** The call is answered with success, so it will not {@link #leave}. */
  public synchronized void granted() {
    deletes.close();
    granted.add(ByteString.copyFrom(place.key()), modRevision);
  }

  private Place entered(ByteString key, long leaseId, OpResult.TxnResult result, boolean wrote) {
    OpResult.RangeResult own =
        (OpResult.RangeResult) result.results().get(result.results().size() - 1);
    KeyValue kv = own.kvs().get(0);
    boolean isNew = wrote && kv.version() == 1;
    // etcd answers with the revision at which it has found an existing key.
    long revision = wrote && !isNew ? result.revision() - 1 : result.revision();
    Place entered = new Place(key.toByteArray(), kv.createRevision(), leaseId, revision);
    boolean alreadyLeft;
    synchronized (this) {
      if (place == null) {
        firstRevision = kv.createRevision();
      }
      place = entered;
      ungranted = isNew;
      modRevision = kv.modRevision();
      if (!isNew) {
        repeatedValue = ByteString.copyFrom(kv.value());
      }
      alreadyLeft = left;
    }
    if (alreadyLeft) {
      abandon();
      throw EtcdError.CANCELED.asException();
    }
    return entered;
  }

  /**
   * Waits until all earlier participants are gone, or the key itself; returns the place unchanged.
   * {@link #verifyExists} has to follow.
   */
  public CompletableFuture<Place> whenFirst(Place mine) {
    return whenFirst(mine, mine.revision());
  }

  /**
   * @param seenRevision up to which the key is taken to exist
   */
  private CompletableFuture<Place> whenFirst(Place mine, long seenRevision) {
    Op.Range youngestBefore =
        new Op.Range(
            KeyRange.prefix(prefix),
            1,
            0,
            SortOrder.DESCEND,
            SortTarget.CREATE,
            true,
            false,
            0,
            0,
            0,
            mine.createRevision() - 1);
    return calls
        .read(youngestBefore)
        .thenCompose(
            before ->
                before.kvs().isEmpty()
                    ? CompletableFuture.completedFuture(mine)
                    : whenGone(before, mine, seenRevision)
                        .thenCompose(
                            isOwn ->
                                isOwn && !isWithdrawn()
                                    ? CompletableFuture.completedFuture(mine)
                                    : whenFirst(mine, before.revision())));
  }

  /** Completes with whether the deleted key is this call's own, which a repeated call watches. */
  private CompletableFuture<Boolean> whenGone(
      OpResult.RangeResult before, Place mine, long seenRevision) {
    CompletableFuture<Boolean> gone = new CompletableFuture<>();
    boolean repeated;
    synchronized (this) {
      requireOpen();
      waiting = gone;
      ungranted = true;
      repeated = repeatedValue != null && !isWithdrawn();
    }
    KeyWatch.deletion(calls, before.kvs().get(0).key(), before.revision() + 1)
        .forward(event -> false, gone);
    if (repeated) {
      KeyWatch.deletion(calls, mine.key(), seenRevision + 1).forward(Objects::nonNull, gone);
    }
    return gone;
  }

  private synchronized void requireOpen() {
    if (left) {
      throw EtcdError.CANCELED.asException();
    }
  }

  /**
   * Checks that the place still exists: its lease may have expired during the wait. A lease that
   * the server granted is renewed for its full time, because the client has to keep it alive from
   * now on.
   *
   * @param gone the error if it no longer exists
   */
  public CompletableFuture<Place> verifyExists(Place mine, EtcdError gone) {
    return hasWaited() && ownLease() != 0
        ? calls.renewLease(ownLease()).thenCompose(done -> present(mine, gone))
        : present(mine, gone);
  }

  private synchronized boolean hasWaited() {
    return waiting != null;
  }

  private CompletableFuture<Place> present(Place mine, EtcdError gone) {
    return calls
        .read(Op.Range.of(KeyRange.single(mine.key()), 0))
        .thenCompose(
            own -> {
              if (own.kvs().isEmpty()) {
                return enterAgain(mine, gone);
              }
              KeyValue kv = own.kvs().get(0);
              if (kv.createRevision() != mine.createRevision()) {
                return whenFirst(follow(kv, mine, own.revision()))
                    .thenCompose(first -> present(first, gone));
              }
              return kv.modRevision() == modRevision()
                  ? CompletableFuture.completedFuture(mine.at(own.revision()))
                  : claim(mine, gone);
            });
  }

  private CompletableFuture<Place> enterAgain(Place mine, EtcdError gone) {
    ByteString value;
    synchronized (this) {
      requireOpen();
      value = deletes.byServerSince(mine.createRevision()) && !isWithdrawn() ? repeatedValue : null;
    }
    if (value == null) {
      throw gone.asException();
    }
    return enterWith(mine.leaseId(), value, /* keepsValue= */ true)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    is(EtcdError.LEASE_NOT_FOUND, failure) ? gone.asException() : failure))
        // A withdrawal may have overtaken the write, and found no key to delete.
        .thenCompose(
            again ->
                isWithdrawn()
                    ? CompletableFuture.failedFuture(gone.asException())
                    : whenFirst(again))
        .thenCompose(first -> present(first, gone));
  }

  /** Other calls with this lease have given up its place, and taken a later one. */
  private synchronized Place follow(KeyValue later, Place mine, long revision) {
    requireOpen();
    place = new Place(mine.key(), later.createRevision(), mine.leaseId(), revision);
    modRevision = 0;
    repeatedValue = ByteString.copyFrom(later.value());
    return place;
  }

  private static boolean is(EtcdError error, Throwable failure) {
    return error.is(Status.fromThrowable(failure));
  }

  /**
   * Another call with this lease has written the key since, and may still delete its version. No
   * call deletes the version written here, because the other one may have been answered with the
   * lock too. While the store is full, the call keeps its turn and waits.
   */
  private CompletableFuture<Place> claim(Place mine, EtcdError gone) {
    requireOpen();
    ByteString key = ByteString.copyFrom(mine.key());
    TxnRequest claim =
        TxnRequest.newBuilder()
            .addCompare(createdAt(key, mine.createRevision()))
            .addSuccess(touch(key))
            .build();
    return calls
        .txn(claim)
        .thenApply(result -> result.succeeded() ? mine.at(result.revision()) : null)
        .exceptionallyCompose(
            failure ->
                is(EtcdError.NO_SPACE, failure)
                    ? awaitTick().thenApply(tick -> null)
                    : CompletableFuture.failedFuture(failure))
        .thenCompose(
            claimed ->
                claimed != null ? CompletableFuture.completedFuture(claimed) : present(mine, gone));
  }

  private synchronized CompletableFuture<Void> awaitTick() {
    nextTick = new CompletableFuture<>();
    return nextTick;
  }

  /**
   * Gives up: stops waiting and deletes the key, now or as soon as it exists. The client's token
   * may have expired and its permissions may have been revoked, so the server deletes what it wrote
   * for this call with its own permissions.
   */
  public void leave() {
    CompletableFuture<Boolean> wait;
    boolean entered;
    long lease;
    synchronized (this) {
      left = true;
      if (deletes != null) {
        deletes.close();
      }
      wait = waiting;
      entered = place != null;
      lease = ownLease;
    }
    if (wait != null) {
      wait.completeExceptionally(EtcdError.CANCELED.asException());
    }
    if (lease != 0) {
      cleanUps.start(reply -> calls.revokeOwnLease(lease, reply));
    } else if (entered) {
      abandon();
    }
  }

  private void abandon() {
    TxnRequest request;
    synchronized (this) {
      request =
          QueueRequests.abandonment(
              prefix,
              ByteString.copyFrom(place.key()),
              place.createRevision(),
              ungranted ? modRevision : 0);
    }
    cleanUps.start(reply -> calls.cleanUp(request, reply));
  }
}
