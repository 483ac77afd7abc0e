package dev.balsa.tools.bench;

import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of all load commands. */
final class LoadOptions {
  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2379",
      description = "Servers, without TLS; connections are spread over them. ${DEFAULT-VALUE}.")
  private List<String> endpoints;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Connections; ${DEFAULT-VALUE} unless said otherwise.")
  private int connections = 10;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description =
          "Requests under way at a time, over all connections; ${DEFAULT-VALUE} unless said"
              + " otherwise.")
  private int inFlight = 100;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Requests a second, at fixed moments. A latency then counts from the moment at which "
              + "the request should have left, so that a server that stands still is charged for "
              + "all that had to wait. Without it every request follows the answer to another.")
  private double rate;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "How long is measured; ${DEFAULT-VALUE} unless said otherwise.")
  private double seconds;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      defaultValue = "3",
      description = "How long the load runs before that; ${DEFAULT-VALUE} unless said otherwise.")
  private double warmup;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Threads of the generator; one drives what two cores can serve.")
  private int threads = 1;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "How many keys there are; ${DEFAULT-VALUE} unless said otherwise.")
  private long keys = 100_000;

  @Option(
      names = "--key-size",
      paramLabel = "BYTES",
      description = "How long a key is; ${DEFAULT-VALUE} unless said otherwise.")
  private int keyBytes = 16;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "How long a value is; ${DEFAULT-VALUE} unless said otherwise.")
  private int valueBytes = 100;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "What keys begin with; ${DEFAULT-VALUE} unless said otherwise.")
  private String prefix = "bench/";

  @Option(
      names = "--sequential",
      description = "Keys in turn instead of by chance (the same chance in every run).")
  private boolean sequential;

  @Option(
      names = "--server-pid",
      split = ",",
      paramLabel = "PID",
      description = "The servers' processes: their processor time and memory are shown too.")
  private List<Long> serverPids = List.of();

  @Option(names = "--json", description = "One JSON object instead of the table.")
  private boolean json;

  @Option(
      names = "--tsv",
      description =
          "One line instead, tabs between: the load, how many a second, p50 and p99 in ms, the "
              + "servers' processor time for each in µs and their memory in MiB, errors.")
  private boolean tsv;

  LoadPlan plan() {
    return plan(!sequential, 0);
  }

  /** A plan that goes through all keys in order, the given number of times. */
  LoadPlan eachKey(long times) {
    return plan(false, keys * times);
  }

  private LoadPlan plan(boolean random, long count) {
    return new LoadPlan(
        endpoints,
        connections,
        inFlight,
        threads,
        rate,
        seconds,
        warmup,
        count,
        prefix,
        keys,
        keyBytes,
        valueBytes,
        random,
        serverPids);
  }

  /** Prints the results in the chosen format; true if that is a table, which callers may extend. */
  boolean report(LoadFigures figures, PrintWriter out) {
    if (json) {
      out.println(Report.json(figures));
    } else if (tsv) {
      out.println(Report.tsv(figures));
    } else {
      Report.table(figures, out);
    }
    out.flush();
    return !json && !tsv;
  }
}
