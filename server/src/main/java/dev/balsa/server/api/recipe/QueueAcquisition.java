package dev.balsa.server.api.recipe;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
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
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Acquires a lock or an election for one participant, and waits for it in a queue. Thread-safe;
 * used once.
 *
 * <p>The rules are those of etcd's concurrency package, so that both can compete for one name.
 * Unlike there, a call also writes a key that its lease has already. The delete for an earlier,
 * cancelled call may still be under way on any member, and the write makes it miss. {@link
 * GrantedKeys} has the exception.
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

  /** Guarded by this: the current wait; null if there is none. */
  private KeyWatch waiting;

  /** Guarded by this: null until the key exists. */
  private Place place;

  /** Guarded by this: whether this call created the key; false if it existed before. */
  private boolean created;

  /** Guarded by this: the key's last change when this call entered. */
  private long modRevision;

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
   * Renews the lease that the server granted for a waiting call; must always be called by the same
   * thread.
   */
  public void tick(long nowNanos) {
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

  /** The call is answered with success, so it will not {@link #leave}. */
  public synchronized void granted() {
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
      place = entered;
      created = isNew;
      modRevision = kv.modRevision();
      alreadyLeft = left;
    }
    if (alreadyLeft) {
      abandon(entered, isNew);
      throw EtcdError.CANCELED.asException();
    }
    return entered;
  }

  /** Waits until all earlier participants are gone; returns the place unchanged. */
  public CompletableFuture<Place> whenFirst(Place mine) {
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
                    : whenGone(before).thenCompose(gone -> whenFirst(mine)));
  }

  private CompletableFuture<?> whenGone(OpResult.RangeResult before) {
    KeyWatch watch = KeyWatch.deletion(calls, before.kvs().get(0).key(), before.revision() + 1);
    synchronized (this) {
      if (!left) {
        waiting = watch;
        return watch.first();
      }
    }
    watch.close();
    return watch.first();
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
                throw gone.asException();
              }
              KeyValue kv = own.kvs().get(0);
              if (kv.createRevision() != mine.createRevision()) {
                // Other calls with this lease have given up its place, and taken a later one.
                Place later =
                    new Place(mine.key(), kv.createRevision(), mine.leaseId(), own.revision());
                return whenFirst(later).thenCompose(first -> present(first, gone));
              }
              return kv.modRevision() == modRevision()
                  ? CompletableFuture.completedFuture(mine.at(own.revision()))
                  : claim(mine, gone);
            });
  }

  /**
   * Another call with this lease has written the key since, and may still delete its version. No
   * call deletes the version written here, because the other one may have been answered with the
   * lock too.
   */
  private CompletableFuture<Place> claim(Place mine, EtcdError gone) {
    synchronized (this) {
      if (left) {
        throw EtcdError.CANCELED.asException();
      }
    }
    ByteString key = ByteString.copyFrom(mine.key());
    TxnRequest claim =
        TxnRequest.newBuilder()
            .addCompare(createdAt(key, mine.createRevision()))
            .addSuccess(touch(key))
            .build();
    return calls
        .txn(claim)
        .thenCompose(
            result ->
                result.succeeded()
                    ? CompletableFuture.completedFuture(mine.at(result.revision()))
                    : present(mine, gone));
  }

  /**
   * Gives up: stops waiting and deletes the key, now or as soon as it exists. The client's token
   * may have expired and its permissions may have been revoked, so the server deletes what it wrote
   * for this call with its own permissions.
   */
  public void leave() {
    KeyWatch watch;
    Place given;
    boolean mayRelease;
    long lease;
    synchronized (this) {
      left = true;
      watch = waiting;
      given = place;
      mayRelease = created || watch != null;
      lease = ownLease;
    }
    if (watch != null) {
      watch.close();
    }
    if (lease != 0) {
      cleanUps.start(reply -> calls.revokeOwnLease(lease, reply));
    } else if (given != null) {
      abandon(given, mayRelease);
    }
  }

  /**
   * Deletes the key unless it was written since this call entered.
   *
   * @param mayRelease false if another call with this lease may have acquired the lock before this
   *     one entered, as a retry does that overtakes its original
   */
  private void abandon(Place entered, boolean mayRelease) {
    ByteString key = ByteString.copyFrom(entered.key());
    Compare unchanged = modifiedAt(key, modRevision());
    TxnRequest delete =
        resignation(key, entered.createRevision()).toBuilder().setCompare(0, unchanged).build();
    TxnRequest request = mayRelease ? delete : unlessFirst(entered, delete);
    cleanUps.start(reply -> calls.cleanUp(request, reply));
  }

  private TxnRequest unlessFirst(Place mine, TxnRequest request) {
    Compare.Builder noneIsOlder =
        createdAt(ByteString.copyFrom(prefix), mine.createRevision() - 1).toBuilder()
            .setRangeEnd(ByteString.copyFrom(KeyRange.prefix(prefix).end()))
            .setResult(Compare.CompareResult.GREATER);
    return TxnRequest.newBuilder()
        .addCompare(noneIsOlder)
        .addFailure(RequestOp.newBuilder().setRequestTxn(request))
        .build();
  }

  /** A transaction that deletes a key if it is still the one created at that revision. */
  public static TxnRequest resignation(ByteString key, long createRevision) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, createRevision))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
        .build();
  }

  /**
   * A transaction that changes the value of a key if it is still the one created at that revision.
   *
   * @param leaseId the key's lease from now on; 0 to keep its lease
   */
  public static TxnRequest proclamation(
      ByteString key, long createRevision, ByteString value, long leaseId) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, createRevision))
        .addSuccess(
            leaseId == 0
                ? RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setIgnoreLease(true))
                    .build()
                : put(key, value, leaseId))
        .build();
  }

  /** The read that finds the owner of a name. */
  static Op.Range owner(byte[] prefix) {
    return new Op.Range(
        KeyRange.prefix(prefix),
        1,
        0,
        SortOrder.ASCEND,
        SortTarget.CREATE,
        false,
        false,
        0,
        0,
        0,
        0);
  }

  private static Compare modifiedAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(revision)
        .build();
  }

  private static Compare createdAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  private static RequestOp touch(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder().setKey(key).setIgnoreValue(true).setIgnoreLease(true))
        .build();
  }

  private static RequestOp put(ByteString key, ByteString value, long leaseId) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(leaseId))
        .build();
  }
}
