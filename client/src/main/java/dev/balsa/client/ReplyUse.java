package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/**
 * What the caller has done with the reply to a write, and with the stages that it has chained to
 * that. It tells whether a failure reaches the caller; in doubt, it does. Thread-safe.
 */
final class ReplyUse {

  private final IgnoredFailures log;

  // Null after a success, because a stage that is kept must not keep them.
  private Reply<?> reply;
  private Object subject;

  /** The end of the chain: the reply itself, or the latest stage. */
  private volatile Reply<?> last;

  private volatile boolean seen;

  /**
   * @param subject the request, the key, or a description; it becomes text only after a failure
   */
  ReplyUse(IgnoredFailures log, Reply<?> reply, Object subject) {
    this.log = log;
    this.reply = reply;
    this.subject = subject;
    last = reply;
  }

  /** Notes that the caller gets the outcome, or that the log has it. */
  void seen() {
    seen = true;
  }

  /** A stage may pass a failure on, as that of {@code thenAccept} does. Branches count as seen. */
  boolean chained(Reply<?> from, Reply<?> stage) {
    if (from != last) {
      seen();
    }
    last = seen ? null : stage;
    return !seen;
  }

  void succeeded() {
    reply = null;
    subject = null;
    last = null;
  }

  /** Call it before the reply fails, which removes its dependents. May be repeated. */
  void failing(Throwable failure) {
    Reply<?> end = end();
    Reply<?> first = reply;
    if (end == null
        || first == null
        || end.getNumberOfDependents() > 0
        || first.getNumberOfDependents() > 1
        || failure instanceof CancellationException) {
      seen();
    } else {
      if (failure instanceof BalsaException known) {
        known.described = false;
      }
      subject = describe(); // the log may keep many failures, and must not keep their values
      log.add(this, failure);
    }
  }

  private Reply<?> end() {
    return seen ? null : last;
  }

  /** Whether no code has received this failure so far, or is going to. */
  boolean ignores(Throwable failure) {
    Reply<?> end = end();
    if (end == null) {
      return false;
    }
    return end.isDone()
        ? end.hasFailedWith(failure)
        : end == reply && end.getNumberOfDependents() == 0;
  }

  /**
   * Whether a future other than a reply has taken this failure over. {@code allOf} calls no method
   * of a reply that has failed already, but the exception that it wraps is asked for its text.
   */
  boolean isWrapped(Throwable failure) {
    return end() == reply && failure instanceof BalsaException known && known.described;
  }

  /** Describes the write for the log: without its values, and with its key shortened. */
  String describe() {
    Object write = subject;
    if (write instanceof PutRequest put) {
      return "the put of " + KeyRedaction.of(put.getKey());
    } else if (write instanceof DeleteRangeRequest delete) {
      return "the deletion of " + KeyRedaction.of(delete.getKey());
    } else if (write instanceof TxnRequest txn) {
      return "the transaction on " + KeyRedaction.of(firstKey(txn));
    } else if (write instanceof LeaseGrantRequest) {
      return "the grant of a lease";
    } else if (write instanceof LeaseRevokeRequest revoke) {
      return "the revocation of the lease " + Long.toHexString(revoke.getID());
    } else if (write instanceof Bytes key) {
      return "the write of " + KeyRedaction.of(key);
    }
    return write == null || write instanceof String
        ? (String) write
        : "a " + write.getClass().getSimpleName();
  }

  private static ByteString firstKey(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .map(ReplyUse::writtenKey)
        .filter(key -> !key.isEmpty())
        .findFirst()
        .orElse(ByteString.EMPTY);
  }

  private static ByteString writtenKey(RequestOp op) {
    return op.hasRequestTxn()
        ? firstKey(op.getRequestTxn())
        : op.hasRequestPut() ? op.getRequestPut().getKey() : op.getRequestDeleteRange().getKey();
  }
}
