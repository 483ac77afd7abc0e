package dev.balsa.comparison.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A table in Markdown whose cells are the medians of their measurements. */
public final class MedianTable {

  private final Set<String> columns = new LinkedHashSet<>();
  private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

  /** Adds a measurement. Rows and columns are in the order of their first one. */
  public void add(String row, String column, double value) {
    columns.add(column);
    rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
        .computeIfAbsent(column, _ -> new ArrayList<>())
        .add(value);
  }

  @Override
  public String toString() {
    StringBuilder table = new StringBuilder("| | " + String.join(" | ", columns) + " |");
    table.append("\n|---|").append("--:|".repeat(columns.size()));
    rows.forEach(
        (title, cells) -> {
          table.append("\n| " + title + " |");
          columns.forEach(each -> table.append(cell(cells.getOrDefault(each, List.of()))));
        });
    return table.toString();
  }

  private static String cell(List<Double> values) {
    return values.isEmpty()
        ? " |"
        : RatioTable.cell(values.stream().sorted().toList().get(values.size() / 2));
  }
}
