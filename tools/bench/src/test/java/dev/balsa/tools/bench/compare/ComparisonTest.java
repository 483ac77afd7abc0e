package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Ratios are computed within pairs, and the median counts. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
final class ComparisonTest {
  private static final Row RATE = Row.ALONE.get(0);
  private static final Row PACED =
      Row.ALONE.stream().filter(Row::isPaced).findFirst().orElseThrow();

  private static ServerTurn turn(long operations, double cpuSeconds, long latencyMillis) {
    Histogram latency = new Histogram(3);
    latency.recordValue(latencyMillis * 1_000_000);
    LoadFigures figures =
        new LoadFigures(
            "x", 2, operations, latency, Map.of(), new ProcessUsage(1, cpuSeconds, 1 << 20));
    return new ServerTurn(
        List.of(figures, figures), List.of(new ServerTurn.Reading("memory", "MiB", operations)));
  }

  private static PairedTurns comparison() {
    PairedTurns comparison = new PairedTurns(List.of(RATE, PACED), PerformanceGoals.NONE);
    comparison.add(turn(100, 1, 30), turn(300, 1.5, 10));
    comparison.add(turn(10, 1, 20), turn(20, 1, 10));
    comparison.add(turn(100, 1, 10), turn(1_000, 5, 10));
    return comparison;
  }

  @Test
  void aRateRatioIsTheMedianOfThePairs() {
    PairedTurns.Line line = comparison().lines().get(0);
    assertEquals(List.of(3.0, 2.0, 10.0), line.ratios());
    assertEquals(3, line.ratio(), 1e-9);
    assertEquals(0.5, line.cpuRatio(), 1e-9);
    assertEquals(50, line.a().perSecond(), 1e-9);
  }

  @Test
  void aPacedRowIsJudgedByItsAge() {
    assertEquals(2, comparison().lines().get(1).ratio(), 0.01);
  }

  @Test
  void anEmptyTableIsNotPrinted() {
    ServerTurn turn =
        new ServerTurn(List.of(), List.of(new ServerTurn.Reading("memory", "MiB", 10)));
    PairedTurns comparison = new PairedTurns(List.of(), PerformanceGoals.NONE);
    comparison.add(turn, turn);
    String text = TextTable.of(comparison);
    assertTrue(text.contains("memory, MiB"), text);
    assertFalse(text.contains("pairs"), text);
  }

  @Test
  void thePageIsSelfContainedAndHasEveryRow() {
    String page = TextTable.page("balsa <2>", TextTable.of(comparison()));
    assertTrue(page.contains("put, 1 in flight"), page);
    assertTrue(page.contains("<title>balsa &lt;2></title>"), page);
    assertFalse(page.contains("http"), "nothing is fetched");
  }

  @Test
  void aGoalIsMetWhenRatioCpuTimeAndP99AreMet() {
    PerformanceGoals.Goal goal = new PerformanceGoals.Goal(3, 0.5, true);
    PairedTurns.Line line = comparison().lines().get(0);
    assertEquals("", goal.missed(line));
    assertEquals("ratio", new PerformanceGoals.Goal(3.1, 0.5, true).missed(line));
    assertEquals("ratio, CPU", new PerformanceGoals.Goal(3.1, 0.4, false).missed(line));
  }

  @Test
  void aReadingMeetsItsGoalByRatioAndByAbsoluteValue() {
    PairedTurns.ReadingLine line = new PairedTurns.ReadingLine("restart", "s", 6, 2.9);
    assertEquals("", new PerformanceGoals.ReadingGoal(0.5, 3).missed(line));
    assertEquals("missed", new PerformanceGoals.ReadingGoal(0.4, 3).missed(line));
    assertEquals("missed", new PerformanceGoals.ReadingGoal(0.5, 2.9).missed(line));
  }

  @Test
  void everySingleMemberRowHasAGoalAgainstEtcdAndNoneAgainstBalsa() {
    PerformanceGoals goals = PerformanceGoals.beside(new ComparedServer("etcd 3.4.23"), 1);
    for (Row row : Row.ALONE) {
      assertTrue(goals.rows().containsKey(row.id()), row.id());
    }
    assertNotEquals(goals, PerformanceGoals.beside(new ComparedServer("etcd 3.7.1"), 1));
    assertEquals(
        PerformanceGoals.NONE, PerformanceGoals.beside(new ComparedServer("balsa 3.7.0"), 1));
  }
}
