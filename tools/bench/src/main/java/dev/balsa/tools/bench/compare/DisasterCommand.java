package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Maintenance.Hash;
import dev.balsa.tools.balsautl.BalsaUtl;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "disaster",
    description =
        "Deletes every data directory while clients write, and restores from the backup"
            + " directory. Reports the data loss, the time to restore to the end and to three"
            + " earlier points, and the archive size. HashKV verifies each restore.",
    footer = {
      "",
      "Examples:",
      "  bench disaster --keys 20000 --seconds 30          to see how it works",
      "  bench disaster --members 3 --seconds 1800         a million keys, 2,000 puts a second"
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The data loss was within --lag, and every restore was correct.",
      "1:It was not."
    })
public final class DisasterCommand implements Callable<Integer> {
  private static final int CONNECTIONS = 10;
  private static final int IN_FLIGHT = 2_000;
  private static final int FILL_IN_FLIGHT = 200;
  private static final int VALUE_BYTES = 256;
  private static final int MOMENTS = 3;
  private static final int MARK_MILLIS = 20;
  private static final double MEGABYTE = 1e6;
  private static final String MARKER = "marker";

  /** An acknowledged put; number 0 is the start. */
  private record Mark(long number, long wallMillis) {}

  /** The state at a point in time. */
  private record Moment(long revision, Hash hash) {}

  @Spec private CommandSpec spec;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa} --quota-backend-bytes=-1",
      description = "The server (default: Balsa without a quota).")
  private String command;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Cluster size; the members share the backup directory.")
  private int members = 1;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of keys of 256 bytes (default: ${DEFAULT-VALUE}).")
  private long keys = 1_000_000;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "2000",
      description = "Puts per second (default: ${DEFAULT-VALUE}).")
  private double rate;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "300",
      description = "Duration of the writes (default: ${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--lag",
      paramLabel = "S",
      description = "The server's --balsa-backup-lag in seconds (default: ${DEFAULT-VALUE}).")
  private int lag = 10;

  @Mixin private DataPlace disk;

  private final List<Mark> marks = new ArrayList<>();
  private final List<Moment> moments = new ArrayList<>();
  private long endMillis;
  private boolean sound = true;

  @Override
  public Integer call() throws IOException, InterruptedException {
    report("%s, members: %d", ComparedServer.of(command).version(), members);
    report("%s", ComparedServer.machine());
    try (ScratchDirectory data = disk.fresh();
        ScratchDirectory left = disk.fresh()) {
      Path backups = left.path().resolve("backups");
      try (ScratchDirectory lost = ScratchDirectory.in(data.path());
          ServerGroup server =
              new ServerGroup(
                  command + " --balsa-backup-dir=" + backups + " --balsa-backup-lag=" + lag + "s",
                  members,
                  lost.path())) {
        server.start();
        write(server);
      }
      report("all data directories are gone; left: %s", sizes(backups));
      restore("the end", backups, left.path(), null);
      for (Moment moment : moments) {
        restore("revision " + moment.revision(), backups, left.path(), moment);
      }
    }
    return sound ? 0 : 1;
  }

  private void write(ServerGroup server) throws IOException, InterruptedException {
    long begin = System.nanoTime();
    ServerLoad fill = load(FILL_IN_FLIGHT, 0);
    LoadRun.run("fill", fill.once(server.endpoints(), server.pids()), CallMaker::randomPuts);
    report("%,d keys put in %.0f s", keys, (System.nanoTime() - begin) / 1e9);
    Thread marker = new Thread(() -> mark(server.endpoints().get(0)), "bench-marker");
    marker.start();
    LoadPlan plan = load(IN_FLIGHT, rate).during(seconds, 0, server.endpoints(), server.pids());
    LoadFigures puts = LoadRun.run("puts", plan, CallMaker::randomPuts);
    report(
        "%,.0f puts a second for %.0f s: p50 %.2f  p99 %.2f  p99.9 %.2f  worst %.1f ms, %d failed",
        puts.perSecond(),
        puts.seconds(),
        puts.millisAt(50),
        puts.millisAt(99),
        puts.millisAt(99.9),
        puts.millisAt(100),
        puts.failed());
    endMillis = System.currentTimeMillis();
    server.killAndWait(); // while the marker thread is writing
    marker.interrupt();
    marker.join();
  }

  /**
   * Writes increasing numbers to one key and records the state's hash at several points in time.
   * Retries when a busy member refuses; runs until this thread is interrupted.
   */
  private void mark(String endpoint) {
    long begin = System.nanoTime();
    marks.add(new Mark(0, System.currentTimeMillis()));
    int refused = 0;
    try (BalsaClient client = BalsaClient.connect(endpoint)) {
      for (long number = 1; ; TimeUnit.MILLISECONDS.sleep(MARK_MILLIS)) {
        try {
          long revision =
              client.kv().put(MARKER, Long.toString(number)).await().header().revision();
          marks.add(new Mark(number, System.currentTimeMillis()));
          number++;
          double passed = (System.nanoTime() - begin) / 1e9 / seconds;
          if (moments.size() < MOMENTS && passed > (moments.size() + 1.0) / (MOMENTS + 1)) {
            Hash hash = client.maintenance().hash(endpoint, revision).await();
            moments.add(new Moment(revision, hash));
          }
        } catch (BalsaException e) {
          refused++;
        }
      }
    } catch (InterruptedException over) {
      Thread.currentThread().interrupt();
    }
    report("%,d marks were acknowledged, %,d calls failed", marks.size() - 1, refused);
  }

  /**
   * Restores a point in time with {@code balsautl} and reads the state through a server.
   *
   * @param moment null for the end
   */
  private void restore(String name, Path backups, Path parent, Moment moment)
      throws IOException, InterruptedException {
    try (ScratchDirectory restored = ScratchDirectory.in(parent);
        ServerGroup server = new ServerGroup(command, 1, restored.path())) {
      List<String> arguments =
          new ArrayList<>(
              List.of(
                  "snapshot",
                  "restore",
                  "--backup-dir=" + backups,
                  "--data-dir=" + restored.path().resolve("m1"),
                  "--name=m1"));
      if (moment != null) {
        arguments.addAll(List.of("--revision=" + moment.revision(), "--bump-revision=0"));
      }
      long begin = System.nanoTime();
      if (BalsaUtl.commandLine().execute(arguments.toArray(String[]::new)) != 0) {
        throw new IOException("the restore failed: balsautl " + String.join(" ", arguments));
      }
      double took = (System.nanoTime() - begin) / 1e9;
      double started = server.start();
      String endpoint = server.endpoints().get(0);
      try (BalsaClient client = BalsaClient.connect(endpoint)) {
        String found =
            moment == null
                ? loss(client)
                : compare(client.maintenance().hash(endpoint, 0).await(), moment);
        report("%s restored in %.1f s, serves %.1f s later: %s", name, took, started, found);
      }
    }
  }

  private String loss(BalsaClient client) {
    long last =
        client.kv().get(MARKER).await().map(KeyValue::valueText).map(Long::parseLong).orElse(0L);
    // The loss counts from the last restored mark to the end, even if no later mark was
    // acknowledged.
    long thereMillis =
        marks.stream()
            .filter(mark -> mark.number() <= last)
            .mapToLong(Mark::wallMillis)
            .max()
            .orElseThrow();
    double lost = (endMillis - thereMillis) / 1e3;
    sound &= lost < lag;
    return String.format(
        Locale.ROOT, "the last %.1f s before the end are missing (%d s allowed)", lost, lag);
  }

  private String compare(Hash hash, Moment moment) {
    long revision = hash.header().revision();
    boolean same = revision == moment.revision() && hash.hash() == moment.hash().hash();
    sound &= same;
    return same
        ? "HashKV is the same"
        : "NOT THE SAME: revision " + revision + ", hash " + hash.hash();
  }

  private static String sizes(Path backups) throws IOException {
    long states = 0;
    long log = 0;
    int pieces = 0;
    try (Stream<Path> files = Files.list(backups)) {
      for (Path file : files.toList()) {
        if (file.toString().endsWith(".seg")) {
          log += Files.size(file);
          pieces++;
        } else {
          states += Files.size(file);
        }
      }
    }
    return String.format(
        Locale.ROOT,
        "%,.0f MB of backups, %,.0f MB of log in %,d files",
        states / MEGABYTE,
        log / MEGABYTE,
        pieces);
  }

  private ServerLoad load(int inFlight, double perSecond) {
    return new ServerLoad(CONNECTIONS, inFlight, perSecond, "disaster/", keys, VALUE_BYTES);
  }

  private void report(String format, Object... values) {
    spec.commandLine().getOut().println(String.format(Locale.ROOT, format, values));
    spec.commandLine().getOut().flush();
  }
}
