package dev.balsa.tools.bench.series;

import dev.balsa.tools.bench.compare.ServerLoad;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Measures the points of a curve.
 *
 * @param series the server
 * @param isBrief whether measurements are shorter and the largest points are left out
 * @param figures receives each result
 */
record Probe(LoadSeries series, boolean isBrief, Consumer<LoadFigures> figures) {
  private static final double BRIEF_SECONDS = 1.5;
  private static final double SECONDS = 4;

  String endpoint() {
    return series.servers().endpoints().get(0);
  }

  void fill(ServerLoad load, long times) throws IOException, InterruptedException {
    for (long i = 0; i < times; i++) {
      fill(load, CallMaker::puts);
    }
  }

  /** Puts every key once, with incompressible values. */
  void fillRandom(ServerLoad load) throws IOException, InterruptedException {
    fill(load, CallMaker::randomPuts);
  }

  private void fill(ServerLoad load, Function<LoadPlan, CallMaker> maker)
      throws IOException, InterruptedException {
    LoadRun.run("fill", load.once(series.servers().endpoints(), series.servers().pids()), maker);
  }

  void run(String name, ServerLoad load, Function<LoadPlan, CallMaker> maker)
      throws IOException, InterruptedException {
    note(LoadRun.run(name, plan(load), maker));
  }

  LoadPlan plan(ServerLoad load) {
    double seconds = isBrief ? BRIEF_SECONDS : SECONDS;
    return load.during(seconds, seconds / 2, series.servers().endpoints(), series.servers().pids());
  }

  void note(LoadFigures done) {
    series.report(done);
    figures.accept(done);
  }
}
