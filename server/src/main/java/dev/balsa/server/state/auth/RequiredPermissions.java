package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.mvcc.Compare;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks the permissions for requests of the KV and Lease services. Returns null if the caller has
 * them, else etcd's error for the first missing one.
 *
 * <p>A transaction needs the permissions of everything inside it, in both branches and at every
 * depth, no matter which of them will run.
 *
 * @param asEtcd whether to use etcd's rule for a range without keys, not the one for logs created
 *     by Balsa
 */
public record RequiredPermissions(
    AuthSnapshot now, Caller caller, AttachedKeys attached, boolean asEtcd) {

  private static final ByteString NO_UPPER_BOUND = ByteString.copyFrom(new byte[] {0});

  /** Tests the keys of leases. */
  @FunctionalInterface
  public interface AttachedKeys {
    /** For checks that leave leases out. */
    AttachedKeys NONE = (leaseId, test, generation) -> true;

    /** See {@link dev.balsa.mvcc.LeaseTable#allKeysMatch}. */
    boolean allMatch(long leaseId, Predicate<byte[]> test, long generation);
  }

  /** Checks an operation of the KV service. */
  public EtcdError check(Op op) {
    return check(op, true, true);
  }

  private EtcdError check(Op op, boolean nested, boolean wholePuts) {
    return switch (op) {
      case Op.Put put ->
          wholePuts ? put(put) : now.mayWrite(caller, wrap(put.key()), ByteString.EMPTY);
      case Op.Range range -> read(range.range());
      case Op.Delete(var range, boolean prevKv) -> {
        EtcdError error = write(range);
        yield error == null && prevKv ? read(range) : error;
      }
      case Op.Txn txn -> nested ? txn(txn, true, wholePuts) : null;
    };
  }

  /** Checks whether the caller may read a range. */
  public EtcdError read(KeyRange range) {
    ByteString key = wrap(range.key());
    ByteString end = endOf(range);
    return asEtcd ? now.mayRead(caller, key, end) : now.mayReadBounds(caller, key, end);
  }

  private EtcdError write(KeyRange range) {
    ByteString key = wrap(range.key());
    ByteString end = endOf(range);
    return asEtcd ? now.mayWrite(caller, key, end) : now.mayWriteBounds(caller, key, end);
  }

  /** The {@code range_end} of the request from which a range was decoded. */
  private static ByteString endOf(KeyRange range) {
    if (range.isSingle()) {
      return ByteString.EMPTY;
    }
    return range.isUnbounded() ? NO_UPPER_BOUND : wrap(range.end());
  }

  private static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  /**
   * Checks a put: it needs write permission for the key, read permission if it returns the previous
   * value, and write permission for all keys of the lease, because a user who attaches a key must
   * also be able to revoke the lease.
   */
  private EtcdError put(Op.Put put) {
    ByteString key = wrap(put.key());
    EtcdError error = now.mayWrite(caller, key, ByteString.EMPTY);
    if (error == null && put.lease() != 0) {
      error = lease(put.lease());
    }
    if (error == null && put.prevKv()) {
      error = now.mayRead(caller, key, ByteString.EMPTY);
    }
    return error;
  }

  /**
   * Checks a transaction, with some checks left out.
   *
   * @param nested whether to check nested transactions
   * @param wholePuts whether a put needs more than write permission for its key
   */
  public EtcdError txn(Op.Txn txn, boolean nested, boolean wholePuts) {
    for (Compare compare : txn.compares()) {
      EtcdError error = read(compare.range());
      if (error != null) {
        return error;
      }
    }
    EtcdError error = branch(txn.success(), nested, wholePuts);
    return error != null ? error : branch(txn.failure(), nested, wholePuts);
  }

  private EtcdError branch(List<Op> ops, boolean nested, boolean wholePuts) {
    for (Op op : ops) {
      EtcdError error = check(op, nested, wholePuts);
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  /** Checks whether the caller may revoke or renew a lease, or attach a key to it. */
  public EtcdError lease(long leaseId) {
    if (now.mayAdminister(caller) == null) {
      return null;
    }
    Predicate<KeyUnion> covered = keys -> attached.allMatch(leaseId, keys, now.revision());
    EtcdError error = now.mayWriteAll(caller, covered);
    // A lease without keys needs no permission, even if the caller is unknown or outdated.
    return error == null || covered.test(KeyUnion.EMPTY) ? null : error;
  }

  /** Checks whether the caller may read the keys of a lease. */
  public EtcdError keysReadable(List<byte[]> keys) {
    if (now.mayAdminister(caller) == null) {
      return null;
    }
    for (byte[] key : keys) {
      EtcdError error = now.mayRead(caller, wrap(key), ByteString.EMPTY);
      if (error != null) {
        return error;
      }
    }
    return null;
  }
}
