package dev.balsa.jepsen.live;

import dev.balsa.jepsen.history.HistoryFile;
import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.jepsen.live.scenario.Feature;
import dev.balsa.jepsen.live.scenario.LiveScenario;
import dev.balsa.jepsen.live.scenario.Nemesis;
import dev.balsa.jepsen.live.scenario.ScenarioResult;
import dev.balsa.jepsen.live.scenario.ScenarioRun;
import dev.balsa.jepsen.live.scenario.Setup;
import dev.balsa.jepsen.live.scenario.Soak;
import dev.balsa.jepsen.live.tls.TlsFiles;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The command {@code live}: real processes under real faults; see {@code live --help}. */
@Command(
    name = "live",
    sortOptions = false,
    usageHelpAutoWidth = true,
    description = {
      "Runs real server processes under real faults and checks what their clients saw:"
          + " named scenarios, or random faults under a mix of workloads.",
      ""
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:No violation was found.",
      "1:A violation was found; the data, logs and history are kept, and their location is"
          + " printed.",
      "2:Invalid usage, or a required program is missing."
    },
    footer = {
      "",
      "Examples:",
      "  live --scenario all                            every scenario in full, about half an hour",
      "  live --scenario leader-killed --rounds 100     one of them, over and over",
      "  live --minutes 20                              every workload, every nemesis, at random",
      "  live --minutes 5 --workload register,append --nemesis pause,one-way --seed 7",
      "  live --minutes 1 --endpoints 127.0.0.1:2379    clients only, against running servers",
      "  live --scenario leader-killed --program /usr/bin/etcd     validate the test against etcd",
    })
public final class Live implements Callable<Integer> {
  private static final int NOT_RUN = 2;

  private static final int PAUSE_MILLIS = 20;

  @Spec private CommandSpec spec;

  @Option(
      names = "--scenario",
      split = ",",
      paramLabel = "NAME",
      description = "all, or some of: ${COMPLETION-CANDIDATES}")
  private List<LiveScenario> scenarios = new ArrayList<>();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description =
          "Repetitions of a scenario's fault; without a scenario, the number of random faults.")
  private int rounds;

  @Option(
      names = "--short",
      description = "Run the short form of each scenario, as the build does.")
  private boolean isShort;

  @Option(names = "--minutes", paramLabel = "M", description = "Duration of the random faults.")
  private double minutes;

  @Option(
      names = "--tls",
      description =
          "Over TLS, with certificates, users, and clients that come and go; without faults, unless"
              + " --nemesis names some. The memory of the first member must stay flat.")
  private boolean overTls;

  @Option(
      names = "--every",
      paramLabel = "S",
      defaultValue = "60",
      description = "With --tls: seconds between memory samples (default: ${DEFAULT-VALUE}).")
  private int sampleSeconds;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Total operations per second under random faults (default: about 1,000).")
  private int rate;

  @Option(
      names = "--members",
      paramLabel = "N",
      defaultValue = "3",
      description = "Cluster size for random faults; a single member supports kill-all.")
  private int members;

  @Option(
      names = "--observers",
      paramLabel = "N",
      defaultValue = "0",
      description = "Number of observers to add; they serve clients too.")
  private int observers;

  @Option(
      names = "--features",
      split = ",",
      paramLabel = "NAME",
      description =
          "Cluster features for random faults: all, none, or some of users, tls,"
              + " encryption, audit, backups, observers, from-etcd (default: selected by the"
              + " seed).")
  private List<String> featureNames = new ArrayList<>();

  @Option(
      names = "--writers",
      paramLabel = "N",
      defaultValue = "24",
      description = "Number of writing clients under random faults (default: ${DEFAULT-VALUE}).")
  private int writers;

  @Option(
      names = "--workload",
      split = ",",
      paramLabel = "NAME",
      description = "all, or some of: ${COMPLETION-CANDIDATES}")
  private List<LiveWorkload> workloads = new ArrayList<>();

  @Option(
      names = "--nemesis",
      split = ",",
      paramLabel = "NAME",
      description = "all, or some of: ${COMPLETION-CANDIDATES}")
  private List<Nemesis> nemeses = new ArrayList<>();

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Use these running servers and inject no faults.")
  private List<String> endpoints = new ArrayList<>();

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Seed for all random choices; process timing still varies.")
  private long seed = ProcessHandle.current().pid();

  @Option(
      names = "--program",
      paramLabel = "FILE",
      defaultValue = "server/bin/balsa",
      description = "The server program (default: ${DEFAULT-VALUE}).")
  private Path program;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "The etcd program for mixed scenarios (default: from the PATH).")
  private Path etcd = Program.ETCD.find().orElse(Path.of("/usr/bin/etcd"));

  @Option(
      names = "--balsautl",
      paramLabel = "FILE",
      defaultValue = "tools/bin/balsautl",
      description = "The program that restores snapshots (default: ${DEFAULT-VALUE}).")
  private Path balsautl;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Number of keys to write before random faults begin.")
  private int keys;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      defaultValue = "live-report.tsv",
      description = "File for the per-second client statistics (default: ${DEFAULT-VALUE}).")
  private Path reportFile;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  @SuppressWarnings("UnusedVariable") // picocli handles it
  private boolean help;

  private Path directory;
  private RunTimeline timeline;

  /** The gaps of all parts, by kind of fault. */
  private final Map<String, List<Double>> gaps = new TreeMap<>();

  private int parts;
  private int broken;
  private long writes;
  private long reads;
  private long events;

  /** Runs the command; the exit codes are in the help text. */
  public static void main(String[] arguments) {
    System.exit(command().execute(arguments));
  }

  static CommandLine command() {
    CommandLine command = new CommandLine(new Live());
    command.setOverwrittenOptionsAllowed(true); // the short forms have other defaults
    command.registerConverter(LiveScenario.class, named(LiveScenario.values()));
    command.registerConverter(LiveWorkload.class, named(LiveWorkload.values()));
    command.registerConverter(Nemesis.class, named(Nemesis.values()));
    command.setExecutionExceptionHandler(
        (failure, line, parsed) -> {
          line.getErr().println("live: " + failure.getMessage());
          return NOT_RUN;
        });
    return command;
  }

  /** Converts names to values; null for {@code all}. */
  private static <T> ITypeConverter<T> named(T[] values) {
    return name ->
        name.equals("all")
            ? null
            : Arrays.stream(values)
                .filter(each -> each.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException("unknown name: " + name));
  }

  private static <T> List<T> chosen(List<T> named, T[] all) {
    return named.isEmpty() || named.contains(null) ? List.of(all) : named;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (scenarios.isEmpty() ? minutes <= 0 && rounds <= 0 : minutes > 0) {
      throw new ParameterException(spec.commandLine(), "specify --scenario, --minutes or --rounds");
    }
    Set<Feature> features = features();
    directory = Files.createTempDirectory("balsa-live");
    timeline = new RunTimeline(reportFile);
    System.out.println(
        "seed "
            + seed
            + ", features "
            + (features.isEmpty()
                ? "none"
                : features.stream().map(Feature::toString).collect(Collectors.joining(",")))
            + ", data in "
            + directory);
    Setup setup =
        new Setup(
            program.toAbsolutePath(),
            etcd.toAbsolutePath(),
            balsautl.toAbsolutePath(),
            keys,
            rounds,
            isShort,
            seed,
            directory,
            System.out::println,
            overTls || features.contains(Feature.TLS) ? TlsFiles.create(directory) : null,
            sampleSeconds,
            features);
    if (scenarios.isEmpty()) {
      soak(setup);
    } else {
      for (LiveScenario scenario : chosen(scenarios, LiveScenario.values())) {
        if (isPossible(scenario, scenario.missing(setup))) {
          take(scenario.play(setup));
        }
      }
    }
    return parts == 0 ? NOT_RUN : summary();
  }

  /** The features that were named or that the seed selects, as far as they are possible here. */
  private Set<Feature> features() {
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    if (!scenarios.isEmpty() || !endpoints.isEmpty() || overTls) {
      if (!featureNames.isEmpty()) {
        throw new ParameterException(
            spec.commandLine(),
            "--features cannot be combined with --scenario, --endpoints or --tls");
      }
    } else if (featureNames.isEmpty()) {
      features.addAll(Feature.draw(seed));
    } else if (featureNames.contains("all")) {
      features.addAll(List.of(Feature.values()));
    } else if (!featureNames.equals(List.of("none"))) {
      featureNames.forEach(name -> features.add(feature(name)));
    }
    features.removeIf(feature -> !isPossible(feature, feature.missing(program, etcd)));
    return features;
  }

  private Feature feature(String name) {
    return Arrays.stream(Feature.values())
        .filter(feature -> feature.toString().equals(name))
        .findFirst()
        .orElseThrow(() -> new ParameterException(spec.commandLine(), "unknown feature: " + name));
  }

  private static boolean isPossible(Object what, String missing) {
    if (missing != null) {
      System.out.println("skipped: " + what + ": " + missing);
    }
    return missing == null;
  }

  private void soak(Setup setup) throws IOException, InterruptedException {
    List<Nemesis> faults = new ArrayList<>();
    if (endpoints.isEmpty() && !(overTls && nemeses.isEmpty())) {
      for (Nemesis fault : chosen(nemeses, Nemesis.values())) {
        if (isPossible(fault, fault.missing(setup, members))) {
          faults.add(fault);
        }
      }
    }
    int counted = faults.isEmpty() ? 0 : rounds;
    List<LiveWorkload> work = chosen(workloads, LiveWorkload.values());
    int pause = rate > 0 ? 1_000 * (writers + ScenarioRun.READERS) / rate : PAUSE_MILLIS;
    new Soak(
            members,
            endpoints.isEmpty() ? observers : 0,
            minutes,
            counted,
            work,
            faults,
            writers,
            pause)
        .run(setup, endpoints, this::take);
  }

  /** Reports the result of a part, and keeps it if there was a violation. */
  private void take(ScenarioResult result) {
    parts++;
    writes += result.writes();
    reads += result.reads();
    events += result.events();
    result
        .gaps()
        .forEach((kind, some) -> gaps.computeIfAbsent(kind, any -> new ArrayList<>()).addAll(some));
    System.out.printf(
        Locale.ROOT,
        "%s %s: %d writes, %d reads, %d watch events, %d watches resumed, %.1f s%n",
        result.passed() ? "PASSED" : "BROKEN",
        result.name(),
        result.writes(),
        result.reads(),
        result.events(),
        result.resumed(),
        result.millis() / 1e3);
    print(result.gaps(), "    ");
    result.errors().forEach((error, times) -> System.out.println("    " + times + " x " + error));
    result.violations().forEach(violation -> System.out.println("    VIOLATION " + violation));
    try {
      timeline.add(result);
      if (!result.passed()) {
        broken++;
        HistoryFile.write(directory.resolve(result.name() + ".history"), result.history());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Prints how long no write succeeded, one line per kind of fault. */
  private static void print(Map<String, List<Double>> gaps, String indent) {
    gaps.forEach(
        (kind, millis) -> {
          List<Double> sorted = millis.stream().sorted().toList();
          System.out.printf(
              Locale.ROOT,
              "%s%-34s %4d   %6.0f ms   %6.0f ms%n",
              indent,
              kind,
              sorted.size(),
              sorted.get(sorted.size() / 2),
              sorted.get(sorted.size() - 1));
        });
  }

  private int summary() {
    System.out.printf(
        Locale.ROOT,
        "%n%d of %d parts kept every promise: %d writes acknowledged, %d reads, %d watch"
            + " events%n%n",
        parts - broken,
        parts,
        writes,
        reads,
        events);
    System.out.println("no write succeeded after               times   median      worst");
    print(gaps, "");
    System.out.println("\nsecond by second: " + reportFile.toAbsolutePath());
    if (broken == 0) {
      Scratch.delete(directory);
      return 0;
    }
    System.out.println("data, logs and histories are kept in " + directory);
    return 1;
  }
}
