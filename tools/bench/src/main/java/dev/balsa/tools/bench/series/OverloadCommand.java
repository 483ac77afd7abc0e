package dev.balsa.tools.bench.series;

import dev.balsa.tools.bench.compare.DataPlace;
import dev.balsa.tools.bench.compare.ServerLoad;
import dev.balsa.tools.bench.load.CallMaker;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "overload",
    description =
        "Far more requests than a server can process at a time: how many it answers, how many it "
            + "refuses with \"too many requests\", and how many fail. The first and the last row "
            + "are puts of a few clients: a server that recovers is as fast as before.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:Every request was answered, or refused at once.",
      "1:Some failed, by a timeout for example, or none was answered."
    })
public final class OverloadCommand implements Callable<Integer> {
  private static final int FEW_CONNECTIONS = 10;
  private static final int FEW_IN_FLIGHT = 100;
  private static final long KEYS = 10_000;

  @Spec private CommandSpec spec;

  @Option(names = "--connections", paramLabel = "N", description = "${DEFAULT-VALUE}.")
  private int connections = 1_600;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "Concurrent requests over all connections (default: ${DEFAULT-VALUE}).")
  private int inFlight = 16_000;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "Value size (default: ${DEFAULT-VALUE}).")
  private int valueBytes = 100;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "Duration of each load (default: ${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "The server; Balsa by default.")
  private String command;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Cluster size (default: ${DEFAULT-VALUE}).")
  private int members = 1;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ServerLoad few = load(FEW_CONNECTIONS, FEW_IN_FLIGHT);
    ServerLoad many = load(connections, inFlight);
    try (LoadSeries series =
        LoadSeries.start(command, members, disk, spec.commandLine().getOut())) {
      series.fill(few, CallMaker::puts);
      series.run("put, few clients, before", few, seconds, 0, CallMaker::puts);
      series.run("put", many, seconds, 0, CallMaker::puts);
      series.run("get", many, seconds, 0, plan -> CallMaker.reads(plan, 1, false));
      series.run("update txn", many, seconds, 0, CallMaker::updates);
      series.run("3 gets to 1 put", many, seconds, 0, plan -> CallMaker.mixed(plan, 3));
      series.run("put, few clients, after", few, seconds, 0, CallMaker::puts);
      return series.isSound() ? 0 : 1;
    }
  }

  private ServerLoad load(int overConnections, int concurrency) {
    return new ServerLoad(overConnections, concurrency, 0, "overload/", KEYS, valueBytes);
  }
}
