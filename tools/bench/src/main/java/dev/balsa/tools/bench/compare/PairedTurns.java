package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.LoadFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The turns of both sides in pairs, and the results computed from them. */
final class PairedTurns {
  private static final double P50 = 50;
  private static final double P99 = 99;

  /**
   * A row of the result.
   *
   * @param ratios B / A for each pair; for a load with a fixed rate p99 of A / p99 of B, so that
   *     more is always better
   * @param a medians of A: operations per second, CPU in microseconds, p50 and p99 in milliseconds
   * @param b the same for B
   * @param failed number of failed requests of both sides
   */
  record Line(
      Row row, List<Double> ratios, List<Double> cpuRatios, Medians a, Medians b, long failed) {
    double ratio() {
      return median(ratios);
    }

    double cpuRatio() {
      return median(cpuRatios);
    }
  }

  record Medians(double perSecond, double serverMicros, double p50, double p99) {}

  /**
   * An additional measurement of both sides.
   *
   * @param a A's median
   * @param b B's median
   */
  record ReadingLine(String name, String unit, double a, double b) {}

  private final List<Row> rows;
  private final PerformanceGoals goals;
  private final List<ServerTurn> a = new ArrayList<>();
  private final List<ServerTurn> b = new ArrayList<>();

  /** Creates an empty comparison with the goals for B. */
  PairedTurns(List<Row> rows, PerformanceGoals goals) {
    this.rows = rows;
    this.goals = goals;
  }

  PerformanceGoals goals() {
    return goals;
  }

  void add(ServerTurn ofA, ServerTurn ofB) {
    a.add(ofA);
    b.add(ofB);
  }

  int pairs() {
    return a.size();
  }

  List<Line> lines() {
    List<Line> lines = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      lines.add(line(i));
    }
    return lines;
  }

  private Line line(int row) {
    List<Double> ratios = new ArrayList<>();
    List<Double> cpu = new ArrayList<>();
    long failed = 0;
    for (int pair = 0; pair < a.size(); pair++) {
      LoadFigures ofA = a.get(pair).rows().get(row);
      LoadFigures ofB = b.get(pair).rows().get(row);
      ratios.add(
          rows.get(row).isPaced()
              ? ofA.millisAt(P99) / ofB.millisAt(P99)
              : ofB.perSecond() / ofA.perSecond());
      cpu.add(ofB.serverMicros() / ofA.serverMicros());
      failed += ofA.failed() + ofB.failed();
    }
    return new Line(rows.get(row), ratios, cpu, medians(a, row), medians(b, row), failed);
  }

  private static Medians medians(List<ServerTurn> turns, int row) {
    return new Medians(
        median(turns, row, LoadFigures::perSecond),
        median(turns, row, LoadFigures::serverMicros),
        median(turns, row, figures -> figures.millisAt(P50)),
        median(turns, row, figures -> figures.millisAt(P99)));
  }

  private static double median(
      List<ServerTurn> turns, int row, ToDoubleFunction<LoadFigures> value) {
    return median(turns.stream().map(turn -> value.applyAsDouble(turn.rows().get(row))).toList());
  }

  static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  List<ReadingLine> readings() {
    List<ReadingLine> lines = new ArrayList<>();
    for (int i = 0; i < a.get(0).readings().size(); i++) {
      int reading = i;
      ServerTurn.Reading first = a.get(0).readings().get(i);
      lines.add(
          new ReadingLine(
              first.name(),
              first.unit(),
              median(a.stream().map(turn -> turn.readings().get(reading).value()).toList()),
              median(b.stream().map(turn -> turn.readings().get(reading).value()).toList())));
    }
    return lines;
  }
}
