package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.EchoServer;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadProgress;
import dev.balsa.tools.bench.load.LoadRun;
import dev.balsa.tools.bench.load.WatchPlan;
import dev.balsa.tools.bench.load.WatchRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A low load, which is what most servers have most of the time: a few requests per second at a
 * fixed rate, right after startup and again after full load.
 *
 * @param endpoint the server that gets the requests
 * @param pids the processes whose CPU time counts
 * @param seconds duration of each measurement
 */
record LowLoad(String endpoint, List<Long> pids, double seconds) {
  private static final double PUTS_PER_SECOND = 50;
  private static final double WATCHED_PUTS_PER_SECOND = 200;
  private static final int P50 = 50;
  private static final int P99 = 99;
  private static final int PERCENT = 100;
  private static final double GENERATOR_WARMUP_SECONDS = 2;

  /**
   * Starts servers and measures.
   *
   * @param seconds duration of each measurement
   * @param fullLoadSeconds duration of the full load in between
   */
  static List<ServerTurn.Reading> measure(
      String command, int members, Path directory, double seconds, double fullLoadSeconds)
      throws IOException, InterruptedException {
    warmUpGenerator();
    try (ServerGroup servers = new ServerGroup(command, members, directory)) {
      servers.start();
      LowLoad load = new LowLoad(servers.endpoints().get(0), servers.pids(), seconds);
      List<ServerTurn.Reading> readings = new ArrayList<>(load.run("fresh"));
      for (Row row : List.of(Row.PUT_100, Row.WATCH)) {
        var unused = row.run(servers, Optional.empty(), fullLoadSeconds / 2, 0, 0);
      }
      IdleWait.await(servers.pids());
      readings.addAll(load.run("after full load"));
      servers.stop();
      return readings;
    }
  }

  /**
   * Lets the JVM compile the generator's own code. Otherwise the latencies of the first server
   * would be those of a slow client.
   */
  private static void warmUpGenerator() throws IOException, InterruptedException {
    try (EchoServer echo = new EchoServer(0)) {
      LoadPlan plan =
          new ServerLoad(1, 10, 0, "bench/", 1_000, 100)
              .during(GENERATOR_WARMUP_SECONDS, 0, List.of("127.0.0.1:" + echo.port()), List.of());
      var unused = LoadRun.run("echo", plan, CallMaker::puts);
    }
  }

  /**
   * Measures puts, then puts with a watcher.
   *
   * @param when begins the name of each reading
   */
  List<ServerTurn.Reading> run(String when) throws IOException, InterruptedException {
    LoadPlan plan = plan("bench/", PUTS_PER_SECOND);
    LoadFigures puts = LoadRun.run("puts", plan, CallMaker::puts);
    WatchRun.Result watched =
        WatchRun.run(
            "events",
            plan("watched/", WATCHED_PUTS_PER_SECOND),
            new WatchPlan(1, 1, false, 1),
            LoadProgress.SILENT);
    String put = when + ": 50 puts/s, ";
    String event = when + ": 200 puts/s, event behind answer, ";
    return List.of(
        new ServerTurn.Reading(put + "p50", "ms", puts.millisAt(P50)),
        new ServerTurn.Reading(put + "p99", "ms", puts.millisAt(P99)),
        new ServerTurn.Reading(put + "processor time of one", "µs", puts.serverMicros()),
        new ServerTurn.Reading(event + "p50", "ms", percentile(watched.delays(), P50)),
        new ServerTurn.Reading(event + "p99", "ms", percentile(watched.delays(), P99)));
  }

  private LoadPlan plan(String prefix, double rate) {
    // Several requests may be in flight, so that a slow one does not delay the others.
    return new ServerLoad(1, 10, rate, prefix, 1_000, 100)
        .during(seconds, 0, List.of(endpoint), pids);
  }

  private static double percentile(List<Double> sorted, int percent) {
    return sorted.get((sorted.size() - 1) * percent / PERCENT);
  }
}
