package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.OperationOutcome;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts answers about old revisions to reads at that time: each range at an old revision becomes
 * a read of the current state that was answered when the store was at that revision.
 *
 * <p>So the search checks what was seen of revision 57 when it reaches revision 57, not at revision
 * 78, where a client asked for it, after twenty guesses. And because these answers are already
 * verified, positions with equal current states need not be distinguished by their pasts.
 */
final class PastReads {

  private PastReads() {}

  /** One read for each answered range at an old revision; most operations have none. */
  static List<Operation> of(Operation op) {
    List<Operation> reads = new ArrayList<>();
    if (op.reply() != null) {
      collect(op, op.request(), op.reply(), reads);
    }
    return reads;
  }

  private static void collect(
      Operation op, Request request, RecordedReply reply, List<Operation> reads) {
    if (request instanceof Request.Range range
        && range.revision() > 0
        && reply instanceof RecordedReply.Range response) {
      reads.add(then(op, range, response));
    } else if (request instanceof Request.Txn txn && reply instanceof RecordedReply.Txn response) {
      List<Request> branch = response.succeeded() ? txn.success() : txn.failure();
      for (int i = 0; i < Math.min(branch.size(), response.replies().size()); i++) {
        collect(op, branch.get(i), response.replies().get(i), reads);
      }
    }
  }

  private static Operation then(Operation op, Request.Range range, RecordedReply.Range response) {
    return new Operation(
        op.client(),
        op.member(),
        Long.MIN_VALUE,
        op.returned(),
        new Request.Range(
            range.key(), range.end(), 0, range.limit(), false, range.keysOnly(), range.countOnly()),
        new OperationOutcome.Answered(
            new RecordedReply.Range(
                range.revision(), response.kvs(), response.more(), response.count())));
  }
}
