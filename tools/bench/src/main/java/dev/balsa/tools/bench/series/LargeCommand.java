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
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "large",
    description =
        "Fills a server with more random data than fits into its heap or into the machine's "
            + "memory, and measures puts, gets, a restart after a stop and one after a kill. It "
            + "needs twice as much space on the disk.")
public final class LargeCommand implements Callable<Integer> {
  private static final double GIBIBYTE = 1 << 30;

  @Spec private CommandSpec spec;

  @Option(names = "--gib", paramLabel = "N", required = true, description = "How much data.")
  private double gibibytes;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "Value size (default: ${DEFAULT-VALUE}).")
  private int valueBytes = 16_384;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue =
          "env BALSA_JAVA_OPTS=-Xmx512m ${env:BALSA_SERVER:-balsa} --quota-backend-bytes=-1",
      description = "The server; Balsa with a heap of 512 MiB and no quota by default.")
  private String command;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "20",
      description = "Duration of each load (default: ${DEFAULT-VALUE}).")
  private double seconds;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    long keys = (long) (gibibytes * GIBIBYTE / valueBytes);
    if (keys < 1) {
      throw new ParameterException(spec.commandLine(), "--gib is less than one value");
    }
    ServerLoad load = new ServerLoad(8, 64, 0, "large/", keys, valueBytes);
    try (LoadSeries series = LoadSeries.start(command, 1, disk, spec.commandLine().getOut())) {
      series.fill(load, CallMaker::randomPuts);
      measure(series, load, "");
      series.servers().stop();
      series.report("started again after a stop: %.2f s", series.servers().start());
      measure(series, load, " after the stop");
      series.servers().killAndWait();
      series.report("started again after a kill: %.2f s", series.servers().start());
      measure(series, load, " after the kill");
    }
    return 0;
  }

  private void measure(LoadSeries series, ServerLoad load, String when)
      throws IOException, InterruptedException {
    series.run("get" + when, load, seconds, 0, plan -> CallMaker.reads(plan, 1, false));
    series.run("put" + when, load, seconds, 0, CallMaker::randomPuts);
  }
}
