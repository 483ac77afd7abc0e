package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "upkeep",
    description =
        "How long puts take while a server compacts its history, streams a snapshot and "
            + "defragments. Puts come at a fixed rate, and their latency counts from the moment "
            + "they were due. Two servers in turn, each time fresh.")
public final class UpkeepCommand implements Callable<Integer> {
  private static final int CONNECTIONS = 10;
  private static final int VALUE_BYTES = 256;

  /** More requests than queue up while a server pauses briefly. */
  private static final int IN_FLIGHT = 2_000;

  @Spec private CommandSpec spec;

  @Mixin private TwoServers sides;

  @Option(names = "--short", description = "Two pairs, less data, short measurements.")
  private boolean brief;

  @Option(
      names = "--pairs",
      paramLabel = "N",
      description = "Number of pairs (default: 3; with --short, 2).")
  private Integer pairs;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration of each measurement (default: 15; with --short, 4).")
  private Double seconds;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of keys of 256 bytes (default: 300,000; with --short, 40,000).")
  private Long keys;

  @Option(
      names = "--versions",
      paramLabel = "N",
      description =
          "Versions written per key, for the compaction to remove (default: ${DEFAULT-VALUE}).")
  private int versions = 4;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Puts per second (default: half of the slower server's maximum).")
  private Double rate;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(sides.heading());
    double perSecond =
        rate != null ? rate : Math.max(1, Math.min(maxRate(sides.a()), maxRate(sides.b())) / 2);
    out.printf(Locale.ROOT, "%,.0f puts a second%n%n", perSecond);
    PairedTurns comparison = new PairedTurns(List.of(), PerformanceGoals.NONE);
    int count = pairs != null ? pairs : brief ? 2 : 3;
    for (int pair = 0; pair < count; pair++) {
      ServerTurn ofA = turn(sides.a(), perSecond);
      comparison.add(ofA, turn(sides.b(), perSecond));
    }
    out.print(TextTable.of(comparison));
    out.flush();
    return 0;
  }

  private double maxRate(String command) throws IOException, InterruptedException {
    try (ScratchDirectory data = disk.fresh();
        ServerGroup server = new ServerGroup(command, 1, data.path())) {
      server.start();
      fill(server);
      return puts(server, load(100, 0)).perSecond();
    }
  }

  private ServerTurn turn(String command, double perSecond)
      throws IOException, InterruptedException {
    List<ServerTurn.Reading> readings = new ArrayList<>();
    try (ScratchDirectory data = disk.fresh();
        ServerGroup server = new ServerGroup(command, 1, data.path());
        BalsaClient client = BalsaClient.connect(server.endpoints().get(0))) {
      server.start();
      for (int i = 0; i < versions; i++) {
        fill(server);
      }
      for (MaintenanceOperation operation : MaintenanceOperation.values()) {
        CompletableFuture<Double> done =
            CompletableFuture.supplyAsync(
                () -> seconds(operation, client),
                CompletableFuture.delayedExecutor(
                    (long) (warmup() * 1_000), TimeUnit.MILLISECONDS));
        LoadFigures puts = puts(server, load(IN_FLIGHT, perSecond));
        String beside = "put beside " + operation.words() + ", ";
        readings.add(new ServerTurn.Reading(beside + "p50", "ms", puts.millisAt(50)));
        readings.add(new ServerTurn.Reading(beside + "p99", "ms", puts.millisAt(99)));
        readings.add(new ServerTurn.Reading(beside + "worst", "ms", puts.millisAt(100)));
        readings.add(new ServerTurn.Reading(operation.words() + " takes", "s", done.join()));
        readings.add(new ServerTurn.Reading(beside + "failed", "requests", puts.failed()));
      }
    }
    return new ServerTurn(List.of(), readings);
  }

  private static double seconds(MaintenanceOperation operation, BalsaClient client) {
    long begin = System.nanoTime();
    operation.run(client);
    return (System.nanoTime() - begin) / 1e9;
  }

  private void fill(ServerGroup server) throws IOException, InterruptedException {
    LoadRun.run("fill", load(200, 0).once(server.endpoints(), server.pids()), CallMaker::puts);
  }

  private LoadFigures puts(ServerGroup server, ServerLoad load)
      throws IOException, InterruptedException {
    LoadPlan plan = load.during(measured(), warmup(), server.endpoints(), server.pids());
    return LoadRun.run("put", plan, CallMaker::puts);
  }

  private double measured() {
    return seconds != null ? seconds : brief ? 4 : 15;
  }

  private double warmup() {
    return measured() / 4;
  }

  private ServerLoad load(int inFlight, double perSecond) {
    long count = keys != null ? keys : brief ? 40_000 : 300_000;
    return new ServerLoad(CONNECTIONS, inFlight, perSecond, "upkeep/", count, VALUE_BYTES);
  }
}
