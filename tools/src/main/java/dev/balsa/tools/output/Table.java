package dev.balsa.tools.output;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * A table for people.
 *
 * @param columns the headings
 * @param rows each with as many cells as there are headings
 */
public record Table(List<String> columns, List<List<String>> rows) {

  private static final String ASCII_RULE = "+-++";

  /** Checks that every row has a cell for every column, and escapes control characters. */
  public Table {
    for (List<String> row : rows) {
      if (row.size() != columns.size()) {
        throw new IllegalArgumentException(row + " does not fit " + columns);
      }
    }
    rows = rows.stream().map(row -> row.stream().map(ControlCharacters::escape).toList()).toList();
  }

  /** The lines of {@code -w table}, with box-drawing characters as in etcd's tools. */
  public List<String> lines() {
    return lines(true);
  }

  /** The lines for the simple format of the commands that only Balsa has. */
  public List<String> asciiLines() {
    return lines(false);
  }

  private List<String> lines(boolean boxes) {
    int[] widths = widths();
    String bar = boxes ? "│" : "|";
    List<String> lines = new ArrayList<>();
    lines.add(rule(widths, boxes ? "┌─┬┐" : ASCII_RULE));
    lines.add(headings(widths, bar));
    if (!boxes || !rows.isEmpty()) {
      lines.add(rule(widths, boxes ? "├─┼┤" : ASCII_RULE));
    }
    for (List<String> row : rows) {
      lines.add(cells(row, widths, bar));
    }
    lines.add(rule(widths, boxes ? "└─┴┘" : ASCII_RULE));
    return lines;
  }

  /**
   * @param parts the left end, the line, a crossing and the right end
   */
  private static String rule(int[] widths, String parts) {
    StringJoiner rule =
        new StringJoiner(parts.substring(2, 3), parts.substring(0, 1), parts.substring(3));
    for (int width : widths) {
      rule.add(parts.substring(1, 2).repeat(width + 2));
    }
    return rule.toString();
  }

  private int[] widths() {
    int[] widths = new int[columns.size()];
    for (int i = 0; i < widths.length; i++) {
      widths[i] = length(columns.get(i));
      for (List<String> row : rows) {
        widths[i] = Math.max(widths[i], length(row.get(i)));
      }
    }
    return widths;
  }

  private static int length(String text) {
    return text.codePointCount(0, text.length());
  }

  private String headings(int[] widths, String bar) {
    StringBuilder line = new StringBuilder(bar);
    for (int i = 0; i < widths.length; i++) {
      int spare = widths[i] - length(columns.get(i));
      line.append(' ')
          .append(" ".repeat(spare / 2))
          .append(columns.get(i))
          .append(" ".repeat(spare - spare / 2))
          .append(' ')
          .append(bar);
    }
    return line.toString();
  }

  private static String cells(List<String> row, int[] widths, String bar) {
    StringBuilder line = new StringBuilder(bar);
    for (int i = 0; i < widths.length; i++) {
      line.append(' ')
          .append(" ".repeat(widths[i] - length(row.get(i))))
          .append(row.get(i))
          .append(' ')
          .append(bar);
    }
    return line.toString();
  }
}
