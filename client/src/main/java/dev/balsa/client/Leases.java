package dev.balsa.client;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseLeasesRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseStatus;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.LeaseTimeToLiveResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.client.engine.call.RetrySafety;
import dev.balsa.client.env.RetriedFunction;
import java.time.Duration;
import java.util.List;

/**
 * Grants and manages leases. A key that is attached to a lease is deleted when the lease ends, for
 * example because its owner died. Thread-safe.
 *
 * <pre>{@code
 * try (Lease lease = client.leases().grant(Duration.ofSeconds(10)).await()) {   // kept alive
 *   lease.put("workers/7", "busy").await();
 * }                                                                             // and gone with its keys
 * long id = client.leases().grantUnattended(Duration.ofHours(1)).await();       // ends by itself
 * client.kv().put(Put.of("note", "back in an hour").withLease(id)).await();
 * }</pre>
 */
public final class Leases {

  private final Calls calls;
  private final KeyPrefix keys;
  private final Kv kv;
  private final LeaseRenewer renewer;

  Leases(Calls calls, KeyPrefix keys, Kv kv, LeaseRenewer renewer) {
    this.calls = calls;
    this.keys = keys;
    this.kv = kv;
    this.renewer = renewer;
  }

  /**
   * Grants a lease and keeps it alive until it is revoked, closed, detached or lost.
   *
   * @param ttl how long the lease lasts without renewals, rounded up to whole seconds; the server
   *     may grant more
   */
  public Reply<Lease> grant(Duration ttl) {
    RetriedFunction.refuseWrite();
    return renewer.request(requested -> grant(ttl, requested));
  }

  private Reply<Lease> grant(Duration ttl, Timestamp requested) {
    // A grant may be retried: if its response is lost, or comes after the caller has cancelled, the
    // lease is not renewed and expires.
    return calls.unary(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(seconds(ttl)).build(),
        RetrySafety.REPEATABLE,
        granted -> kept(granted.getID(), granted.getTTL(), granted.getTTL(), requested, true),
        Lease::detach);
  }

  /** Grants a lease that is not kept alive, and returns its id. */
  public Reply<Long> grantUnattended(Duration ttl) {
    return calls.unary(
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrantRequest.newBuilder().setTTL(seconds(ttl)).build(),
        RetrySafety.REPEATABLE,
        LeaseGrantResponse::getID);
  }

  /** Grants a lease of an {@link ExpiryLeasePool}, bypassing the request queue. */
  static Reply<Long> grantPooled(Calls calls, long ttlSeconds) {
    LeaseGrantRequest.Builder request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds);
    WireExtension.POOLED_LEASE.set(request, 1);
    return calls.unary(
        LeaseGrpc.getLeaseGrantMethod(),
        request.build(),
        RetrySafety.REPEATABLE,
        LeaseGrantResponse::getID,
        unclaimed -> {}); // it expires
  }

  /**
   * Keeps an existing lease alive, which another client may have granted. The reply fails with
   * {@link LeaseLostException} if there is no such lease.
   */
  public Reply<Lease> keep(long id) {
    return renewer.request(requested -> keep(id, requested));
  }

  private Reply<Lease> keep(long id, Timestamp requested) {
    return calls.unary(
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
        RetrySafety.READ,
        left -> {
          if (left.getTTL() < 0) {
            throw new LeaseLostException("lease not found: " + Long.toHexString(id), null);
          }
          return kept(id, left.getGrantedTTL(), left.getTTL(), requested, false);
        },
        Lease::detach);
  }

  private Lease kept(
      long id, long ttlSeconds, long remainingSeconds, Timestamp requested, boolean granted) {
    Lease lease = new Lease(this, kv, renewer, id, ttlSeconds, granted);
    lease.begin(requested, remainingSeconds);
    return lease;
  }

  /** Revokes a lease, which deletes its keys. */
  public Reply<Header> revoke(long id) {
    return revoke(calls, id);
  }

  static Reply<Header> revoke(Calls calls, long id) {
    return revoke(calls, id, RetrySafety.IDEMPOTENT);
  }

  static Reply<Header> revoke(Calls calls, long id, RetrySafety safety) {
    return calls.unary(
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseRevokeRequest.newBuilder().setID(id).build(),
        safety,
        response -> Header.of(response.getHeader()));
  }

  /** Returns the remaining time of a lease, and its keys. */
  public Reply<LeaseInfo> info(long id) {
    return calls.unary(
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(),
        RetrySafety.READ,
        this::info);
  }

  private LeaseInfo info(LeaseTimeToLiveResponse left) {
    List<Bytes> seen = left.getKeysList().stream().filter(keys::sees).map(keys::seen).toList();
    return new LeaseInfo(left.getID(), left.getTTL(), left.getGrantedTTL(), seen);
  }

  /** Returns the ids of all leases. */
  public Reply<List<Long>> list() {
    return calls.unary(
        LeaseGrpc.getLeaseLeasesMethod(),
        LeaseLeasesRequest.getDefaultInstance(),
        RetrySafety.READ,
        all -> all.getLeasesList().stream().map(LeaseStatus::getID).toList());
  }

  static long seconds(Duration ttl) {
    return ttl.plusSeconds(1).minusNanos(1).toSeconds();
  }
}
