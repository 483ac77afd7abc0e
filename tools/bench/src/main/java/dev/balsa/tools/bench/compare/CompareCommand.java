package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.wire.Login;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "compare",
    description =
        "Starts two servers in turn, A B A B, each time fresh on an empty directory, puts the "
            + "same loads on them and prints the ratios, pair by pair. --short takes about nine "
            + "minutes, the usual form an hour.",
    footer = {
      "",
      "Examples:",
      "  bench compare --short --page result.html         etcd from the PATH and Balsa",
      "  bench compare --a old/bin/balsa --rows put-100   did a change cost anything?",
      "  bench compare --members 3                        clusters of three",
      "",
      "A command may have flags of its own: --a 'etcd --quota-backend-bytes=8589934592'."
    })
public final class CompareCommand implements Callable<Integer> {
  private static final int SHORT_PAIRS = 3;
  private static final double SHORT_SECONDS = 3;
  private static final double SHORT_WARMUP = 3;
  private static final int LONG_PAIRS = 5;
  private static final double LONG_SECONDS = 8;
  private static final double LONG_WARMUP = 5;
  private static final double LONG_RUN_IN = 60;

  /** Rows that start their own servers. */
  private static final List<String> READINGS =
      List.of(
          "first-seconds",
          "low-load",
          "cold",
          "kubernetes",
          "neighbour",
          "million",
          "tail",
          "large-lists");

  @Spec private CommandSpec spec;

  @Mixin private TwoServers sides;

  @Option(
      names = "--short",
      description = "Three pairs, short measurements, and no million-key tests.")
  private boolean brief;

  @Option(
      names = "--pairs",
      paramLabel = "N",
      description = "Number of pairs (default: 5; with --short, 3).")
  private Integer pairs;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Measurement time per load (default: 8; with --short, 3).")
  private Double seconds;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      description = "Warm-up time per load (default: 5; with --short, 3).")
  private Double warmup;

  @Option(
      names = "--run-in",
      paramLabel = "S",
      description =
          "Time each fresh server runs all loads before the first measurement, for JIT"
              + " compilation (default: 60; with --short, 0).")
  private Double runIn;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Cluster size; loads go to the leader and to a follower.")
  private int members = 1;

  @Option(
      names = "--with-tls-and-users",
      description =
          "Encrypt all traffic, and send the loads as a user with a simple token. Needs openssl.")
  private boolean secure;

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "ROW",
      description =
          "Only these: put-1 put-100 put-1024 get get-serializable txn mixed list list-page watch"
              + " watch-age lease-grant lease-keepalive, first-seconds, low-load, cold, kubernetes,"
              + " neighbour, million, tail, large-lists (needs etcdctl); of several members also"
              + " follower-put-1"
              + " follower-put-1024 follower-get.")
  private List<String> only = List.of();

  @Option(
      names = "--through-observer",
      arity = "0..1",
      paramLabel = "CMD",
      fallbackValue = "${env:BALSA_SERVER:-balsa}",
      description =
          "Adds an observer to each server, which gets all requests of the kubernetes row"
              + " (default: Balsa).")
  private String observer = "";

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description = "Size of the values for large-lists (default: ${DEFAULT-VALUE}).")
  private long megabytes = 500;

  @Mixin private DataPlace disk;

  @Option(names = "--page", paramLabel = "FILE", description = "Write the table as a page (HTML).")
  private Path page;

  @Option(names = "--markdown", paramLabel = "FILE", description = "Write the table (Markdown).")
  private Path markdown;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    List<Row> rows = rows();
    ComparedServer a = ComparedServer.of(sides.a());
    ComparedServer b = ComparedServer.of(sides.b());
    out.println(sides.heading());
    PairedTurns comparison = new PairedTurns(rows, PerformanceGoals.beside(a, members));
    for (int pair = 1; pair <= pairs(); pair++) {
      ServerTurn ofA = turn("A", sides.a(), rows, pair);
      ServerTurn ofB = turn("B", sides.b(), rows, pair);
      comparison.add(ofA, ofB);
    }
    out.println();
    out.print(TextTable.of(comparison));
    write(a, b, comparison);
    out.flush();
    return 0;
  }

  private int pairs() {
    return pairs != null ? pairs : brief ? SHORT_PAIRS : LONG_PAIRS;
  }

  private List<Row> rows() {
    List<Row> all = members == 1 ? Row.ALONE : Row.SEVERAL;
    List<Row> chosen =
        all.stream().filter(row -> only.isEmpty() || only.contains(row.id())).toList();
    int known = chosen.size() + (int) READINGS.stream().filter(only::contains).count();
    if (known < only.size() || (only.isEmpty() && chosen.isEmpty())) {
      throw new ParameterException(spec.commandLine(), "unknown row in " + only);
    } else if (secure && known > chosen.size()) {
      throw new ParameterException(
          spec.commandLine(),
          "--with-tls-and-users does not work with the rows " + String.join(", ", READINGS));
    }
    return chosen;
  }

  private ServerTurn turn(String side, String command, List<Row> rows, int pair)
      throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    List<LoadFigures> figures = new ArrayList<>();
    try (ScratchDirectory data = disk.fresh();
        ServerGroup servers = new ServerGroup(command, members, data.path())) {
      if (!rows.isEmpty()) {
        Optional<Login> login = start(servers);
        Row.FILL.run(servers, login, 0, 0, Row.KEYS);
        runIn(servers, login, rows);
        for (Row row : rows) {
          LoadFigures done = row.run(servers, login, seconds(), warmup(), 0);
          figures.add(done);
          out.println(line(side, pair, done));
          out.flush();
        }
        servers.stop();
      }
    }
    return new ServerTurn(figures, readings(command));
  }

  private Optional<Login> start(ServerGroup servers) throws IOException, InterruptedException {
    if (!secure) {
      servers.start();
      return Optional.empty();
    }
    ClusterSecurity security = servers.secure(false);
    servers.start();
    List<String> prefixes = List.of(Row.PREFIX, Row.WATCHED_PREFIX);
    return Optional.of(security.enableFor(prefixes, servers.voters().get(0)));
  }

  private void runIn(ServerGroup servers, Optional<Login> login, List<Row> rows)
      throws IOException, InterruptedException {
    double each = runInSeconds() / rows.size();
    for (Row row : each > 0 ? rows : List.<Row>of()) {
      var unused = row.run(servers, login, each, 0, 0);
    }
    if (each > 0) {
      IdleWait.await(servers.pids());
    }
  }

  private static String line(String side, int pair, LoadFigures done) {
    return String.format(
        Locale.ROOT,
        "%s %d  %-36s %,10.0f/s  p50 %.2f  p99 %.2f ms  CPU %.1f µs  generator %.1f µs%s",
        side,
        pair,
        done.name(),
        done.perSecond(),
        done.millisAt(50),
        done.millisAt(99),
        done.serverMicros(),
        done.clientMicros(),
        done.failed() == 0 ? "" : "  ERRORS " + done.errors());
  }

  private List<ServerTurn.Reading> readings(String command)
      throws IOException, InterruptedException {
    List<ServerTurn.Reading> readings = new ArrayList<>();
    for (String kind : READINGS) {
      boolean usual =
          (kind.equals("million") || kind.equals("tail")) && !brief && !secure && members == 1;
      boolean wanted = only.isEmpty() ? usual : only.contains(kind);
      if (wanted && kind.equals("first-seconds")) {
        readings.addAll(FirstSeconds.measure(command, disk));
      } else if (wanted) {
        try (ScratchDirectory data = disk.fresh()) {
          readings.addAll(measure(kind, command, data.path()));
        }
      }
    }
    return readings;
  }

  private List<ServerTurn.Reading> measure(String kind, String command, Path data)
      throws IOException, InterruptedException {
    // The other rows run on servers that earlier loads have warmed up; here the servers are new.
    double before = Math.max(warmup(), runInSeconds());
    return switch (kind) {
      case "low-load" -> LowLoad.measure(command, members, data, seconds(), before);
      case "cold" -> ColdLists.measure(command, data, seconds(), before);
      case "kubernetes" ->
          Kubernetes.measure(Kubernetes.LARGE, command, observer, data, seconds(), before);
      case "neighbour" -> NoisyNeighbour.measure(command, data, seconds(), before);
      case "large-lists" -> LargeLists.measure(command, members, data, megabytes, before);
      case "tail" -> TailLatency.measure(command, members, data, seconds(), warmup());
      default -> new ManyKeys(1_000_000, 256, false).measure(command, data);
    };
  }

  private double seconds() {
    return seconds != null ? seconds : brief ? SHORT_SECONDS : LONG_SECONDS;
  }

  private double warmup() {
    return warmup != null ? warmup : brief ? SHORT_WARMUP : LONG_WARMUP;
  }

  private double runInSeconds() {
    return runIn != null ? runIn : brief ? 0 : LONG_RUN_IN;
  }

  private void write(ComparedServer a, ComparedServer b, PairedTurns comparison)
      throws IOException {
    String title = "A: " + a.version() + ", B: " + b.version();
    String commandLine = "`" + commandLine() + "`, " + comparison.pairs() + " pairs.\n\n";
    String text =
        title + ". " + ComparedServer.machine() + ". " + commandLine + TextTable.of(comparison);
    if (markdown != null) {
      Files.writeString(markdown, text);
    }
    if (page != null) {
      Files.writeString(page, TextTable.page(title, text));
    }
  }

  /** The command line, for the report. */
  private String commandLine() {
    return spec.root().commandLine().getParseResult().originalArgs().stream()
        .map(word -> word.contains(" ") ? "'" + word + "'" : word)
        .collect(Collectors.joining(" ", "tools/bin/bench ", ""));
  }
}
