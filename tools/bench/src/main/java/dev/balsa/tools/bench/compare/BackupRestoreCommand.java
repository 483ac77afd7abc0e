package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.server.platform.env.UserEnvironment;
import dev.balsa.tools.bench.compare.ServerTurn.Reading;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code bench backup}. */
@Command(
    name = "backup",
    description =
        "Fills one member with pods of 9.5 KB, saves a snapshot while it is idle and another"
            + " under writes, then restores the first and starts a server on it.",
    footer = {
      "",
      "Examples:",
      "  bench backup                          needs etcd, etcdctl and etcdutl in the PATH",
      "  bench backup --a-utl etcdctl          for etcd 3.4, which has no etcdutl",
      "  bench backup --only-b --ctl balsactl --pods 1000000"
    })
public final class BackupRestoreCommand implements Callable<Integer> {

  private static final String PREFIX = "/registry/pods/";
  private static final double MEBIBYTE = 1 << 20;

  @Spec private CommandSpec spec;

  @Option(names = "--pods", paramLabel = "N", description = "Pods (default: ${DEFAULT-VALUE}).")
  private int pods = 100_000;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Pod updates a second (default: ${DEFAULT-VALUE}).")
  private int rate = 500;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description =
          "Duration of the warm-up, and of the writes without a backup (default:"
              + " ${DEFAULT-VALUE}).")
  private int seconds = 10;

  @Option(names = "--a", paramLabel = "CMD", description = "Server A: ${DEFAULT-VALUE}.")
  private String serverA = "etcd --quota-backend-bytes=8589934592";

  @Option(names = "--a-utl", paramLabel = "CMD", description = "Restores A: ${DEFAULT-VALUE}.")
  private String utlA = "etcdutl";

  @Option(
      names = "--b",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa} --quota-backend-bytes=-1",
      description = "Server B (default: Balsa without a quota).")
  private String serverB;

  @Option(
      names = "--b-utl",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_UTL:-balsautl}",
      description = "Restores B (default: balsautl).")
  private String utlB;

  @Option(names = "--only-b", description = "Skip server A.")
  private boolean onlyB;

  @Option(
      names = "--ctl",
      paramLabel = "CMD",
      description = "Saves the snapshots of both (default: ${DEFAULT-VALUE}).")
  private String ctl = "etcdctl";

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR",
      description = "Directory for the snapshots, such as one on another disk (default: --dir).")
  private Path backupDir;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (pods < 1 || rate < 1 || seconds < 1) {
      throw new ParameterException(spec.commandLine(), "the numbers must be positive");
    }
    for (String tool : onlyB ? List.of(ctl, utlB) : List.of(ctl, utlA, utlB)) {
      time(tool, List.of("--help")); // a missing tool fails before the long fill
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(onlyB ? ComparedServer.machine() : TwoServers.heading(serverA, serverB));
    out.flush();
    ServerTurn ofA = onlyB ? null : measure(serverA, utlA);
    ServerTurn ofB = measure(serverB, utlB);
    PairedTurns comparison = new PairedTurns(List.of(), PerformanceGoals.NONE);
    comparison.add(onlyB ? ofB.unknown() : ofA, ofB);
    out.print(TextTable.of(comparison));
    out.flush();
    return 0;
  }

  private ServerTurn measure(String command, String utl) throws IOException, InterruptedException {
    List<Reading> readings = new ArrayList<>();
    try (ScratchDirectory backups =
        backupDir == null ? disk.fresh() : ScratchDirectory.in(backupDir)) {
      Path file = backups.path().resolve("idle.db");
      try (ScratchDirectory data = disk.fresh();
          ServerGroup server = new ServerGroup(command, 1, data.path())) {
        server.start();
        try (BalsaClient client = BalsaClient.connect(server.endpoints().get(0))) {
          ObjectWriter writer = new ObjectWriter(client, PREFIX, pods, new PodText()::of);
          writer.fill();
          IdleWait.await(server.pids());
          readings.addAll(save("idle", server, file));
          readings.addAll(saveUnderWrites(server, writer, file.resolveSibling("busy.db")));
        }
      }
      readings.addAll(restore(command, utl, file));
    }
    return new ServerTurn(List.of(), readings);
  }

  private List<Reading> save(String state, ServerGroup server, Path file)
      throws IOException, InterruptedException {
    String endpoint = "--endpoints=" + server.endpoints().get(0);
    ProcessUsage before = ProcessUsage.now(server.pids());
    double took = time(ctl, List.of(endpoint, "snapshot", "save", file.toString()));
    double cpuSeconds = ProcessUsage.now(server.pids()).since(before).serverCpuSeconds();
    return List.of(
        new Reading("backup, " + state, "s", took),
        new Reading("backup, " + state + ": server CPU time", "s", cpuSeconds),
        new Reading("backup, " + state + ": file", "MiB", Files.size(file) / MEBIBYTE));
  }

  private List<Reading> saveUnderWrites(ServerGroup server, ObjectWriter writer, Path file)
      throws IOException, InterruptedException {
    List<Reading> readings = new ArrayList<>();
    AtomicBoolean stops = new AtomicBoolean();
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> writer.run(rate, stops::get));
    try {
      TimeUnit.SECONDS.sleep(seconds);
      writer.latencies().reset();
      TimeUnit.SECONDS.sleep(seconds);
      Reading calm = p99("before the backup", writer);
      writer.latencies().reset();
      readings.addAll(save("under writes", server, file));
      readings.add(calm);
    } finally {
      stops.set(true);
      writes.join(); // includes the writes that the end of the backup has delayed
    }
    readings.add(p99("during the backup", writer));
    return readings;
  }

  private static Reading p99(String when, ObjectWriter writer) {
    return new Reading(
        "p99 of writes " + when, "ms", writer.latencies().getValueAtPercentile(99) / 1e3);
  }

  private List<Reading> restore(String command, String utl, Path file)
      throws IOException, InterruptedException {
    try (ScratchDirectory data = disk.fresh();
        ServerGroup server = new ServerGroup(command, 1, data.path())) {
      List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
      arguments.addAll(server.restoreFlags());
      time("sync", List.of());
      double restore = time(utl, arguments);
      double start = server.start();
      try (BalsaClient client = BalsaClient.connect(server.endpoints().get(0))) {
        long found = client.kv().get(Get.prefix(PREFIX).countOnly()).await().count();
        if (found != pods) {
          throw new IOException("the restored server has " + found + " of " + pods + " pods");
        }
      }
      return List.of(
          new Reading("restore", "s", restore),
          new Reading("restore, and start until it answers", "s", restore + start));
    }
  }

  /** Runs a tool; returns the seconds that it took. */
  private static double time(String tool, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(ServerGroup.words(tool));
    command.addAll(arguments);
    long start = System.nanoTime();
    Process process =
        UserEnvironment.restore(new ProcessBuilder(command)).redirectErrorStream(true).start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IOException(String.join(" ", command) + " failed: " + output.strip());
      }
    } finally {
      process.destroyForcibly();
    }
    return (System.nanoTime() - start) / 1e9;
  }
}
