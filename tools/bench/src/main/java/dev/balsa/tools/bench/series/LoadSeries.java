package dev.balsa.tools.bench.series;

import dev.balsa.tools.bench.compare.ComparedServer;
import dev.balsa.tools.bench.compare.DataPlace;
import dev.balsa.tools.bench.compare.ScratchDirectory;
import dev.balsa.tools.bench.compare.ServerGroup;
import dev.balsa.tools.bench.compare.ServerLoad;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** A new cluster and a table with a row for each load that runs on it. Not thread-safe. */
final class LoadSeries implements AutoCloseable {
  private static final double MEBIBYTE = 1 << 20;
  private static final String TOO_MANY = "too many requests";
  private static final String HEAD =
      "| load | answered /s | refused /s | errors | p50 ms | p99 ms | worst ms | CPU µs | MiB |%n"
          + "|---|--:|--:|--:|--:|--:|--:|--:|--:|";

  private final PrintWriter out;
  private final ScratchDirectory data;
  private final ServerGroup servers;
  private boolean passed = true;

  private LoadSeries(PrintWriter out, ScratchDirectory data, ServerGroup servers) {
    this.out = out;
    this.data = data;
    this.servers = servers;
  }

  /** Starts the cluster and prints a description of the measurement and the machine. */
  static LoadSeries start(String command, int members, DataPlace disk, PrintWriter out)
      throws IOException, InterruptedException {
    ScratchDirectory data = disk.fresh();
    LoadSeries series = new LoadSeries(out, data, new ServerGroup(command, members, data.path()));
    try {
      series.servers.start();
      String version = ComparedServer.of(command).version();
      series.report("%s, members: %d. %s", version, members, ComparedServer.machine());
      series.report(HEAD);
      return series;
    } catch (IOException | InterruptedException | RuntimeException e) {
      series.close();
      throw e;
    }
  }

  ServerGroup servers() {
    return servers;
  }

  /** Whether every load succeeded and requests only failed with "too many requests". */
  boolean isSound() {
    return passed;
  }

  LoadFigures fill(ServerLoad load, Function<LoadPlan, CallMaker> maker)
      throws IOException, InterruptedException {
    return run("fill", load.once(servers.endpoints(), servers.pids()), maker);
  }

  /** Runs a load on random keys for a duration. */
  LoadFigures run(
      String name,
      ServerLoad load,
      double seconds,
      double warmup,
      Function<LoadPlan, CallMaker> maker)
      throws IOException, InterruptedException {
    return run(name, load.during(seconds, warmup, servers.endpoints(), servers.pids()), maker);
  }

  private LoadFigures run(String name, LoadPlan plan, Function<LoadPlan, CallMaker> maker)
      throws IOException, InterruptedException {
    return report(LoadRun.run(name, plan, maker));
  }

  LoadFigures report(LoadFigures done) {
    long refused =
        done.errors().entrySet().stream()
            .filter(error -> error.getKey().contains(TOO_MANY))
            .mapToLong(Map.Entry::getValue)
            .sum();
    passed &= done.failed() == refused && done.operations() > 0;
    report(
        "| %-24s | %,.0f | %,.0f | %,d | %.2f | %.2f | %.1f | %.1f | %,.0f |",
        done.name(),
        done.perSecond(),
        refused / done.seconds(),
        done.failed() - refused,
        done.millisAt(50),
        done.millisAt(99),
        done.millisAt(100),
        done.serverMicros(),
        done.usage().serverResidentBytes() / MEBIBYTE);
    done.errors().entrySet().stream()
        .filter(error -> !error.getKey().contains(TOO_MANY))
        .forEach(error -> report("  %,d x %s", error.getValue(), error.getKey()));
    return done;
  }

  void report(String format, Object... values) {
    out.println(String.format(Locale.ROOT, format, values));
    out.flush();
  }

  @Override
  public void close() throws IOException {
    servers.close();
    data.close();
  }
}
