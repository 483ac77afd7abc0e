package dev.balsa.client;

import dev.balsa.api.PutRequest;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A request to store a value under a key. Immutable: each method returns a new instance.
 *
 * <pre>{@code
 * Put.of("session", "alive").withLease(lease)
 * }</pre>
 */
public final class Put implements Op {

  private final PutRequest request;
  private final boolean idempotent;

  /** 0 for none. */
  private final long ttlSeconds;

  /** Whether it keeps the lease in a transaction that requires the key to exist. */
  private final boolean ofRecord;

  /** Adds to this value what an update keeps of a stored one; null if it keeps nothing. */
  private final @Nullable UnaryOperator<Bytes> merge;

  private Put(
      PutRequest request,
      boolean idempotent,
      long ttlSeconds,
      boolean ofRecord,
      @Nullable UnaryOperator<Bytes> merge) {
    this.merge = merge;
    if (ttlSeconds > 0 && (request.getLease() != 0 || request.getIgnoreLease())) {
      throw new IllegalArgumentException("a put cannot have both a lease and a time to live");
    }
    this.ttlSeconds = ttlSeconds;
    this.request = request;
    this.ofRecord = ofRecord;
    this.idempotent = idempotent;
  }

  /** Stores this value under this key. */
  public static Put of(String key, String value) {
    return of(Bytes.of(key), Bytes.of(value));
  }

  /** Stores this value under this key. */
  public static Put of(Bytes key, Bytes value) {
    return new Put(
        PutRequest.newBuilder().setKey(key.toByteString()).setValue(value.toByteString()).build(),
        false,
        0,
        false,
        null);
  }

  /** Attaches the key to a lease: it is deleted when the lease ends. */
  public Put withLease(Lease lease) {
    return withLease(lease.id());
  }

  /** Attaches the key to the lease with this id; 0 for none. */
  public Put withLease(long lease) {
    return new Put(
        request.toBuilder().setLease(lease).build(), idempotent, ttlSeconds, false, merge);
  }

  /**
   * Deletes the key after a time to live, unless it is put again before. Also works in a {@link
   * Txn}:
   *
   * <pre>{@code
   * Put seen = Put.of("seen/42", "").withTtl(Duration.ofDays(1));
   * Txn once = Txn.when(Compare.absent("seen/42")).then(seen, Put.of("orders/42", "paid"));
   * }</pre>
   *
   * <p>The time counts from when the client sends the request, after any wait in its queue. A key
   * never expires early, and its lease lasts at most 1 % longer than asked: 1 s for short times,
   * and 60 s for long ones. If the way to the server repeatedly takes longer than that lease, the
   * client adds that time.
   *
   * <p>On Balsa, the time also passes while the cluster is down or the key is in a backup. Members
   * measure that with their wall clocks, so one that is ahead ends the key early after an outage.
   *
   * <p>Up to 100 keys with nearly the same deadline share a lease, so do not revoke or renew it, or
   * attach other keys. Balsa revokes it when it has no keys left. etcd keeps it until it expires,
   * so there the leases of keys that you overwrite add up for as long as their time to live.
   *
   * @param ttl rounded up to whole seconds; servers have a minimum, usually 2 s
   * @throws IllegalArgumentException if the time is not positive, or the put has a lease
   */
  public Put withTtl(Duration ttl) {
    return withTtlSeconds(ExpiryLeasePool.seconds(ttl));
  }

  Put withTtlSeconds(long seconds) {
    return new Put(request, idempotent, seconds, false, merge);
  }

  /** Marks the put as that of {@link SharedMap#putOp}. */
  Put ofRecord(@Nullable UnaryOperator<Bytes> merge) {
    return new Put(request, idempotent, ttlSeconds, ttlSeconds == 0, merge);
  }

  /** Returns the transaction that runs this put unless its key exists, and succeeds only then. */
  Txn ifAbsent() {
    return Txn.when(Compare.createRevision(KeyRange.key(key())).equalTo(0)).then(this);
  }

  /** Returns the put to run if its key exists. Only such a key can keep its lease. */
  Put asUpdate() {
    return ofRecord ? keepingLease() : this;
  }

  Bytes key() {
    return Bytes.from(request.getKey());
  }

  boolean merges() {
    return merge != null;
  }

  /** Returns the put that replaces this stored value. */
  Put mergedInto(Bytes stored) {
    PutRequest merged = request.toBuilder().setValue(merge.apply(stored).toByteString()).build();
    return new Put(merged, idempotent, ttlSeconds, ofRecord, null);
  }

  /** Replaces the time to live by a lease that lasts as long. */
  Put expiringWith(long lease) {
    return withTtlSeconds(0).withLease(lease);
  }

  long ttlSeconds() {
    return ttlSeconds;
  }

  /** Includes the previous value in the result. */
  public Put returningPrevious() {
    return new Put(
        request.toBuilder().setPrevKv(true).build(), idempotent, ttlSeconds, ofRecord, merge);
  }

  /** Keeps the current value of the key. The given value must be empty. */
  public Put keepingValue() {
    return new Put(
        request.toBuilder().setIgnoreValue(true).build(), idempotent, ttlSeconds, ofRecord, merge);
  }

  /** Keeps the current lease of the key. {@link #withLease} must not be set. */
  public Put keepingLease() {
    return new Put(
        request.toBuilder().setIgnoreLease(true).build(), idempotent, ttlSeconds, ofRecord, merge);
  }

  /**
   * Marks the request as safe to repeat, so that the client may resend it when a response is lost.
   * The key's version and revision may then increase twice.
   *
   * <p>You need this only where writes do not take effect exactly once; see {@link Kv}.
   */
  public Put idempotent() {
    return new Put(request, true, ttlSeconds, ofRecord, merge);
  }

  boolean isIdempotent() {
    return idempotent;
  }

  PutRequest request() {
    return request;
  }
}
