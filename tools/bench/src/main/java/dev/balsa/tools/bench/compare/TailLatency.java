package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The slowest requests of a large store: gets and puts of random keys, half each, at a fixed rate.
 * Latency counts from the scheduled time, so a pause counts for every request that it delays.
 *
 * @param rate requests per second; well below what either server can do
 */
record TailLatency(long keys, double rate) {
  private static final TailLatency MILLION = new TailLatency(1_000_000, 4_000);

  /** Pauses are rare, so this takes several times as long as other measurements. */
  private static final int DURATION_FACTOR = 5;

  private static final int CONNECTIONS = 10;
  private static final int IN_FLIGHT = 1_000;
  private static final int VALUE_BYTES = 256;

  static List<ServerTurn.Reading> measure(
      String command, int members, Path directory, double seconds, double warmup)
      throws IOException, InterruptedException {
    try (ServerGroup servers = new ServerGroup(command, members, directory)) {
      servers.start();
      List<ServerTurn.Reading> readings =
          MILLION.run(servers.endpoints().get(0), DURATION_FACTOR * seconds, warmup);
      servers.stop();
      return readings;
    }
  }

  /** Fills a server and measures it. */
  List<ServerTurn.Reading> run(String endpoint, double seconds, double warmup)
      throws IOException, InterruptedException {
    LoadRun.run("fill", load(0).once(List.of(endpoint), List.of()), CallMaker::puts);
    LoadPlan plan = load(rate).during(seconds, warmup, List.of(endpoint), List.of());
    LoadFigures done = LoadRun.run("tail", plan, each -> CallMaker.mixed(each, 1));
    String name = String.format(Locale.ROOT, "%,d keys, %,.0f gets and puts/s: ", keys, rate);
    return List.of(
        new ServerTurn.Reading(name + "p99", "ms", done.millisAt(99)),
        new ServerTurn.Reading(name + "p99.9", "ms", done.millisAt(99.9)),
        new ServerTurn.Reading(name + "worst", "ms", done.millisAt(100)),
        new ServerTurn.Reading(name + "failed", "requests", (double) done.failed()));
  }

  private ServerLoad load(double perSecond) {
    return new ServerLoad(CONNECTIONS, IN_FLIGHT, perSecond, "bench/", keys, VALUE_BYTES);
  }
}
