package dev.balsa.server.state.apply;

import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.api.WireExtension;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.Store;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.util.List;
import java.util.function.Function;

/**
 * The values that a transaction's puts keep ({@code ignore_value}). They are not in the log entry,
 * but each new version has a copy, and all of them go to the backend in one atomic write.
 */
public final class KeptValues {

  /** A value is in its event, and in the batch, which doubles as it grows and is copied once. */
  private static final int COPIES = 5;

  private KeptValues() {}

  /** Whether an operation may keep more than one value; one is no larger than a request. */
  public static boolean areMany(Op op) {
    return count(op) > 1;
  }

  private static int count(Op op) {
    return switch (op) {
      case Op.Txn txn -> Math.max(count(txn.success()), count(txn.failure()));
      case Op.Put put -> put.ignoreValue() ? 1 : 0;
      case Op.Range _, Op.Delete _ -> 0;
    };
  }

  private static int count(List<Op> branch) {
    int sum = 0;
    for (int i = 0; i < branch.size(); i++) {
      sum += count(branch.get(i));
    }
    return sum;
  }

  /**
   * Adds a limit to a log entry, because the values may grow before it is applied. It needs {@link
   * ClusterFeature#KEPT_VALUES_LIMIT}.
   */
  public static byte[] withLimit(byte[] entry, long maxBytes) {
    InternalRaftRequest.Builder field = InternalRaftRequest.newBuilder();
    WireExtension.KEPT_VALUES_LIMIT.set(field, maxBytes);
    return UnsafeByteOperations.unsafeWrap(entry)
        .concat(field.build().toByteString())
        .toByteArray();
  }

  /**
   * Whether they exceed the limit in their entry. The open batch counts, because batches end
   * elsewhere on other members.
   */
  static boolean exceedLimit(Command command, Store store) {
    return WireExtension.KEPT_VALUES_LIMIT
        .varintIn(command.message())
        .filter(limit -> bytes(command.op(), range -> store.apply(range).result(), limit) > limit)
        .isPresent();
  }

  /** The heap that they need while the operation is applied, not counted beyond a limit. */
  public static long bytes(Op op, Function<Op.Range, OpResult> read, long maxBytes) {
    return switch (op) {
      case Op.Txn txn ->
          Math.max(bytes(txn.success(), read, maxBytes), bytes(txn.failure(), read, maxBytes));
      case Op.Put put when put.ignoreValue() -> {
        OpResult current = read.apply(Op.Range.of(KeyRange.single(put.key()), 0));
        long sum = 0;
        for (KeyValue kv : ((OpResult.RangeResult) current).kvs()) {
          sum += (long) COPIES * kv.valueLength();
        }
        yield sum;
      }
      case Op.Put _, Op.Range _, Op.Delete _ -> 0;
    };
  }

  private static long bytes(List<Op> branch, Function<Op.Range, OpResult> read, long maxBytes) {
    long sum = 0;
    for (int i = 0; i < branch.size() && sum <= maxBytes; i++) {
      sum += bytes(branch.get(i), read, maxBytes - sum);
    }
    return sum;
  }
}
