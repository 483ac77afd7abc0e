package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.EchoServer;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "ceiling",
    description =
        "1,024 requests in flight on a bare gRPC-Java echo server inside the generator, then as "
            + "puts on server A and server B, in turn: what gRPC-Java can do here, and what share "
            + "of it a server reaches.")
public final class CeilingCommand implements Callable<Integer> {
  private static final Row PUT =
      Row.ALONE.stream().filter(row -> row.id().equals("put-1024")).findFirst().orElseThrow();

  @Spec private CommandSpec spec;

  @Mixin private TwoServers sides;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Measurements per server (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "4",
      description = "Duration of each measurement (default: ${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      defaultValue = "30",
      description = "Warm-up time (default: ${DEFAULT-VALUE}).")
  private double warmup;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(sides.heading());
    PairedTurns comparison = new PairedTurns(List.of(PUT), PerformanceGoals.NONE);
    List<Double> echoes = new ArrayList<>();
    List<Double> shares = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      double echo = echo();
      ServerTurn ofA = turn(sides.a());
      ServerTurn ofB = turn(sides.b());
      comparison.add(ofA, ofB);
      echoes.add(echo);
      shares.add(ofB.rows().get(0).perSecond() / echo);
    }
    out.print(TextTable.of(comparison));
    out.printf(
        Locale.ROOT,
        "%necho: %,.0f/s; B reaches %.2f of it%n",
        PairedTurns.median(echoes),
        PairedTurns.median(shares));
    out.flush();
    return 0;
  }

  private double echo() throws IOException, InterruptedException {
    try (EchoServer server = new EchoServer(0)) {
      LoadPlan plan =
          new ServerLoad(PUT.connections(), PUT.inFlight(), 0, "bench/", Row.KEYS, 100)
              .during(seconds, warmup, List.of("127.0.0.1:" + server.port()), List.of());
      return LoadRun.run("echo", plan, CallMaker::echoes).perSecond();
    }
  }

  private ServerTurn turn(String command) throws IOException, InterruptedException {
    try (ScratchDirectory data = disk.fresh();
        ServerGroup server = new ServerGroup(command, 1, data.path())) {
      server.start();
      LoadFigures puts = PUT.run(server, Optional.empty(), seconds, warmup, 0);
      return new ServerTurn(List.of(puts), List.of());
    }
  }
}
