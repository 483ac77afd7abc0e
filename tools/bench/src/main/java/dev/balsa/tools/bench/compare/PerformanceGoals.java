package dev.balsa.tools.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Balsa's performance goals relative to etcd, row by row; there are none relative to other servers.
 */
record PerformanceGoals(Map<String, Goal> rows, Map<String, ReadingGoal> readings) {

  /**
   * The goal for a load.
   *
   * @param minRatio minimum of B / A in operations per second; with a fixed rate, of p99 of A / p99
   *     of B
   * @param maxCpu maximum of B's processor time per operation relative to A's
   * @param p99NoWorse whether B's p99 must not exceed A's
   */
  record Goal(double minRatio, double maxCpu, boolean p99NoWorse) {
    String description() {
      return String.format(Locale.ROOT, "≥ %s, CPU ≤ %s", plain(minRatio), plain(maxCpu))
          + (p99NoWorse ? ", p99 ≤ 1" : "");
    }

    /** The parts of the goal that a row misses; empty if it is met. */
    String missed(PairedTurns.Line line) {
      List<String> missed = new ArrayList<>();
      if (!(line.ratio() >= minRatio)) {
        missed.add("ratio");
      }
      if (!(line.cpuRatio() <= maxCpu)) {
        missed.add("CPU");
      }
      if (p99NoWorse && !(line.b().p99() <= line.a().p99())) {
        missed.add("p99");
      }
      if (line.failed() > 0) {
        missed.add("errors");
      }
      return String.join(", ", missed);
    }
  }

  /**
   * The goal for an additional measurement.
   *
   * @param maxRatio maximum of B / A
   * @param limit maximum of B; infinite if only the ratio counts
   */
  record ReadingGoal(double maxRatio, double limit) {
    String description() {
      return "≤ "
          + plain(maxRatio)
          + (Double.isInfinite(limit) ? "" : " and under " + plain(limit));
    }

    String missed(PairedTurns.ReadingLine line) {
      return line.b() / line.a() <= maxRatio && line.b() < limit ? "" : "missed";
    }
  }

  static final PerformanceGoals NONE = new PerformanceGoals(Map.of(), Map.of());

  /** One member compared with one of Debian's etcd 3.4. */
  private static final PerformanceGoals ALONE =
      new PerformanceGoals(
          Map.ofEntries(
              Map.entry("put-1", new Goal(1.2, 0.9, true)),
              Map.entry("put-100", new Goal(2, 0.5, false)),
              Map.entry("put-1024", new Goal(2.2, 0.35, false)),
              Map.entry("get", new Goal(4, 0.2, false)),
              Map.entry("get-serializable", new Goal(4.5, 0.2, false)),
              Map.entry("txn", new Goal(5, 0.2, false)),
              Map.entry("mixed", new Goal(4, 0.2, false)),
              Map.entry("list", new Goal(8, 0.15, false)),
              Map.entry("list-page", new Goal(8, 0.15, false)),
              Map.entry("watch", new Goal(3, 0.4, false)),
              Map.entry("watch-age", new Goal(2, 0.4, false)),
              Map.entry("lease-grant", new Goal(5, 0.4, false)),
              Map.entry("lease-keepalive", new Goal(2.5, 0.4, false))),
          Map.of(
              ManyKeys.FILLED, new ReadingGoal(1, Double.POSITIVE_INFINITY),
              ManyKeys.RESTART, new ReadingGoal(0.5, 3),
              ManyKeys.RESTARTED, new ReadingGoal(1, Double.POSITIVE_INFINITY)));

  /** One member compared with a later etcd, whose reads use a third of the processor time. */
  private static final PerformanceGoals ALONE_BESIDE_LATER =
      new PerformanceGoals(
          Map.ofEntries(
              Map.entry("put-1", new Goal(1.3, 0.6, false)),
              Map.entry("put-100", new Goal(4, 0.4, false)),
              Map.entry("put-1024", new Goal(5, 0.4, false)),
              Map.entry("get", new Goal(5, 0.15, false)),
              Map.entry("get-serializable", new Goal(5, 0.15, false)),
              Map.entry("txn", new Goal(5, 0.3, false)),
              Map.entry("mixed", new Goal(6, 0.3, false)),
              Map.entry("watch", new Goal(10, 0.4, false)),
              Map.entry("lease-grant", new Goal(6, 0.4, false)),
              Map.entry("lease-keepalive", new Goal(5, 0.4, false))),
          Map.of(
              ColdLists.LIST_CPU, new ReadingGoal(0.33, Double.POSITIVE_INFINITY),
              ColdLists.FIRST_LIST_CPU, new ReadingGoal(0.5, Double.POSITIVE_INFINITY),
              ColdLists.GET_CPU, new ReadingGoal(0.25, Double.POSITIVE_INFINITY),
              ColdLists.MEMORY, new ReadingGoal(1, Double.POSITIVE_INFINITY),
              ManyKeys.FILLED, new ReadingGoal(1, Double.POSITIVE_INFINITY),
              ManyKeys.RESTARTED, new ReadingGoal(1, Double.POSITIVE_INFINITY)));

  /** Three members compared with three of etcd's; processor time is the sum over all members. */
  private static final PerformanceGoals THREE =
      new PerformanceGoals(
          Map.of(
              "put-1", new Goal(1.2, 0.6, false),
              "put-100", new Goal(1.5, 0.6, false),
              "put-1024", new Goal(1.3, 0.6, false)),
          Map.of());

  /** Three members compared with a later etcd: the goals of a single member. */
  private static final PerformanceGoals THREE_BESIDE_LATER =
      new PerformanceGoals(ALONE_BESIDE_LATER.rows(), Map.of());

  static PerformanceGoals beside(ComparedServer a, int members) {
    if (!a.version().startsWith("etcd ")) {
      return NONE;
    }
    boolean first = a.version().startsWith("etcd 3.4.");
    if (members > 1) {
      return first ? THREE : THREE_BESIDE_LATER;
    }
    return first ? ALONE : ALONE_BESIDE_LATER;
  }

  /** Two cells for a row: the goal, and whether it is met. */
  List<String> cells(PairedTurns.Line line) {
    Goal goal = rows.get(line.row().id());
    return goal == null ? List.of("", "") : List.of(goal.description(), verdict(goal.missed(line)));
  }

  /** Two cells for an additional measurement. */
  List<String> cells(PairedTurns.ReadingLine line) {
    ReadingGoal goal = readings.get(line.name());
    return goal == null ? List.of("", "") : List.of(goal.description(), verdict(goal.missed(line)));
  }

  private static String verdict(String missed) {
    if (missed.isEmpty()) {
      return "met";
    }
    return missed.equals("missed") ? missed : "missed: " + missed;
  }

  private static String plain(double value) {
    return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
  }
}
