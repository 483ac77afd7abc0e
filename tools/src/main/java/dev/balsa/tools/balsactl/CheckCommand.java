package dev.balsa.tools.balsactl;

import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.tools.grammar.DurationConverter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The commands {@code balsactl check …}. */
@Command(name = "check", description = "Checks whether a cluster is fast enough.")
final class CheckCommand extends CtlCommand {

  private static final double MIN_RATE_FRACTION = 0.9;
  private static final double SLOWEST_SECONDS = 0.5;
  private static final double DEVIATION_SECONDS = 0.1;

  /** The sizes of the load test, the same as etcdctl's. */
  enum Load {
    s(50, 150),
    m(200, 1_000),
    l(500, 8_000),
    xl(1_000, 15_000);

    private final int clients;
    private final int writesPerSecond;

    Load(int clients, int writesPerSecond) {
      this.clients = clients;
      this.writesPerSecond = writesPerSecond;
    }
  }

  @Command(
      name = "perf",
      description =
          "Writes at a fixed rate for a minute, and reports whether the cluster kept up "
              + "and its write latency.")
  int perf(
      @Option(
              names = "--load",
              paramLabel = "SIZE",
              defaultValue = "s",
              description =
                  "Load size. s: 150 writes/s from 50 clients; m: 1,000 from 200; l: 8,000"
                      + " from 500; xl: 15,000 from 1,000 (default: s).")
          Load load,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              defaultValue = "/etcdctl-check-perf/",
              description =
                  "Prefix of the test keys, which are deleted afterwards (default:"
                      + " ${DEFAULT-VALUE}).")
          String prefix,
      @Option(
              names = "--duration",
              paramLabel = "TIME",
              defaultValue = "60s",
              converter = DurationConverter.class,
              description = "Duration (default: ${DEFAULT-VALUE}).")
          Duration duration,
      @Option(names = "--auto-compact", description = "Compact the history afterwards.")
          boolean compact,
      @Option(names = "--auto-defrag", description = "Defragment the servers afterwards.")
          boolean defragment)
      throws Exception {
    Ranges range = Ranges.prefix(bytes(prefix));
    requireEmpty(range, prefix);
    SteadyWrites writes =
        new SteadyWrites(client().raw(), bytes(prefix), load.clients, load.writesPerSecond);
    SteadyWrites.Result result = writes.run(duration, terminal());
    cleanUp(range, compact);
    if (defragment) {
      int unused = new DefragCommand().call(ctl());
    }
    return evaluate(result, load.writesPerSecond);
  }

  private void requireEmpty(Ranges range, String prefix) {
    long existing =
        read(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                    .setKey(range.key())
                    .setRangeEnd(range.end())
                    .setCountOnly(true)
                    .build())
            .getCount();
    if (existing > 0) {
      throw new UserError(
          UserError.BAD_ARGS,
          "prefix \""
              + prefix
              + "\" has keys. Delete with 'balsactl del --prefix "
              + prefix
              + "' first.");
    }
  }

  private void cleanUp(Ranges range, boolean compact) {
    long revision =
        write(
                KVGrpc.getDeleteRangeMethod(),
                DeleteRangeRequest.newBuilder()
                    .setKey(range.key())
                    .setRangeEnd(range.end())
                    .build())
            .getHeader()
            .getRevision();
    if (compact) {
      var unused =
          write(
              KVGrpc.getCompactMethod(),
              CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    }
  }

  private int evaluate(SteadyWrites.Result result, int required) {
    List<Boolean> passed =
        List.of(
            printResult(
                result.failures() == 0,
                "too many errors: ERROR(" + result.firstFailure() + ") -> " + result.failures(),
                null),
            printResult(
                result.writesPerSecond() > MIN_RATE_FRACTION * required,
                String.format(
                    Locale.ROOT,
                    "Throughput too low: only %d writes/s, expected at least %d",
                    (long) result.writesPerSecond(),
                    (long) (MIN_RATE_FRACTION * required)),
                String.format(
                    Locale.ROOT, "Throughput is %d writes/s", (long) result.writesPerSecond())),
            printResult(
                result.slowestSeconds() <= SLOWEST_SECONDS,
                String.format(
                    Locale.ROOT, "Slowest request took too long: %fs", result.slowestSeconds()),
                String.format(Locale.ROOT, "Slowest request took %fs", result.slowestSeconds())),
            printResult(
                result.deviationSeconds() <= DEVIATION_SECONDS,
                String.format(Locale.ROOT, "Stddev too high: %fs", result.deviationSeconds()),
                String.format(Locale.ROOT, "Stddev is %fs", result.deviationSeconds())));
    boolean all = !passed.contains(false);
    terminal()
        .println(
            all
                ? terminal().coloured(Terminal.Colour.GOOD, "PASS")
                : terminal().coloured(Terminal.Colour.BAD, "FAIL"));
    return all ? 0 : UserError.FAILED;
  }

  /** Prints the line for the result, unless a good result has none; returns {@code passed}. */
  private boolean printResult(boolean passed, String bad, String passMessage) {
    if (!passed) {
      terminal().println(terminal().coloured(Terminal.Colour.BAD, "FAIL") + ": " + bad);
    } else if (passMessage != null) {
      terminal().println(terminal().coloured(Terminal.Colour.GOOD, "PASS") + ": " + passMessage);
    }
    return passed;
  }
}
