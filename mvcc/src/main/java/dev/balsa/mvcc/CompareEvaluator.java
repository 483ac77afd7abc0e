package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.List;

/** Evaluates the conditions of transactions: etcd's {@code applyCompare}. */
final class CompareEvaluator {

  private final RangeReader reader;

  CompareEvaluator(RangeReader reader) {
    this.reader = reader;
  }

  /**
   * The branch that each transaction takes: the outermost first, then the nested ones of the taken
   * branches, depth first. All conditions are evaluated on the state before the transaction writes
   * anything.
   */
  List<Boolean> pathOf(Op.Txn txn) {
    List<Boolean> path = new ArrayList<>();
    append(txn, path);
    return path;
  }

  private void append(Op.Txn txn, List<Boolean> path) {
    boolean holds = txn.compares().stream().allMatch(this::holds);
    path.add(holds);
    for (Op op : holds ? txn.success() : txn.failure()) {
      if (op instanceof Op.Txn nested) {
        append(nested, path);
      }
    }
  }

  /** Reads one version at a time, and only for what is not in the index. */
  boolean holds(Compare compare) {
    Judgement judgement = new Judgement();
    reader
        .index()
        .ascend(
            compare.range(),
            reader.revision(),
            entry -> {
              KeyHistory history = entry.history();
              int position = history.visible(reader.revision());
              if (position >= 0) {
                judgement.add(compare.holds(signOf(entry, position, compare)));
              }
              return judgement.holds;
            });
    if (judgement.seen) {
      return judgement.holds;
    }
    // A missing value equals nothing, not even the empty value.
    return compare.target() != Compare.Target.VALUE && compare.holds(signOfAbsent(compare));
  }

  private int signOf(IndexEntry entry, int position, Compare compare) {
    KeyHistory history = entry.history();
    return switch (compare.target()) {
      case VERSION -> Long.compare(history.version(position), compare.number());
      case CREATE -> Long.compare(history.createRevision(position), compare.number());
      case MOD -> Long.compare(history.main(position), compare.number());
      case VALUE -> reader.values().value(entry, position).compareValue(compare.value());
      case LEASE -> Long.compare(reader.lease(entry, position), compare.number());
      case UNKNOWN -> 0;
    };
  }

  private static int signOfAbsent(Compare compare) {
    return compare.target() == Compare.Target.UNKNOWN ? 0 : Long.compare(0, compare.number());
  }

  /** The combined result for the keys checked so far. */
  private static final class Judgement {
    private boolean seen;
    private boolean holds = true;

    void add(boolean decision) {
      seen = true;
      holds &= decision;
    }
  }
}
