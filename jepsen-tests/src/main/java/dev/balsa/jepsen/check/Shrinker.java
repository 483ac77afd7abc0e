package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.ByteText;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.StateReading;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reduces a history without a valid order to the smallest part without one.
 *
 * <p>It cuts in three ways, each of which preserves the violation. At the end: operations after the
 * violation are removed; every prefix of a valid history is valid, so a binary search finds the
 * shortest failing prefix. At the beginning: the longest valid order becomes an initial state. In
 * between: reads are removed one by one as long as the rest still fails; writes must stay, because
 * the revisions they created would be unexplained.
 */
record Shrinker(Predicate<Problem> fails) {

  /** Maximum number of operations of unknown outcome in a part. */
  private static final int MAX_OPEN = 20;

  Problem earliest(Problem whole) {
    long[] ends = whole.settled().stream().mapToLong(Operation::returned).sorted().toArray();
    int low = 0;
    int high = ends.length - 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (fails.test(whole.upTo(ends[middle]))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return ends.length == 0 ? whole : whole.upTo(ends[high]);
  }

  /** The rest after the longest valid order has become the initial state. */
  Problem part(Problem early, DeadEnd end) {
    Problem cut = withoutOrder(early, end).withoutUnknowablePast();
    if (!fails.test(cut)) {
      return early;
    }
    for (Operation op : List.copyOf(cut.settled())) {
      Problem less = without(cut, op);
      boolean write = op.reply() != null && op.reply().madeRevision();
      if (!write && !less.settled().isEmpty() && fails.test(less)) {
        cut = less;
      }
    }
    return mentioned(cut);
  }

  private static Problem without(Problem problem, Operation op) {
    List<Operation> settled = new ArrayList<>(problem.settled());
    settled.remove(op);
    return new Problem(problem.initial(), settled, problem.open());
  }

  private static Problem withoutOrder(Problem early, DeadEnd end) {
    SearchPosition position = new SearchPosition(early);
    List<Operation> settled = new ArrayList<>(early.settled());
    List<Operation> open = new ArrayList<>(early.open());
    Set<Operation> done = new HashSet<>();
    Model model = position.model;
    Execution execution = new Execution(model);
    for (SearchStep step : end.order()) {
      if (step.kind() == SearchStep.Kind.EXPIRY) {
        execution.expire(step.lease());
      } else {
        execution.execute(step.entry().request(), step.hint());
        done.add(step.entry().operation);
      }
    }
    settled.removeIf(done::contains);
    open.removeIf(done::contains);
    StateReading state =
        new StateReading(
            "order",
            0,
            model.revision(),
            model.compactRevision(),
            0,
            model.range("", "\0", model.revision()),
            List.copyOf(model.leases()));
    return new Problem(state, settled, open);
  }

  /** Keeps only what the remaining operations refer to. */
  private static Problem mentioned(Problem cut) {
    List<KeyVersion> kvs =
        cut.initial().kvs().stream()
            .filter(kv -> cut.settled().stream().anyMatch(op -> touches(op.request(), kv.key())))
            .toList();
    Set<Long> leases = new HashSet<>();
    cut.settled().forEach(op -> NextSteps.leasesOf(op.request(), leases));
    kvs.forEach(kv -> leases.add(kv.lease()));
    StateReading all = cut.initial();
    StateReading state =
        new StateReading(
            all.member(),
            all.time(),
            all.revision(),
            all.compactRevision(),
            0,
            kvs,
            all.leases().stream().filter(leases::contains).toList());
    List<Operation> open =
        cut.open().stream()
            .filter(op -> cut.settled().stream().anyMatch(other -> overlap(op, other)))
            .limit(MAX_OPEN)
            .toList();
    return new Problem(state, cut.settled(), open);
  }

  private static boolean overlap(Operation one, Operation other) {
    return one.request()
        .parts()
        .anyMatch(
            part ->
                (part instanceof Request.Put put && touches(other.request(), put.key()))
                    || (part instanceof Request.Delete delete
                        && touches(other.request(), delete.key())));
  }

  private static boolean touches(Request request, String key) {
    return switch (request) {
      case Request.Range range -> ByteText.covers(range.key(), range.end(), key);
      case Request.Delete delete -> ByteText.covers(delete.key(), delete.end(), key);
      case Request.Put put -> put.key().equals(key);
      case Request.Txn txn ->
          txn.compares().stream().anyMatch(c -> ByteText.covers(c.key(), c.end(), key))
              || txn.success().stream().anyMatch(inner -> touches(inner, key))
              || txn.failure().stream().anyMatch(inner -> touches(inner, key));
      case Request.Compact _,
          Request.Grant _,
          Request.Revoke _,
          Request.KeepAlive _,
          Request.TimeToLive _ ->
          false;
    };
  }
}
