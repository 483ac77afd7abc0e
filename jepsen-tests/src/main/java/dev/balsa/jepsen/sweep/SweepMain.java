package dev.balsa.jepsen.sweep;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.jepsen.sweep.Sweep.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "sweep",
    sortOptions = false,
    mixinStandardHelpOptions = true,
    description = {
      "Fails each file operation and each task of a member, one at a time, and checks its data,"
          + " its health, its messages and its recovery.",
      ""
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:no finding", "1:a finding", "2:it could not run"})
public final class SweepMain implements Callable<Integer> {

  private static final int REPORT_EVERY = 200;

  @Option(
      names = "--scenario",
      split = ",",
      paramLabel = "NAME",
      description = "Some of: ${COMPLETION-CANDIDATES}.")
  private List<Scenario> scenarios = List.of(Scenario.values());

  @Option(
      names = "--variant",
      split = ",",
      paramLabel = "NAME",
      description = "Some of: ${COMPLETION-CANDIDATES}.")
  private List<Variant> variants = List.of(Variant.values());

  @Option(names = "--list", description = "Print the cases instead of running them.")
  private boolean list;

  @Option(
      names = "--cases",
      paramLabel = "FILE",
      description = "Take the cases from lines that --list or a run has printed.")
  private Path file;

  @Option(
      names = "--match",
      paramLabel = "REGEX",
      defaultValue = "",
      description = "Only cases whose line contains a match.")
  private Pattern match;

  @Option(
      names = "--passed",
      paramLabel = "FILE",
      description = "Skip the cases in this file, and add each one that is reached and passes.")
  private Path passed;

  @Option(names = "--sample", paramLabel = "N", description = "Only this many cases.")
  private int sample = Integer.MAX_VALUE;

  @Option(names = "--seed", paramLabel = "N", description = "Seed that selects the sample.")
  private long seed = ProcessHandle.current().pid();

  @Option(
      names = "--workers",
      paramLabel = "N",
      description = "JVMs that run cases; they often wait. Default: ${DEFAULT-VALUE}.")
  private int workers = 2;

  @Option(names = "--messages", description = "Print each case with the member's messages.")
  private boolean messages;

  private final List<Outcome> outcomes = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
    if (!FileHook.isAvailable()) {
      System.err.println("sweep needs Linux, gcc and a JDK with its C headers");
      return 2;
    }
    try (Sweep sweep = new Sweep(workers)) {
      List<SweepCase> all = file == null ? sweep.cases(scenarios, variants) : read(file);
      Set<SweepCase> done =
          passed == null || Files.notExists(passed) ? Set.of() : Set.copyOf(read(passed));
      List<SweepCase> chosen =
          Sweep.sample(all.stream().filter(this::isSelected).toList(), sample, seed).stream()
              .filter(each -> !done.contains(each))
              .toList();
      long points = all.stream().map(SweepCase::equivalence).distinct().count();
      System.out.printf(
          "%d points, %d cases, %d chosen with seed %d%n", points, all.size(), chosen.size(), seed);
      if (list) {
        chosen.forEach(System.out::println);
        return 0;
      }
      sweep.run(Sweep.breadthFirst(chosen), this::print);
    } catch (IOException e) {
      System.err.println("sweep: " + FileErrors.say(e));
      return 2;
    }
    printTally();
    return outcomes.stream().allMatch(each -> each.findings().isEmpty()) ? 0 : 1;
  }

  private static List<SweepCase> read(Path cases) throws IOException {
    return Files.readAllLines(cases).stream()
        .flatMap(line -> SweepCase.parse(line).stream())
        .toList();
  }

  private boolean isSelected(SweepCase which) {
    return scenarios.contains(which.scenario())
        && variants.contains(which.variant())
        && match.matcher(which.toString()).find();
  }

  private void recordAsPassed(SweepCase which) {
    try {
      Files.writeString(passed, which + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void print(Outcome outcome) {
    outcomes.add(outcome);
    if (passed != null && outcome.reached() && outcome.findings().isEmpty()) {
      recordAsPassed(outcome.which());
    }
    if (messages || !outcome.findings().isEmpty()) {
      System.out.println(outcome.which());
      outcome.findings().forEach(finding -> System.out.println("  NOT ALLOWED " + finding));
    }
    if (messages) {
      (outcome.reached() ? outcome.messages() : List.of("not reached"))
          .forEach(line -> System.out.println("    " + line));
    }
    if (outcomes.size() % REPORT_EVERY == 0) {
      printTally();
    }
  }

  private void printTally() {
    System.out.printf(
        "%d cases run: %d not reached, %d with findings%n",
        outcomes.size(),
        outcomes.stream().filter(each -> !each.reached()).count(),
        outcomes.stream().filter(each -> !each.findings().isEmpty()).count());
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new SweepMain()).execute(arguments));
  }
}
