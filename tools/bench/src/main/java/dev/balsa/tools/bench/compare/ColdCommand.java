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
        "What a server's beginning takes: starts A and B in turn, alone, alone with TLS, and three "
            + "members with TLS; then makes the first request of each kind. Says the processor "
            + "time of one server in milliseconds, the median of all rounds, which other work on "
            + "the machine disturbs less than it does the time on the clock.")
public final class ColdCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private TwoServers sides;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "How often each has its turn; ${DEFAULT-VALUE} unless said otherwise.")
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
