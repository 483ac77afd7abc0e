package dev.balsa.comparison.table;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A table in Markdown with a column for each system, and the ratios of one of them to the others.
 *
 * @param <R> the type of the rows
 */
public final class RatioTable<R> {

  private final String own;
  private final Function<R, String> titles;
  private final Map<String, Map<R, Double>> columns = new LinkedHashMap<>();

  /**
   * Creates a table without columns.
   *
   * @param own the title of the column that is divided by the others
   */
  public RatioTable(String own, Function<R, String> titles) {
    this.own = own;
    this.titles = titles;
  }

  /** Adds a column. All have the same rows. */
  public void add(String title, Map<R, Double> cells) {
    columns.put(title, cells);
  }

  @Override
  public String toString() {
    List<String> rivals =
        columns.keySet().stream()
            .filter(each -> !each.equals(own) && columns.containsKey(own))
            .toList();
    StringBuilder table = new StringBuilder("| |");
    columns.keySet().forEach(each -> table.append(" " + each + " |"));
    rivals.forEach(each -> table.append(" ratio to " + each.split(" ", -1)[0] + " |"));
    table.append("\n|---|").append("--:|".repeat(columns.size() + rivals.size()));
    for (R row : columns.values().stream().findFirst().map(Map::keySet).orElse(Set.of())) {
      table.append("\n| " + titles.apply(row) + " |");
      columns.values().forEach(each -> table.append(cell(each.get(row))));
      for (String rival : rivals) {
        table.append(cell(columns.get(own).get(row) / columns.get(rival).get(row)));
      }
    }
    return table.toString();
  }

  static String cell(double value) {
    return String.format(
        Locale.ROOT, value < 2 ? " %.2f |" : value < 100 ? " %.1f |" : " %,.0f |", value);
  }
}
