package dev.balsa.tools.days;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command that runs the suite and prints its table. */
@Command(
    name = "ordinary-days",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs workloads of real etcd clients against Balsa, an earlier release and etcd, and prints the CPU time of the members. Exits with 1 if Balsa fails a workload that one of the others serves.",
      ""
    })
public final class OrdinaryDays implements Callable<Integer> {
  private static final String ROW = "%-13s %-14s %-14s %8s %8s %8s  %s%n";
  private static final String SOME = "Some of ${COMPLETION-CANDIDATES} (default: all).";

  @Spec private CommandSpec spec;

  @Option(names = "--clients", split = ",", paramLabel = "NAME", description = SOME)
  private List<Library> libraries = List.of(Library.values());

  @Option(names = "--days", split = ",", paramLabel = "NAME", description = SOME)
  private List<Day> days = List.of(Day.values());

  @Option(names = "--workloads", split = ",", paramLabel = "NAME", description = SOME)
  private List<Workload> workloads = List.of(Workload.values());

  @Option(
      names = "--checkout",
      paramLabel = "DIR",
      description = "The built checkout to test (default: this one).")
  private Path tested;

  @Option(
      names = "--earlier",
      paramLabel = "DIR",
      description =
          "A built checkout of an earlier release. Without it, an upgrade only restarts the members in turn.")
  private Path earlier;

  @Option(names = "--without-etcd", description = "Do not compare with the etcd on the PATH.")
  private boolean withoutEtcd;

  @Option(
      names = "--quick",
      description =
          "Do not compare CPU times: run the references only for workloads that Balsa fails.")
  private boolean quick;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "The size of the cluster (default: ${DEFAULT-VALUE}).")
  private int members = 3;

  @Option(
      names = "--flag",
      paramLabel = "FLAG",
      description = "A flag for all servers. --flag=--bcrypt-cost=4 saves most of the time.")
  private List<String> flags = List.of();

  @Option(
      names = "--lease-ttl",
      paramLabel = "SECONDS",
      description =
          "The TTL in keep-alive (default: ${DEFAULT-VALUE}). It has to outlast a restart, which is slow on a busy machine.")
  private int leaseSeconds = 60;

  /** The checkout with the drivers and the chart. */
  private final Path home;

  private final Map<Verdict, List<String>> verdicts = new EnumMap<>(Verdict.class);

  OrdinaryDays(Path home) {
    this.home = home.toAbsolutePath().normalize();
    this.tested = this.home;
  }

  /** The launcher passes its checkout as the first argument. */
  public static void main(String[] arguments) {
    CommandLine command = new CommandLine(new OrdinaryDays(Path.of(arguments[0])));
    System.exit(command.execute(Arrays.copyOfRange(arguments, 1, arguments.length)));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (libraries.stream()
        .allMatch(library -> days.stream().allMatch(day -> workloadsOn(library, day).isEmpty()))) {
      throw new ParameterException(
          spec.commandLine(), "these workloads need --days quiet, or other --clients");
    }
    out().printf(ROW, "client", "day", "workload", "Balsa", "earlier", "etcd", "");
    for (Library library : libraries) {
      for (Day day : days) {
        if (!workloadsOn(library, day).isEmpty()) {
          compare(library, day);
        }
      }
    }
    summarize(Verdict.UNSERVED, "Served by none of the servers");
    summarize(Verdict.STALE_TOKEN, "Refused for a stale token, which etcd 3.4 does not check");
    summarize(Verdict.SLOWER, "Over twice the CPU time of the earlier release");
    summarize(Verdict.BROKEN, "Broken");
    return verdicts.containsKey(Verdict.BROKEN) ? 1 : 0;
  }

  private List<Workload> workloadsOn(Library library, Day day) {
    return workloads.stream()
        .filter(each -> each.runsOn(library, day))
        .distinct()
        .sorted()
        .toList();
  }

  private void compare(Library library, Day day) throws IOException, InterruptedException {
    Path balsa = launcher(tested);
    Path release = earlier == null ? balsa : launcher(earlier);
    Path etcd = withoutEtcd || !suitsEtcd(library, day) ? null : Program.ETCD.path();
    List<Workload> all = workloadsOn(library, day);
    Map<Workload, Outcome> own =
        run(library, day, all, day == Day.UPGRADE ? release : balsa, balsa);
    List<Workload> failed = all.stream().filter(each -> !own.get(each).isServed()).toList();
    List<Workload> unexplained =
        failed.stream().filter(each -> !hasStaleToken(library, day, each, own.get(each))).toList();
    // After an event, the workloads compete: one waits while another's 500 clients log in.
    boolean needsAll = day == Day.QUIET ? !quick : !unexplained.isEmpty();
    List<Workload> compared = needsAll ? all : failed;
    Map<Workload, Outcome> ofRelease =
        earlier == null || compared.isEmpty()
            ? Map.of()
            : run(library, day, compared, release, release);
    Map<Workload, Outcome> ofEtcd =
        etcd == null || unexplained.isEmpty()
            ? Map.of()
            : run(library, day, day == Day.QUIET ? unexplained : all, etcd, etcd);
    own.forEach(
        (workload, outcome) -> {
          Optional<Outcome> before = Optional.ofNullable(ofRelease.get(workload));
          Optional<Outcome> original = Optional.ofNullable(ofEtcd.get(workload));
          Verdict verdict =
              hasStaleToken(library, day, workload, outcome)
                      && before.filter(Outcome::isServed).isEmpty()
                  ? Verdict.STALE_TOKEN
                  : Verdict.of(day, outcome, before, original);
          verdicts
              .computeIfAbsent(verdict, any -> new ArrayList<>())
              .add(library + " " + day + " " + workload);
          out()
              .printf(
                  ROW,
                  library,
                  day,
                  workload,
                  outcome,
                  cell(before),
                  cell(original),
                  verdict == Verdict.SERVED ? "" : verdict);
          printFailure("Balsa", outcome);
          before.ifPresent(each -> printFailure("earlier", each));
          original.ifPresent(each -> printFailure("etcd", each));
        });
  }

  /**
   * jetcd does not log in again for a renewal, so it fails with a token that has expired unused, or
   * that an earlier release kept only in memory. etcd 3.4 is no reference for that: it lets anyone
   * renew any lease.
   */
  private boolean hasStaleToken(Library library, Day day, Workload workload, Outcome outcome) {
    boolean isLost = day == Day.UPGRADE && earlier != null;
    boolean isStale =
        switch (workload) {
          case LEASES -> isLost || day == Day.EXPIRED_TOKEN;
          case KEEP_ALIVE -> isLost;
          default -> false;
        };
    return library == Library.JETCD && isStale && outcome.failure().contains("invalid auth token");
  }

  /**
   * The Go client shows its stale token when it logs in again, which etcd 3.4.23 refuses for ever.
   */
  private static boolean suitsEtcd(Library library, Day day) throws IOException {
    if (library != Library.GO || day == Day.QUIET) {
      return library != Library.IN_PROCESS;
    }
    Process etcd = new ProcessBuilder(Program.ETCD.path().toString(), "--version").start();
    return !new String(etcd.getInputStream().readAllBytes(), UTF_8).contains("Version: 3.4.");
  }

  private Path launcher(Path checkout) {
    if (!Files.isDirectory(checkout.resolve("server/target/launch"))) {
      throw new ParameterException(spec.commandLine(), checkout + " is not a built checkout");
    }
    return checkout.toAbsolutePath().resolve("server/bin/balsa");
  }

  /** The cluster is founded by the first program, and an upgrade leads to the last one. */
  private Map<Workload, Outcome> run(
      Library library, Day day, List<Workload> chosen, Path first, Path last)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("ordinary-days");
    List<String> all = Stream.concat(DayRun.flags(day).stream(), flags.stream()).toList();
    Map<Workload, Outcome> outcomes;
    if (library == Library.IN_PROCESS) {
      Path checkout = last.equals(launcher(tested)) ? tested : earlier;
      outcomes = new HostRun(home, checkout, directory, all).run(chosen, members);
    } else {
      try (ChartCluster cluster = new ChartCluster(home, first, directory, members, all);
          RealClient.Factory clients = library.start(home);
          DayRun run = new DayRun(cluster, clients, leaseSeconds)) {
        outcomes = run.run(day, chosen, last);
      } finally {
        Scratch.delete(directory.resolve("data"));
      }
    }
    if (last.equals(launcher(tested)) && !outcomes.values().stream().allMatch(Outcome::isServed)) {
      out().printf("Balsa's logs of the following day are in %s%n", directory);
    } else {
      Scratch.delete(directory);
    }
    return outcomes;
  }

  private static String cell(Optional<Outcome> outcome) {
    return outcome.map(Outcome::toString).orElse("-");
  }

  private void printFailure(String server, Outcome outcome) {
    if (!outcome.isServed()) {
      out().printf("    %s: %s%n", server, outcome.failure());
    }
  }

  private void summarize(Verdict verdict, String heading) {
    if (verdicts.containsKey(verdict)) {
      out().printf("%n%s:%n", heading);
      verdicts.get(verdict).forEach(each -> out().printf("  %s%n", each));
    }
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
