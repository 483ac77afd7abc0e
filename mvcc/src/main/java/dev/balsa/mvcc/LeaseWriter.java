package dev.balsa.mvcc;

import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import java.nio.ByteBuffer;
import java.util.List;

/** Changes leases in the table, the open batch and the state hash alike. Apply thread only. */
record LeaseWriter(LeaseTable leases, Batch batch, StateHash hash) {

  void grant(long id, long ttlSeconds) {
    TxnCheck.checkNewLease(id, leases);
    put(new Lease(id, ttlSeconds, 0), 0, 0);
  }

  void checkpoint(long id, long remainingTtlSeconds) {
    put(new Lease(id, require(id).ttlSeconds(), remainingTtlSeconds), 0, 0);
  }

  void stamp(long id, long stamp) {
    put(require(id), stamp, leases.date(id));
  }

  /** Leaves the hash alone, because members of release 0.3.0 keep no dates. */
  void date(long id, long date) {
    write(require(id), leases.stamp(id), date);
  }

  /** Removes a lease and returns its keys, which the caller has to delete. */
  List<byte[]> revoke(long id) {
    require(id);
    List<byte[]> keys = leases.remove(id);
    batch.delete(Space.LEASE, keyOf(id));
    hash.leaseRevoked(id);
    return keys;
  }

  private Lease require(long id) {
    Lease lease = leases.get(id);
    if (lease == null) {
      throw TxnCheck.leaseNotFound(id);
    }
    return lease;
  }

  private void put(Lease lease, long stamp, long date) {
    write(lease, stamp, date);
    hash.lease(lease);
  }

  private void write(Lease lease, long stamp, long date) {
    leases.set(lease, stamp, date);
    batch.put(Space.LEASE, keyOf(lease.id()), lease.wire(stamp, date));
  }

  private static byte[] keyOf(long id) {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }
}
