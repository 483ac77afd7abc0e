package dev.balsa.tools.days;

import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.cluster.CpuQuota;
import dev.balsa.tools.days.SlowCluster.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command that runs the slow days and prints their table. */
@Command(
    name = "slow-days",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeOnExecutionException = 2,
    description = {
      "Runs the same work on Balsa and on etcd with slow links, disks and processors. Exits with 1 if something fails on Balsa that succeeds on etcd, and with 2 if it cannot compare them.",
      ""
    })
public final class SlowDays implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--conditions",
      split = ",",
      paramLabel = "NAME",
      description =
          "Some of ${COMPLETION-CANDIDATES} (default: all, or none with --networks). The numbers are the milliseconds of a round trip or a sync.")
  private List<SlowCondition> conditions = List.of();

  @Option(
      names = "--networks",
      split = ",",
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "Some of ${COMPLETION-CANDIDATES}, or without a name all of them (default: all, or none with --conditions).")
  private List<NetworkDay> networks;

  @Option(
      names = "--clusters",
      split = ",",
      paramLabel = "NAME",
      description = "Balsa's clusters: fixed, self-managing, or both (the default).")
  private List<Kind> kinds = List.of(Kind.values());

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "A program named etcd (default: the one on the PATH).")
  private Path etcd;

  @Option(
      names = "--checkout",
      paramLabel = "DIR",
      description = "The built checkout to test (default: this one).")
  private Path tested;

  @Option(
      names = "--election-timeout",
      paramLabel = "MILLIS",
      description =
          "For all conditions (default: ten round trips or syncs, as etcd recommends, and at least 1000).")
  private Integer electionMillis;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description =
          "How many days with syncs of 1 s or more run at once (default: ${DEFAULT-VALUE}).")
  private int parallel = 3;

  /** The checkout with the Go driver. */
  private final Path home;

  private final Path slowDisk;

  SlowDays(Path home) {
    this.home = home.toAbsolutePath().normalize();
    this.tested = this.home;
    this.slowDisk = this.home.resolve("tools/bench/target/slow-disk");
  }

  /** The launcher passes its checkout as the first argument. */
  public static void main(String[] arguments) {
    CommandLine command = new CommandLine(new SlowDays(Path.of(arguments[0])));
    System.exit(command.execute(Arrays.copyOfRange(arguments, 1, arguments.length)));
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    if (networks == null && conditions.isEmpty()) {
      conditions = List.of(SlowCondition.values());
      networks = List.of();
    }
    checkPrerequisites();
    SlowTable table = new SlowTable(spec.commandLine().getOut());
    if (!conditions.isEmpty()) {
      runConditions(table);
    }
    if (networks != null) {
      Set<Kind> clusters = EnumSet.of(Kind.ETCD, kinds.toArray(Kind[]::new));
      Set<NetworkDay> days =
          networks.isEmpty() ? EnumSet.allOf(NetworkDay.class) : EnumSet.copyOf(networks);
      var programs = new NetworkCluster.Programs(etcd, tested.toAbsolutePath());
      table.addNetworks(new NetworkDays(programs, spec.commandLine().getErr()).run(days, clusters));
    }
    return table.finish();
  }

  private void runConditions(SlowTable table)
      throws IOException, InterruptedException, ExecutionException {
    if (conditions.stream().anyMatch(SlowCondition::slowsDisks)) {
      buildSlowDisk();
    }
    String goDriver = Library.buildGoDriver(home);
    ExecutorService threads = Executors.newFixedThreadPool(parallel);
    try {
      Map<SlowCondition, Future<Map<Kind, Map<String, SlowResult>>>> running =
          new EnumMap<>(SlowCondition.class);
      Set<SlowCondition> days = EnumSet.copyOf(conditions);
      for (SlowCondition day : days) {
        if (day.isMostlyIdle()) {
          running.put(day, threads.submit(() -> runSideBySide(day, goDriver)));
        }
      }
      // The other days come last and run alone, because they need the processors.
      for (SlowCondition day : days) {
        table.add(day, day.isMostlyIdle() ? running.get(day).get() : runSideBySide(day, goDriver));
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private void checkPrerequisites() {
    etcd = etcd == null ? Program.ETCD.path() : etcd.toAbsolutePath();
    require(etcd.endsWith("etcd") && Files.isRegularFile(etcd), "--etcd must be a file named etcd");
    require(
        Files.isDirectory(tested.resolve("server/target/launch")),
        tested + " is not a built checkout");
    require(parallel > 0, "--parallel must be at least 1");
    require(
        !conditions.contains(SlowCondition.FIFTH_OF_A_CORE) || CpuQuota.isAvailable(),
        "fifth-of-a-core needs root, to create cgroups; choose others with --conditions");
    require(
        networks == null
            || (isRoot()
                && Stream.of(Program.SOCAT, Program.DNSMASQ, Program.CURL, Program.IP)
                    .allMatch(program -> program.find().isPresent())),
        "the networks need root, socat, dnsmasq, curl and ip; leave them out with --conditions");
  }

  static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  private void buildSlowDisk() throws IOException, InterruptedException {
    String source = home.resolve("tools/bench/src/test/c/slow-disk.c").toString();
    ProcessBuilder gcc =
        new ProcessBuilder(
            Program.GCC.path().toString(), "-Wall", "-pthread", "-o", slowDisk.toString(), source);
    if (gcc.inheritIO().start().waitFor() != 0) {
      throw new IOException("cannot compile " + source);
    }
  }

  private void require(boolean holds, String message) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  /** The clusters run at the same time, so that other load on the machine disturbs them alike. */
  private Map<Kind, Map<String, SlowResult>> runSideBySide(SlowCondition condition, String goDriver)
      throws InterruptedException, ExecutionException {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      Map<Kind, Future<Map<String, SlowResult>>> running = new EnumMap<>(Kind.class);
      for (Kind kind : Kind.values()) {
        if (kind == Kind.ETCD || kinds.contains(kind)) {
          running.put(kind, threads.submit(() -> run(condition, kind, goDriver)));
        }
      }
      Map<Kind, Map<String, SlowResult>> results = new EnumMap<>(Kind.class);
      for (var cluster : running.entrySet()) {
        results.put(cluster.getKey(), cluster.getValue().get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  private Map<String, SlowResult> run(SlowCondition condition, Kind kind, String goDriver)
      throws IOException, InterruptedException, ExecutionException {
    Path program = kind == Kind.ETCD ? etcd : tested.toAbsolutePath().resolve("server/bin/balsa");
    SlowTimeouts timeouts =
        new SlowTimeouts(
            electionMillis == null
                ? condition.recommendedElectionTimeout()
                : Duration.ofMillis(electionMillis),
            condition.delay());
    Path directory = Scratch.directory("slow-days-" + condition + "-" + kind + "-");
    Map<String, SlowResult> results;
    try (SlowCluster cluster =
        new SlowCluster(kind, program, condition, timeouts, directory, slowDisk)) {
      results = new SlowDayRun(cluster, timeouts, goDriver).run();
    }
    if (results.values().stream().allMatch(SlowResult::isServed)) {
      Scratch.delete(directory);
    } else {
      spec.commandLine().getErr().println("The logs of a failure are in " + directory);
    }
    return results;
  }
}
