package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.OperationOutcome;
import dev.balsa.jepsen.history.Refusals;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.history.StateReading;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The input of the search.
 *
 * @param initial the initial state; null for an empty store
 * @param settled operations that were answered, or refused for a reason that the state must
 *     confirm, by time of invocation
 * @param open operations of unknown outcome that may have changed something, by time of invocation
 */
record Problem(StateReading initial, List<Operation> settled, List<Operation> open) {

  private static final Set<String> REFUSED_BY_STATE =
      Set.of(
          Refusals.COMPACTED,
          Refusals.FUTURE_REVISION,
          Refusals.LEASE_NOT_FOUND,
          Refusals.LEASE_EXISTS);

  static Problem of(RunHistory history) {
    List<Operation> settled = new ArrayList<>();
    List<Operation> open = new ArrayList<>();
    for (Operation op : history.operations()) {
      if (!sequential(op.request())) {
        continue;
      }
      if (op.unknown()) {
        if (changesSomething(op.request())) {
          open.add(op);
        }
      } else if (op.reply() != null || REFUSED_BY_STATE.contains(op.refusal())) {
        settled.add(op);
      }
    }
    Comparator<Operation> byTime = Comparator.comparingLong(Operation::invoked);
    settled.sort(byTime);
    open.sort(byTime);
    return new Problem(history.initial(), settled, open).withoutUnknowablePast().withPastReads();
  }

  private Problem withPastReads() {
    List<Operation> all = new ArrayList<>();
    settled.forEach(op -> all.addAll(PastReads.of(op)));
    all.addAll(settled);
    return new Problem(initial, all, open);
  }

  /** Adds serializable reads and final readings, see {@link Witnesses}. */
  Problem with(List<Operation> witnesses) {
    List<Operation> all = new ArrayList<>(witnesses);
    all.addAll(settled);
    all.sort(Comparator.comparingLong(Operation::invoked));
    return new Problem(initial, all, open).withoutUnknowablePast();
  }

  /** Removes reads of revisions before the initial state, whose content is unknown. */
  Problem withoutUnknowablePast() {
    if (initial == null) {
      return this;
    }
    List<Operation> knowable = new ArrayList<>(settled);
    boolean hasPast = initial.compactRevision() < initial.revision(); // or such reads are refused
    knowable.removeIf(
        op -> (hasPast && readsThePast(op.request(), initial.revision())) || before(op));
    return new Problem(initial, knowable, open);
  }

  /** Whether it happened before the initial state, see {@link PastReads} and {@link Witnesses}. */
  private boolean before(Operation op) {
    return op.invoked() == Long.MIN_VALUE
        && op.reply() != null
        && op.reply().revision() < initial.revision();
  }

  /** Whether the request must be linearizable. */
  static boolean sequential(Request request) {
    return switch (request) {
      case Request.KeepAlive _, Request.TimeToLive _ -> false;
      case Request.Range _, Request.Txn _ -> !request.isSerializable();
      case Request.Put _, Request.Delete _, Request.Compact _, Request.Grant _, Request.Revoke _ ->
          true;
    };
  }

  private static boolean changesSomething(Request request) {
    return ReplyFacts.mayWrite(request)
        || request instanceof Request.Compact
        || request instanceof Request.Grant;
  }

  /** The operations invoked by a time; those that had not returned by then become open. */
  Problem upTo(long time) {
    List<Operation> earlySettled = new ArrayList<>();
    List<Operation> earlyOpen = new ArrayList<>();
    for (Operation op : open) {
      if (op.invoked() <= time) {
        earlyOpen.add(op);
      }
    }
    for (Operation op : settled) {
      if (op.returned() <= time) {
        earlySettled.add(op);
      } else if (op.invoked() <= time && changesSomething(op.request()) && op.reply() != null) {
        earlyOpen.add(
            new Operation(
                op.client(),
                op.member(),
                op.invoked(),
                Operation.NEVER,
                op.request(),
                new OperationOutcome.Unknown("not answered yet at this point")));
      }
    }
    earlyOpen.sort(Comparator.comparingLong(Operation::invoked));
    return new Problem(initial, earlySettled, earlyOpen);
  }

  /**
   * Whether the search must distinguish states with different pasts: only if it has an answer about
   * an old revision without the reads that replace it. Open operations have no answers, so they do
   * not count.
   */
  boolean historyCounts() {
    Set<Operation> here = null;
    for (Operation op : settled) {
      List<Operation> reads = PastReads.of(op);
      if (!reads.isEmpty()) {
        here = here == null ? new HashSet<>(settled) : here;
        if (!here.containsAll(reads)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean readsThePast(Request request, long before) {
    return request
        .parts()
        .anyMatch(
            part ->
                part instanceof Request.Range range
                    && range.revision() > 0
                    && range.revision() < before);
  }
}
