package dev.balsa.tools.bench.compare;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "cold",
    description =
        "Measures startup cost: starts A and B in turn (alone, alone with TLS, and as three"
            + " members with TLS), then sends the first request of each kind. Reports the median"
            + " CPU time per server in milliseconds, which is less sensitive to other load than"
            + " wall time.")
public final class ColdCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private TwoServers sides;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PairedTurns comparison = new PairedTurns(List.of(), PerformanceGoals.NONE);
    for (int round = 0; round < rounds; round++) {
      ServerTurn ofA = turn(sides.a());
      comparison.add(ofA, turn(sides.b()));
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(sides.heading());
    out.print(TextTable.of(comparison));
    out.flush();
    return 0;
  }

  private ServerTurn turn(String command) throws IOException, InterruptedException {
    return new ServerTurn(List.of(), FirstSeconds.measure(command, disk));
  }
}
