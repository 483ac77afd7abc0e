package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;

/**
 * An operation in the search. While it is not placed yet, it is linked to its neighbours by time of
 * invocation.
 */
final class SearchEntry {

  /** How an operation can be placed. */
  enum Kind {
    /** Changes nothing: placed as soon as the state fits. */
    READ,
    /** Created a revision, which its answer contains. */
    WRITE,
    /** Changes leases, compaction, or keys through a lease. */
    OTHER
  }

  /** The slot of an answer without a revision. */
  static final long ANY = -1;

  final Operation operation;
  final Kind kind;

  /** The normalized reply; null if refused or unknown. */
  final RecordedReply reply;

  /** The revision in the answer. */
  final long slot;

  /** Two random numbers that represent the entry in the hash of the set of placed operations. */
  final long signA;

  final long signB;

  SearchEntry before;
  SearchEntry after;

  SearchEntry(Operation operation, int number) {
    this.operation = operation;
    this.reply =
        operation.reply() == null
            ? null
            : ReplyFacts.canonical(operation.request(), operation.reply());
    this.slot = reply == null ? ANY : reply.revision();
    this.kind = kind(operation.request(), reply);
    this.signA = Hashing.mix(2L * number);
    this.signB = Hashing.mix(2L * number + 1);
  }

  private static Kind kind(Request request, RecordedReply reply) {
    if (reply == null) {
      return Kind.READ;
    }
    return switch (request) {
      case Request.Compact _, Request.Grant _, Request.Revoke _ -> Kind.OTHER;
      case Request.Range _,
          Request.Put _,
          Request.Delete _,
          Request.Txn _,
          Request.KeepAlive _,
          Request.TimeToLive _ ->
          reply.madeRevision() ? Kind.WRITE : Kind.READ;
    };
  }

  Request request() {
    return operation.request();
  }

  long invoked() {
    return operation.invoked();
  }

  long returned() {
    return operation.unknown() ? Operation.NEVER : operation.returned();
  }
}
