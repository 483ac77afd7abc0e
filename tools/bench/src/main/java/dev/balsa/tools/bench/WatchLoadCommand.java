package dev.balsa.tools.bench;

import dev.balsa.tools.bench.load.WatchPlan;
import dev.balsa.tools.bench.load.WatchRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "watch",
    description =
        "Measures watchers under puts. An operation is an event; its latency runs from the"
            + " put's scheduled time to the event's arrival. --rate sets the puts per second;"
            + " without it, the slowest watcher sets the pace.")
final class WatchLoadCommand implements Callable<Integer> {
  private static final double MEBIBYTE = 1 << 20;

  @Mixin private LoadOptions options;
  @Spec private CommandSpec spec;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      description = "Number of watchers (default: ${DEFAULT-VALUE}).")
  private long watchers = 1_000;

  @Option(
      names = "--streams",
      paramLabel = "N",
      description = "Number of streams that they share (default: ${DEFAULT-VALUE}).")
  private int streams = 10;

  @Option(
      names = "--single-key",
      description = "Every watcher watches a key of its own instead of the prefix.")
  private boolean singleKey;

  @Option(
      names = "--window",
      paramLabel = "N",
      description =
          "Maximum number of puts ahead of the slowest watcher (default: ${DEFAULT-VALUE}).")
  private int window = 20;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    ProgressLine progress = new ProgressLine(spec.commandLine().getErr(), "watch");
    WatchPlan plan = new WatchPlan(watchers, streams, singleKey, window);
    WatchRun.Result result = WatchRun.run("watch events", options.plan(), plan, progress);
    progress.clear();
    if (options.report(result.events(), out)) {
      Report.line(
          out,
          "creating the watchers",
          "%.2f s, %,.0f/s",
          result.createSeconds(),
          watchers / result.createSeconds());
      if (result.serverBytesAfter() > 0) {
        long grown = result.serverBytesAfter() - result.serverBytesBefore();
        Report.line(
            out,
            "memory of the watchers",
            "%.0f MiB, %,d bytes a watcher",
            grown / MEBIBYTE,
            grown / watchers);
      }
    }
    out.flush();
    return result.events().operations() == 0 ? LoadCommand.FAILED : 0;
  }
}
