package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/**
 * Measures how a client with a low load is affected by one with an unlimited load: the latency of
 * its 200 puts per second, some gets, transactions and new watches, alone and beside each heavy
 * load; and the throughput of the heavy load relative to running alone.
 *
 * <p>Each heavy load also runs against another server on the same machine. The calm client's
 * latency beside that one is the machine's share, which no scheduler within a server can avoid.
 */
record NoisyNeighbour(ServerGroup server, ServerGroup other, double seconds) {
  private static final double PUTS_PER_SECOND = 200;
  private static final double OTHERS_PER_SECOND = 50;
  private static final long WATCH_MILLIS = 20;
  private static final double SETTLING_SECONDS = 1;
  private static final double NANOS_PER_MILLI = 1e6;
  private static final int LISTED = 2_000;
  private static final int PERCENT = 100;

  /** A load without a rate limit. */
  private record Heavy(String label, ServerLoad load, Function<LoadPlan, CallMaker> maker) {}

  private static final Heavy LISTS =
      new Heavy(
          "100 lists of 2,000 KB",
          new ServerLoad(10, 100, 0, "listed/", LISTED, 1_024),
          plan -> CallMaker.reads(plan, LISTED, false));

  private static final Heavy PUTS =
      new Heavy(
          "1,000 puts of 4 KB",
          new ServerLoad(10, 1_000, 0, "heavy/", 100_000, 4_096),
          CallMaker::puts);

  static List<ServerTurn.Reading> measure(
      String command, Path directory, double seconds, double runIn)
      throws IOException, InterruptedException {
    Path second = Files.createDirectory(directory.resolve("other"));
    try (ServerGroup server = new ServerGroup(command, 1, directory);
        ServerGroup other = new ServerGroup(command, 1, second)) {
      for (ServerGroup each : List.of(server, other)) {
        each.start();
        LoadRun.run("fill", LISTS.load.once(each.endpoints(), List.of()), CallMaker::puts);
      }
      List<String> both = List.of(server.endpoints().get(0), other.endpoints().get(0));
      for (Heavy heavy : List.of(LISTS, PUTS)) {
        run(heavy, runIn / 2, both);
      }
      List<ServerTurn.Reading> readings = new NoisyNeighbour(server, other, seconds).readings();
      server.stop();
      other.stop();
      return readings;
    }
  }

  private List<ServerTurn.Reading> readings() throws IOException, InterruptedException {
    List<ServerTurn.Reading> readings = new ArrayList<>();
    addLatencies("alone", readings);
    for (Heavy heavy : List.of(LISTS, PUTS)) {
      double alone = run(heavy, seconds, server.endpoints()).perSecond();
      double beside = addLatenciesBeside(heavy, server, "", readings);
      addLatenciesBeside(heavy, other, " on another server", readings);
      double kept = PERCENT * beside / alone;
      readings.add(new ServerTurn.Reading("rate kept by " + heavy.label, "%", kept));
    }
    return readings;
  }

  /** Returns the throughput of the heavy load. */
  private double addLatenciesBeside(
      Heavy heavy, ServerGroup target, String where, List<ServerTurn.Reading> readings)
      throws IOException, InterruptedException {
    CompletableFuture<LoadFigures> load =
        inBackground(() -> run(heavy, seconds + 2 * SETTLING_SECONDS, target.endpoints()));
    addLatencies("beside " + heavy.label + where, readings);
    return load.join().perSecond();
  }

  private static LoadFigures run(Heavy heavy, double duration, List<String> endpoints)
      throws IOException, InterruptedException {
    LoadPlan plan = heavy.load.during(duration, SETTLING_SECONDS, endpoints, List.of());
    return LoadRun.run(heavy.label, plan, heavy.maker);
  }

  private void addLatencies(String where, List<ServerTurn.Reading> readings)
      throws IOException, InterruptedException {
    List<CompletableFuture<Histogram>> calls =
        List.of(
            inBackground(() -> paced(PUTS_PER_SECOND, CallMaker::puts)),
            inBackground(() -> paced(OTHERS_PER_SECOND, plan -> CallMaker.reads(plan, 1, false))),
            inBackground(() -> paced(OTHERS_PER_SECOND, CallMaker::updates)));
    Histogram watches = newWatches();
    add("put " + where, calls.get(0).join(), readings);
    add("get " + where, calls.get(1).join(), readings);
    add("txn " + where, calls.get(2).join(), readings);
    add("new watch " + where, watches, readings);
  }

  private static void add(String name, Histogram latency, List<ServerTurn.Reading> readings) {
    for (int percentile : new int[] {50, 99}) {
      double millis = latency.getValueAtPercentile(percentile) / NANOS_PER_MILLI;
      readings.add(new ServerTurn.Reading(name, "p" + percentile + " ms", millis));
    }
  }

  private Histogram paced(double rate, Function<LoadPlan, CallMaker> maker)
      throws IOException, InterruptedException {
    LoadPlan plan =
        new ServerLoad(1, 200, rate, "calm/", 1_000, 100)
            .during(seconds, SETTLING_SECONDS, server.endpoints(), List.of());
    return LoadRun.run("calm", plan, maker).latency();
  }

  private Histogram newWatches() throws InterruptedException {
    Histogram latency = new Histogram(3);
    try (BalsaClient client = BalsaClient.connect(server.endpoints().get(0))) {
      client.watches().listen(Watch.key("calm"), batch -> {}).started().await(); // connects
      long end = System.nanoTime() + (long) (1e9 * (seconds + SETTLING_SECONDS));
      while (System.nanoTime() < end) {
        long began = System.nanoTime();
        try (Watcher watcher = client.watches().listen(Watch.key("calm"), batch -> {})) {
          watcher.started().await();
        }
        latency.recordValue(System.nanoTime() - began);
        Thread.sleep(WATCH_MILLIS);
      }
    }
    return latency;
  }

  /** A load that runs on its own thread. */
  private interface Load<T> {
    T run() throws IOException, InterruptedException;
  }

  private static <T> CompletableFuture<T> inBackground(Load<T> load) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                result.complete(load.run());
              } catch (IOException | InterruptedException | RuntimeException e) {
                result.completeExceptionally(e);
              }
            },
            "noisy-neighbour");
    thread.setDaemon(true);
    thread.start();
    return result;
  }
}
