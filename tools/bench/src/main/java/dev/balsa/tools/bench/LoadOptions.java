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
      description =
          "Servers, without TLS; connections are spread over them (default: ${DEFAULT-VALUE}).")
  private List<String> endpoints;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Number of connections (default: ${DEFAULT-VALUE}).")
  private int connections = 10;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "Concurrent requests over all connections (default: ${DEFAULT-VALUE}).")
  private int inFlight = 100;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Requests per second, on a fixed schedule. Latency then counts from the scheduled"
              + " send time, which avoids coordinated omission. Without this flag, each request"
              + " is sent when a response arrives.")
  private double rate;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "10",
      description = "Measurement time (default: ${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      defaultValue = "3",
      description = "Warm-up time (default: ${DEFAULT-VALUE}).")
  private double warmup;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Generator threads; one saturates a server with two cores.")
  private int threads = 1;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of keys (default: ${DEFAULT-VALUE}).")
  private long keys = 100_000;

  @Option(
      names = "--key-size",
      paramLabel = "BYTES",
      description = "Key size (default: ${DEFAULT-VALUE}).")
  private int keyBytes = 16;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "Value size (default: ${DEFAULT-VALUE}).")
  private int valueBytes = 100;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Key prefix (default: ${DEFAULT-VALUE}).")
  private String prefix = "bench/";

  @Option(
      names = "--sequential",
      description = "Use keys in sequence instead of at random (with a fixed seed).")
  private boolean sequential;

  @Option(
      names = "--server-pid",
      split = ",",
      paramLabel = "PID",
      description = "Process IDs of the servers, to report their CPU time and memory.")
  private List<Long> serverPids = List.of();

  @Option(names = "--json", description = "One JSON object instead of the table.")
  private boolean json;

  @Option(
      names = "--tsv",
      description =
          "One tab-separated line instead: load, rate, p50 and p99 in ms, server CPU time"
              + " per operation in µs, server memory in MiB, errors.")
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
