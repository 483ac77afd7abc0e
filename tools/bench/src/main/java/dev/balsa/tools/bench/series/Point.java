package dev.balsa.tools.bench.series;

import dev.balsa.tools.bench.load.LoadFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One measured value of a curve.
 *
 * @param load the kind of request
 * @param at the position on the axis
 * @param residentMebibytes the server's memory at the end
 */
record Point(
    String curve,
    String server,
    String load,
    long at,
    double perSecond,
    double p50,
    double p99,
    double serverMicros,
    double residentMebibytes,
    long failed) {
  private static final int FIELDS = 10;
  private static final double MEBIBYTE = 1 << 20;
  private static final String COMMENT = "#";

  static Point of(Curve curve, String server, long at, LoadFigures done) {
    return new Point(
        curve.id(),
        server,
        done.name(),
        at,
        done.perSecond(),
        done.millisAt(50),
        done.millisAt(99),
        done.serverMicros(),
        done.usage().serverResidentBytes() / MEBIBYTE,
        done.failed());
  }

  /** Reads the points from a file; empty if the file does not exist. */
  static List<Point> read(Path file) throws IOException {
    List<Point> points = new ArrayList<>();
    if (file != null && Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        if (!line.isBlank() && !line.startsWith(COMMENT)) {
          points.add(parse(file, line));
        }
      }
    }
    return points;
  }

  /** Writes the points, one per line with tabs between the fields. */
  static void write(Path file, List<Point> points) throws IOException {
    Files.write(file, points.stream().map(Point::line).toList());
  }

  private static Point parse(Path file, String line) throws IOException {
    String[] fields = line.strip().split("\t", -1);
    try {
      if (fields.length == FIELDS) {
        return new Point(
            fields[0],
            fields[1],
            fields[2],
            Long.parseLong(fields[3]),
            Double.parseDouble(fields[4]),
            Double.parseDouble(fields[5]),
            Double.parseDouble(fields[6]),
            Double.parseDouble(fields[7]),
            Double.parseDouble(fields[8]),
            Long.parseLong(fields[9]));
      }
    } catch (NumberFormatException e) {
      throw new IOException(file + " has a line with an invalid number: " + line, e);
    }
    throw new IOException(file + " has a line that is not a result of \"bench scale\": " + line);
  }

  private String line() {
    return String.format(
        Locale.ROOT,
        "%s\t%s\t%s\t%d\t%.2f\t%.4f\t%.4f\t%.2f\t%.1f\t%d",
        curve,
        server,
        load,
        at,
        perSecond,
        p50,
        p99,
        serverMicros,
        residentMebibytes,
        failed);
  }

  /** The point as a Markdown table row. */
  String row() {
    return String.format(
        Locale.ROOT,
        "| %s | %s | %,d | %,.0f | %.2f | %.2f | %.1f | %,.0f | %,d |%n",
        server,
        load,
        at,
        perSecond,
        p50,
        p99,
        serverMicros,
        residentMebibytes,
        failed);
  }
}
