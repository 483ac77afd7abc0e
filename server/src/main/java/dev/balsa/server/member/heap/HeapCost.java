package dev.balsa.server.member.heap;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.View;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.KeptValues;
import dev.balsa.server.state.apply.OpDecoder;
import dev.balsa.server.state.apply.RequestParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * What a request may take of the heap. A transaction counts with the worse of its branches.
 *
 * @param addedBytes what may stay on the heap, at most
 * @param priority how much of the share that may fill
 * @param deletionBytes what its deletions and its {@link KeptValues} need while they are applied
 * @param revocationBytes the most that revoking a lease will need to which it attaches a key
 * @param keepsValues whether it may keep several values
 */
record HeapCost(
    long addedBytes,
    Priority priority,
    long deletionBytes,
    long revocationBytes,
    boolean keepsValues) {

  /** The kinds of writes, in the order in which a filling member refuses them. */
  enum Priority {
    ORDINARY(28),
    /** The result of a task, which may take more room than its task frees. */
    RESULT(29),
    LOCK(30),
    /** Tombstones may have taken a full member beyond its share. */
    COMPACTOR(40);

    private final int thirtySeconds;

    Priority(int thirtySeconds) {
      this.thirtySeconds = thirtySeconds;
    }

    long limitBytes(long shareBytes) {
      return shareBytes / 32 * thirtySeconds;
    }
  }

  static final HeapCost NONE = new HeapCost(0, Priority.COMPACTOR, 0, 0);

  /**
   * A key's record and its place in a leaf and a lease. A long key may begin a leaf: two copies.
   */
  private static final int PUT_BYTES = 64;

  private static final int LEASE_BYTES = 200;

  private static final int ACCOUNT_BYTES = 200;

  /** An operator can still add a user or a permission of this size to a full cluster. */
  private static final int USUAL_ACCOUNT_BYTES = 1 << 10;

  /** Sessions of locks are short, and short leases free the reserve by themselves. */
  private static final long SHORT_LEASE_SECONDS = 600;

  /** Kubernetes' API servers agree on who compacts with a transaction that puts this key. */
  private static final byte[] COMPACTOR_KEY = "compact_rev_key".getBytes(StandardCharsets.US_ASCII);

  private HeapCost(long addedBytes, Priority priority, long deletionBytes, long revocationBytes) {
    this(addedBytes, priority, deletionBytes, revocationBytes, false);
  }

  /**
   * The cost of a request that has been checked already.
   *
   * @param maxDeletionBytes deletions are not counted beyond this
   */
  static HeapCost of(CommandKind kind, byte[] body, View view, long maxDeletionBytes) {
    try {
      return switch (kind) {
        case PUT -> {
          Op.Put put = (Op.Put) decode(kind, body);
          // Locks always use a transaction; an operator's request to a job does not.
          boolean reserved = CoordinationWrites.hasReservedInfix(put.key());
          yield ofPuts(put, view).as(reserved ? Priority.LOCK : Priority.ORDINARY);
        }
        case DELETE_RANGE, TXN -> {
          Op op = decode(kind, body);
          boolean keeps = KeptValues.areMany(op);
          long kept = keeps ? KeptValues.bytes(op, view::range, maxDeletionBytes) : 0;
          HeapCost puts = ofPuts(op, view);
          boolean finishes =
              puts.priority == Priority.ORDINARY && CoordinationWrites.finishesTask(op);
          yield (finishes ? puts.as(Priority.RESULT) : puts)
              .deleting(kept + deletionBytes(op, view, maxDeletionBytes), keeps);
        }
        case LEASE_GRANT -> {
          boolean isShort =
              RequestParser.parse(LeaseGrantRequest.parser(), body).getTTL() <= SHORT_LEASE_SECONDS;
          yield new HeapCost(LEASE_BYTES, isShort ? Priority.LOCK : Priority.ORDINARY, 0, 0);
        }
        case LEASE_REVOKE -> {
          long bytes =
              view.revocationHeapBytes(
                  RequestParser.parse(LeaseRevokeRequest.parser(), body).getID());
          yield new HeapCost(0, Priority.LOCK, Math.min(bytes, maxDeletionBytes), 0);
        }
        case AUTH_USER_ADD,
            AUTH_USER_CHANGE_PASSWORD,
            AUTH_USER_GRANT_ROLE,
            AUTH_ROLE_ADD,
            AUTH_ROLE_GRANT_PERMISSION ->
            new HeapCost(
                ACCOUNT_BYTES + 2L * body.length,
                body.length <= USUAL_ACCOUNT_BYTES ? Priority.COMPACTOR : Priority.ORDINARY,
                0,
                0);
        default -> NONE;
      };
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a request of this kind: " + kind, e);
    }
  }

  /** What the deletions of ranges in an operation need, not counted beyond a limit. */
  static long deletionBytes(Op op, View view, long maxBytes) {
    return switch (op) {
      case Op.Delete(var range, _) ->
          range.isSingle() ? 0 : view.deletionHeapBytes(range, maxBytes);
      case Op.Txn(_, var success, var failure) ->
          Math.max(deletionBytes(success, view, maxBytes), deletionBytes(failure, view, maxBytes));
      case Op.Range _, Op.Put _ -> 0;
    };
  }

  private static long deletionBytes(List<Op> branch, View view, long maxBytes) {
    long sum = 0;
    for (int i = 0; i < branch.size(); i++) {
      sum += deletionBytes(branch.get(i), view, maxBytes - sum);
    }
    return sum;
  }

  static Op decode(CommandKind kind, byte[] body) throws InvalidProtocolBufferException {
    OpDecoder in = new OpDecoder(body);
    try {
      return kind == CommandKind.PUT ? in.put() : kind == CommandKind.TXN ? in.txn() : in.delete();
    } catch (IOException unusualEncoding) {
      return OpDecoder.ofParsed(kind, RequestParser.canonical(kind, body));
    }
  }

  private static HeapCost ofPuts(Op op, View view) {
    return switch (op) {
      case Op.Put put ->
          new HeapCost(
              PUT_BYTES + 2L * put.key().length,
              priorityOf(put, view),
              0,
              put.lease() == 0 ? 0 : view.revocationHeapBytes(put.lease()));
      case Op.Txn txn -> {
        HeapCost success = ofPuts(txn.success(), view);
        HeapCost failure = ofPuts(txn.failure(), view);
        yield success.with(failure, Math.max(success.addedBytes, failure.addedBytes));
      }
      case Op.Range _, Op.Delete _ -> NONE;
    };
  }

  private static HeapCost ofPuts(List<Op> branch, View view) {
    HeapCost sum = NONE;
    for (Op op : branch) {
      HeapCost next = ofPuts(op, view);
      sum = sum.with(next, sum.addedBytes + next.addedBytes);
    }
    return sum;
  }

  private HeapCost with(HeapCost other, long added) {
    return new HeapCost(
        added,
        priority.compareTo(other.priority) < 0 ? priority : other.priority,
        0,
        Math.max(revocationBytes, other.revocationBytes));
  }

  private HeapCost deleting(long bytes, boolean keeps) {
    return new HeapCost(addedBytes, priority, bytes, revocationBytes, keeps);
  }

  private HeapCost as(Priority other) {
    return new HeapCost(addedBytes, other, deletionBytes, revocationBytes);
  }

  private static Priority priorityOf(Op.Put put, View view) {
    if (Arrays.equals(put.key(), COMPACTOR_KEY)) {
      return Priority.COMPACTOR;
    }
    return CoordinationWrites.includes(put, view) ? Priority.LOCK : Priority.ORDINARY;
  }
}
