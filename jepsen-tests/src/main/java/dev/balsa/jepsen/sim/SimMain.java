package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.history.HistoryFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.LogManager;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "sim",
    sortOptions = false,
    usageHelpAutoWidth = true,
    mixinStandardHelpOptions = true,
    description = {
      "Simulates a whole cluster on one thread, in virtual time, from one seed.",
      "",
      "The seed determines the cluster size, the speed of network, disks and clocks, and"
          + " the kind and rate of faults. The members run production code; only the clock,"
          + " randomness, disk, network and threads are simulated. Faults are injected first,"
          + " with invariants checked after every event. Then all faults end and the cluster must"
          + " converge within a bounded time. Finally, the client history is checked.",
      ""
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:all clean", "2:wrong usage", "3:safety", "4:liveness", "5:the code threw"},
    footer = {
      "",
      "Examples:",
      "  sim --seeds 1000              from a fresh starting point, which is printed",
      "  sim --seeds 1000 --seed 7     the seeds 7 to 1006",
      "  sim --minutes 60              as many fresh seeds as an hour allows; failures do not end it",
      "  sim --seed 7 --trace          one seed, and everything that happens in it",
      "",
      "A failure prints the command that reproduces it. Start with its last events:",
      "  sim --seed S --trace --kinds fault,member,state --until EVENT"
    })
public final class SimMain implements Callable<Integer> {

  private static final int MAX_THREADS = 64;
  private static final long REPORT_NANOS = 10_000_000_000L;
  private static final String COMMIT = System.getProperty("balsa.commit", "unknown");

  @Spec private CommandSpec spec;

  @Option(
      names = "--seeds",
      description = "Number of seeds (default: 1, or no limit with --minutes).")
  private Long seeds;

  @Option(names = "--seed", description = "The first seed (default: random).")
  private long seed = System.nanoTime() & 0xffff_ffffL;

  @Option(
      names = "--minutes",
      description = "Start no seed after this many minutes of real time, such as 60 or 0.5.")
  private double minutes;

  @Option(names = "--threads", description = "Number of seeds to run in parallel.")
  private int threads = 1;

  @Option(
      names = "--features",
      split = ",",
      paramLabel = "NAME",
      description =
          "all, none, or some of users, encryption, audit, backups, small-shares, from-etcd; each seed selects its own if not set.")
  private List<String> features = new ArrayList<>();

  @Option(
      names = "--mistakes",
      split = ",",
      paramLabel = "NAME",
      description =
          "all, none, or some of second-process, changed-flags, last-copy; each seed selects its own if not set.")
  private List<String> mistakes = new ArrayList<>();

  @Option(
      names = "--self-managing",
      description =
          "Members run with --balsa-join, and are also wiped, moved, added and taken away under"
              + " wrong answers from DNS.")
  private boolean selfManaging;

  @Option(
      names = "--resizing",
      description =
          "One machine grows to three by its settings and shrinks to one, again and again, under"
              + " faults. It takes no features, mistakes or other modes.")
  private boolean resizing;

  @Option(
      names = "--slow",
      description =
          "Nothing fails, but links, disks or processors are slow; every request has to succeed."
              + " Of the features, only users is supported.")
  private boolean slow;

  @Option(
      names = "--voters",
      description = "Number of founders, 1 to 5; each seed selects its own if not set.")
  private Integer voters;

  @Option(names = "--encrypted", description = "Members encrypt their data in every seed.")
  private boolean encrypted;

  @Option(
      names = "--trace",
      description = "Print every event: number, virtual seconds, member, kind, description.")
  private boolean trace;

  @Option(
      names = "--kinds",
      split = ",",
      description = "Trace only these kinds: ${COMPLETION-CANDIDATES}.")
  private Set<Kind> kinds = EnumSet.noneOf(Kind.class);

  @Option(names = "--member", description = "Trace only this member, counted from 1.")
  private int member;

  @Option(names = "--from", description = "Start the trace at this event.")
  private long from;

  @Option(names = "--until", description = "Stop the run at this event.")
  private long until = Long.MAX_VALUE;

  @Option(
      names = "--history",
      description = "Write the client history to this file, for bin/check.")
  private Path history;

  private final AtomicLong nextSeed = new AtomicLong();
  private final long startNanos = System.nanoTime();

  private final Map<String, Long> counts = new TreeMap<>();

  private final List<Long> brokenSeeds = new ArrayList<>();
  private long reportedNanos = startNanos;
  private long runs;
  private long events;
  private double virtualSeconds;
  private BrokenPromiseException.Promise worst;

  /** Runs seeds; see {@code --help}. */
  public static void main(String[] arguments) {
    CommandLine command = new CommandLine(new SimMain());
    command.setCaseInsensitiveEnumValuesAllowed(true);
    System.exit(command.execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    if (threads < 1 || threads > MAX_THREADS) {
      throw new ParameterException(spec.commandLine(), "--threads must be between 1 and 64");
    }
    if (voters != null && (voters < 1 || voters > 5 || selfManaging)) {
      throw new ParameterException(
          spec.commandLine(), "--voters must be between 1 and 5, and not with --self-managing");
    }
    if (trace && threads > 1) {
      throw new ParameterException(spec.commandLine(), "--trace requires a single thread");
    }
    if (seeds == null) {
      seeds = minutes > 0 ? Long.MAX_VALUE : 1;
    }
    SimDeployment first = deployment(seed);
    LogManager.getLogManager().reset(); // members' log output would hide the progress
    print("seeds from " + seed + " on, commit " + COMMIT + (seeds == 1 ? ", " + first : ""));
    nextSeed.set(seed);
    List<Thread> helpers = new ArrayList<>();
    for (int i = 1; i < threads; i++) {
      Thread thread = new Thread(this::work, "sim-" + i);
      helpers.add(thread);
      thread.start();
    }
    work();
    for (Thread thread : helpers) {
      thread.join();
    }
    print("in all: " + counts.toString().replaceAll("[{}]", ""));
    print(progress());
    if (!brokenSeeds.isEmpty()) {
      print("broken seeds: " + brokenSeeds.toString().replaceAll("[\\[\\]]", ""));
    }
    return worst == null ? 0 : worst.exitCode;
  }

  private void work() {
    TraceFilter filter =
        new TraceFilter(trace ? spec.commandLine().getOut() : null, kinds, member - 1, from, until);
    for (long next = nextSeed.getAndIncrement();
        next - seed < seeds && !timeIsOver();
        next = nextSeed.getAndIncrement()) {
      InjectionPoints plain = new InjectionPoints();
      SimSettings settings =
          slow
              ? SimSettings.slow(next, deployment(next), Slowness.draw(next))
              : SimSettings.draw(next, deployment(next));
      InjectionPoints points =
          settings.has(SimFeature.ENCRYPTION) ? new EncryptedData(plain) : plain;
      SeedRun run = new SeedRun(next, settings, points, filter);
      SeedResult result = run.run();
      if (history != null) {
        try {
          HistoryFile.write(history, run.history());
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      add(result);
    }
  }

  private SimDeployment deployment(long of) {
    if (resizing) {
      if (slow || encrypted || voters != null || !features.isEmpty() || !mistakes.isEmpty()) {
        throw new ParameterException(
            spec.commandLine(), "--resizing takes no features, mistakes or other modes");
      }
      return SimDeployment.RESIZING;
    }
    SimDeployment drawn =
        selfManaging ? SimDeployment.drawSelfManaging(of) : SimDeployment.draw(of);
    if (slow) {
      Set<SimFeature> users = new HashSet<>(drawn.features());
      users.retainAll(Set.of(SimFeature.USERS));
      drawn = new SimDeployment(users, Set.of(), selfManaging, drawn.voters());
    }
    Set<SimFeature> chosen = chosen(features, SimFeature.values(), drawn.features());
    if (encrypted) {
      chosen.add(SimFeature.ENCRYPTION);
    }
    Set<SimMistake> made = chosen(mistakes, SimMistake.values(), drawn.mistakes());
    if (selfManaging && (features.contains("from-etcd") || !made.isEmpty())) {
      throw new ParameterException(
          spec.commandLine(), "--self-managing cannot be combined with from-etcd or --mistakes");
    }
    if (slow && (!made.isEmpty() || !Set.of(SimFeature.USERS).containsAll(chosen))) {
      throw new ParameterException(
          spec.commandLine(),
          "--slow cannot be combined with --mistakes or features other than users");
    }
    if (selfManaging) {
      chosen.remove(SimFeature.FROM_ETCD);
    }
    return new SimDeployment(chosen, made, selfManaging, voters == null ? drawn.voters() : voters);
  }

  private <T> Set<T> chosen(List<String> names, T[] all, Set<T> drawn) {
    Set<T> chosen = new HashSet<>(names.isEmpty() ? drawn : Set.of());
    for (String name : names) {
      List<T> named =
          Arrays.stream(all)
              .filter(each -> name.equals("all") || name.equals(each.toString()))
              .toList();
      if (named.isEmpty() && !name.equals("none")) {
        throw new ParameterException(
            spec.commandLine(), name + " is not one of " + Arrays.toString(all));
      }
      chosen.addAll(named);
    }
    return chosen;
  }

  private boolean timeIsOver() {
    return minutes > 0 && System.nanoTime() - startNanos > minutes * TimeUnit.MINUTES.toNanos(1);
  }

  private synchronized void add(SeedResult result) {
    runs++;
    events += result.events();
    virtualSeconds += result.virtualNanos() / 1e9;
    result.counts().forEach((what, times) -> counts.merge(what, times, Long::sum));
    if (!result.isClean()) {
      brokenSeeds.add(result.seed());
      print(failure(result) + " " + deployment(result.seed()) + (slow ? " --slow" : ""));
      BrokenPromiseException.Promise promise = result.broken().promise;
      worst = worst == null || promise.exitCode < worst.exitCode ? promise : worst;
    }
    if (seeds == 1) {
      if (!result.isClean()) {
        result.broken().printStackTrace(spec.commandLine().getOut());
      }
      print(
          String.format(
              Locale.ROOT,
              "seed %d: %d events, %.3f virtual seconds, trace hash %016x",
              result.seed(),
              result.events(),
              result.virtualNanos() / 1e9,
              result.traceHash()));
    }
    if (System.nanoTime() - reportedNanos > REPORT_NANOS) {
      reportedNanos = System.nanoTime();
      print(progress());
    }
  }

  private String progress() {
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    return String.format(
        Locale.ROOT,
        "%,d seeds, %d broken, %.2f virtual hours, %.0f virtual seconds a second, %,d events a"
            + " second",
        runs,
        brokenSeeds.size(),
        virtualSeconds / 3_600,
        virtualSeconds / seconds,
        (long) (events / seconds));
  }

  /** One line with the violation and the command that reproduces it. */
  static String failure(SeedResult result) {
    return String.format(
        Locale.ROOT,
        "BROKEN seed %d, %s, %s, event %d, commit %s; repeat: jepsen-tests/bin/sim --seed %d"
            + " --trace --until %d",
        result.seed(),
        result.broken().promise.name().toLowerCase(Locale.ROOT),
        result.broken().getMessage(),
        result.events(),
        COMMIT,
        result.seed(),
        result.events());
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
  }
}
