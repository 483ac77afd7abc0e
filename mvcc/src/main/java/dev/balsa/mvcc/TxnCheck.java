package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Checks everything that could fail in the branches a transaction takes, before anything is
 * written: etcd's {@code checkTxn}. Puts that keep the value or lease are checked against the state
 * before the transaction.
 */
final class TxnCheck {

  private final RangeReader before;
  private final LeaseTable leases;

  /** Ranges deleted so far; a later put cannot keep the value or lease of a deleted key. */
  private final List<KeyRange> deleted = new ArrayList<>();

  /** {@code leases} is null if the transaction cannot contain puts. */
  TxnCheck(RangeReader before, LeaseTable leases) {
    this.before = before;
    this.leases = leases;
  }

  /**
   * Checks all puts before the first range: if both are invalid, the client gets the error of the
   * put.
   */
  void check(Op.Txn txn, List<Boolean> path) {
    checkPuts(txn, path.iterator());
    checkRanges(txn, path.iterator());
  }

  private void checkPuts(Op.Txn txn, Iterator<Boolean> path) {
    for (Op op : path.next() ? txn.success() : txn.failure()) {
      switch (op) {
        case Op.Put put -> {
          checkKept(put);
          checkLease(put, leases);
        }
        case Op.Delete delete -> deleted.add(delete.range());
        case Op.Txn nested -> checkPuts(nested, path);
        case Op.Range _ -> {}
      }
    }
  }

  private void checkRanges(Op.Txn txn, Iterator<Boolean> path) {
    for (Op op : path.next() ? txn.success() : txn.failure()) {
      switch (op) {
        case Op.Range range -> check(range);
        case Op.Txn nested -> checkRanges(nested, path);
        case Op.Put _, Op.Delete _ -> {}
      }
    }
  }

  /**
   * Zero is the current revision. A negative revision is not: it is compacted if it is below the
   * compaction revision.
   */
  private void check(Op.Range range) {
    if (range.revision() != 0) {
      before.checkReadable(range.revision());
    }
  }

  private void checkKept(Op.Put put) {
    if (!put.ignoreValue() && !put.ignoreLease()) {
      return;
    }
    KeyHistory history = before.index().get(put.key());
    if (history == null
        || history.visible(before.revision()) < 0
        || deleted.stream().anyMatch(range -> range.contains(put.key()))) {
      throw keyNotFound(put.key());
    }
  }

  static void checkLease(Op.Put put, LeaseTable leases) {
    if (put.lease() != 0 && !leases.contains(put.lease())) {
      throw leaseNotFound(put.lease());
    }
  }

  /** Rejects granting a lease that exists, or one with id 0. */
  static void checkNewLease(long id, LeaseTable leases) {
    if (id == 0) {
      throw leaseNotFound(id);
    }
    if (leases.contains(id)) {
      throw new MvccException(
          Kind.LEASE_EXISTS, "lease " + Long.toHexString(id) + " already exists");
    }
  }

  static MvccException keyNotFound(byte[] key) {
    return new MvccException(
        Kind.KEY_NOT_FOUND, "key " + PrintableBytes.of(key) + " does not exist");
  }

  static MvccException leaseNotFound(long id) {
    return new MvccException(
        Kind.LEASE_NOT_FOUND, "lease " + Long.toHexString(id) + " does not exist");
  }
}
