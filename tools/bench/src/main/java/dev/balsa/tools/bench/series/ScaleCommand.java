package dev.balsa.tools.bench.series;

import dev.balsa.tools.bench.compare.ComparedServer;
import dev.balsa.tools.bench.compare.DataPlace;
import dev.balsa.tools.bench.compare.TextTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "scale",
    description =
        "How rate, latency and cost change while one quantity grows: requests in flight, keys, "
            + "watchers, the size of a value, versions. Each curve has a fresh server.",
    footer = {
      "",
      "Examples:",
      "  bench scale --short                             without the largest points",
      "  bench scale --a etcd --page scale.html          etcd beside Balsa",
      "  bench scale --only keys --data scale.tsv        one curve; the others stay as they were",
      "  bench scale --draw --data scale.tsv --markdown scale.md"
    })
public final class ScaleCommand implements Callable<Integer> {
  private static final String HEAD =
      """
      | server | load | at | /s | p50 ms | p99 ms | CPU µs | MiB | errors |
      |---|---|--:|--:|--:|--:|--:|--:|--:|
      """;

  @Spec private CommandSpec spec;

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "CURVE",
      description = "Only these: in-flight keys watchers value-size history.")
  private List<String> only = List.of();

  @Option(names = "--short", description = "Shorter measurements, without the largest point.")
  private boolean brief;

  @Option(names = "--draw", description = "Measure nothing; render the results in --data.")
  private boolean draw;

  @Option(names = "--a", paramLabel = "CMD", description = "Another server to measure beside it.")
  private String commandA;

  @Option(
      names = "--b",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa} --quota-backend-bytes=-1",
      description = "The server; Balsa without a quota by default.")
  private String commandB;

  @Option(
      names = "--data",
      paramLabel = "FILE",
      description =
          "File that stores the results; curves that are not measured now are read from it.")
  private Path data;

  @Option(names = "--page", paramLabel = "FILE", description = "Write the tables as HTML.")
  private Path page;

  @Option(names = "--markdown", paramLabel = "FILE", description = "Write the tables as Markdown.")
  private Path markdown;

  @Option(names = "--plots", paramLabel = "DIR", description = "Write an SVG image of each curve.")
  private Path plots;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Curve> curves = curves();
    List<Point> points = Point.read(data);
    for (Curve curve : draw ? List.<Curve>of() : curves) {
      if (commandA != null) {
        measure(curve, commandA, points);
      }
      measure(curve, commandB, points);
      if (data != null) {
        Point.write(data, points);
      }
    }
    write(points);
    return 0;
  }

  private List<Curve> curves() {
    List<Curve> chosen =
        Arrays.stream(Curve.values())
            .filter(curve -> only.isEmpty() || only.contains(curve.id()))
            .toList();
    if (chosen.size() < only.size()) {
      throw new ParameterException(spec.commandLine(), "unknown curve in " + only);
    }
    return chosen;
  }

  /** Measures a curve and replaces older points of the same server. */
  private void measure(Curve curve, String command, List<Point> points)
      throws IOException, InterruptedException {
    String version = ComparedServer.of(command).version();
    List<Point> measured = new ArrayList<>();
    List<Long> places = curve.places();
    try (LoadSeries series = LoadSeries.start(command, 1, disk, spec.commandLine().getOut())) {
      for (long at : brief ? places.subList(0, places.size() - 1) : places) {
        series.report("%s: %,d", curve.title(), at);
        curve.measure(
            new Probe(series, brief, done -> measured.add(Point.of(curve, version, at, done))), at);
      }
    }
    points.removeIf(old -> old.curve().equals(curve.id()) && old.server().equals(version));
    points.addAll(measured);
  }

  private void write(List<Point> points) throws IOException {
    StringBuilder text = new StringBuilder("# Scaling\n");
    for (Curve curve : Curve.values()) {
      List<Point> own = points.stream().filter(each -> each.curve().equals(curve.id())).toList();
      if (!own.isEmpty()) {
        text.append("\n## ").append(curve.title()).append("\n\n").append(HEAD);
        text.append(own.stream().map(Point::row).collect(Collectors.joining()));
        if (plots != null) {
          Files.createDirectories(plots);
          Files.writeString(plots.resolve(curve.id() + ".svg"), CurvePlot.of(curve, own));
        }
      }
    }
    if (markdown != null) {
      Files.writeString(markdown, text);
    }
    if (page != null) {
      Files.writeString(page, TextTable.page("Scaling", text.toString()));
    }
    if (draw && markdown == null && page == null && plots == null) {
      spec.commandLine().getOut().print(text);
      spec.commandLine().getOut().flush();
    }
  }
}
