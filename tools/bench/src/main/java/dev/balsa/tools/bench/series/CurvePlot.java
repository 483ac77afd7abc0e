package dev.balsa.tools.bench.series;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Draws the throughput of a curve as an SVG image; both axes are logarithmic. */
final class CurvePlot {
  private static final int WIDTH = 640;
  private static final int HEIGHT = 320;
  private static final int MARGIN = 60;
  private static final int LINE = 16;
  private static final List<String> COLOURS =
      List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9");

  private final double left;
  private final double right;
  private final double bottom;
  private final double top;

  private CurvePlot(List<Point> points) {
    left = points.stream().mapToDouble(Point::at).min().orElse(1);
    right = points.stream().mapToDouble(Point::at).max().orElse(1);
    bottom = points.stream().mapToDouble(Point::perSecond).min().orElse(1);
    top = points.stream().mapToDouble(Point::perSecond).max().orElse(1);
  }

  /** The image of a curve, with a line for each load and server. */
  static String of(Curve curve, List<Point> points) {
    List<Point> shown = points.stream().filter(point -> point.perSecond() > 0).toList();
    return new CurvePlot(shown).draw(curve, shown);
  }

  private String draw(Curve curve, List<Point> points) {
    Map<String, List<Point>> lines =
        points.stream()
            .collect(
                Collectors.groupingBy(
                    point -> point.server() + ": " + point.load(),
                    LinkedHashMap::new,
                    Collectors.toList()));
    StringBuilder svg = new StringBuilder();
    svg.append(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
                .formatted(WIDTH, HEIGHT + LINE * lines.size())
            + " font-size=\"12\">");
    text(svg, MARGIN, LINE, "black", "Operations a second by: " + curve.title());
    text(svg, 0, HEIGHT - MARGIN, "black", number(bottom));
    text(svg, 0, MARGIN, "black", number(top));
    text(svg, MARGIN, HEIGHT - MARGIN + LINE, "black", number(left));
    text(svg, WIDTH - MARGIN, HEIGHT - MARGIN + LINE, "black", number(right));
    int index = 0;
    for (Map.Entry<String, List<Point>> line : lines.entrySet()) {
      String colour = COLOURS.get(index % COLOURS.size());
      svg.append("<polyline fill=\"none\" stroke=\"").append(colour).append("\" points=\"");
      line.getValue()
          .forEach(point -> svg.append(place((double) point.at(), point.perSecond())).append(' '));
      svg.append("\"/>");
      text(svg, MARGIN, HEIGHT - LINE + LINE * index, colour, line.getKey());
      index++;
    }
    return svg.append("</svg>\n").toString();
  }

  private String place(double at, double perSecond) {
    double x = MARGIN + share(at, left, right) * (WIDTH - 2 * MARGIN);
    double y = HEIGHT - MARGIN - share(perSecond, bottom, top) * (HEIGHT - 2 * MARGIN);
    return String.format(Locale.ROOT, "%.1f,%.1f", x, y);
  }

  private static double share(double value, double min, double max) {
    return max > min ? Math.log(value / min) / Math.log(max / min) : 0.5;
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  private static void text(StringBuilder svg, int x, int y, String colour, String text) {
    String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
    svg.append("<text x=\"%d\" y=\"%d\" fill=\"%s\">%s</text>".formatted(x, y, colour, escaped));
  }
}
