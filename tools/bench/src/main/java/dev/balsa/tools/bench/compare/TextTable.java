package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.compare.PairedTurns.Line;
import dev.balsa.tools.bench.compare.PairedTurns.ReadingLine;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the result as Markdown that is also readable in a terminal. */
public final class TextTable {

  private TextTable() {}

  /**
   * A column.
   *
   * @param rule the separator below the heading
   * @param cell computes the cell of a row
   */
  private record Column<T>(String title, String rule, Function<T, String> cell) {}

  private static <T> Column<T> text(String title, Function<T, String> cell) {
    return new Column<>(title, ":--", cell);
  }

  private static <T> Column<T> number(String title, String format, ToDoubleFunction<T> cell) {
    return new Column<>(title, "--:", line -> number(format, cell.applyAsDouble(line)));
  }

  /** A table of the loads and one of the additional measurements; empty tables are left out. */
  static String of(PairedTurns comparison) {
    PerformanceGoals goals = comparison.goals();
    List<Column<Line>> loads =
        List.of(
            new Column<>("load", "---", line -> line.row().name()),
            number("A /s", "%,.0f", line -> line.a().perSecond()),
            number("B /s", "%,.0f", line -> line.b().perSecond()),
            new Column<>("B/A", "--:", line -> age(line) + times(line.ratio())),
            text("pairs", TextTable::pairs),
            number("CPU A µs", "%.1f", line -> line.a().serverMicros()),
            number("CPU B µs", "%.1f", line -> line.b().serverMicros()),
            number("B/A", "%.2f", Line::cpuRatio),
            number("p99 A ms", "%.2f", line -> line.a().p99()),
            number("p99 B ms", "%.2f", line -> line.b().p99()),
            number("errors", "%,.0f", Line::failed),
            text("bar", line -> goals.cells(line).get(0)),
            text("", line -> goals.cells(line).get(1)));
    List<Column<ReadingLine>> readings =
        List.of(
            new Column<>("", "---", line -> line.name() + ", " + line.unit()),
            number("A", "%,.2f", ReadingLine::a),
            number("B", "%,.2f", ReadingLine::b),
            number(
                "B/A",
                "%.2f",
                line -> Math.min(line.a(), line.b()) > 0 ? line.b() / line.a() : Double.NaN),
            text("bar", line -> goals.cells(line).get(0)),
            text("", line -> goals.cells(line).get(1)));
    return Stream.of(
            table("%-36s", loads, comparison.lines()),
            table("%-48s", readings, comparison.readings()))
        .filter(table -> !table.isEmpty())
        .collect(Collectors.joining("\n"));
  }

  private static String age(Line line) {
    return line.row().isPaced() ? "age " : "";
  }

  private static String pairs(Line line) {
    return line.ratios().stream().map(TextTable::times).collect(Collectors.joining(" "));
  }

  private static <T> String table(String first, List<Column<T>> columns, List<T> lines) {
    if (lines.isEmpty()) {
      return "";
    }
    StringBuilder text = new StringBuilder(row(first, columns.stream().map(Column::title)));
    text.append(columns.stream().map(Column::rule).collect(Collectors.joining("|", "|", "|\n")));
    lines.forEach(
        line -> text.append(row(first, columns.stream().map(each -> each.cell().apply(line)))));
    return text.toString();
  }

  private static String row(String first, Stream<String> cells) {
    List<String> all = cells.toList();
    return Stream.concat(
            Stream.of(first.formatted(all.get(0))), all.stream().skip(1).map("%8s"::formatted))
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }

  /** Converts text to a self-contained HTML page. */
  public static String page(String title, String text) {
    return "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>%s</title><pre>%s</pre>%n"
        .formatted(escaped(title), escaped(text));
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  static String times(double ratio) {
    return number(ratio < 10 ? "%.2f" : "%.1f", ratio);
  }

  static String number(String format, double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, format, value);
  }
}
