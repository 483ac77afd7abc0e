package dev.balsa.jepsen.requests;

import dev.balsa.jepsen.requests.Setup.Feature;
import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The command {@code jepsen-tests/bin/requests}: runs rounds until the time is over. */
@CommandLine.Command(
    name = "requests",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    exitCodeOnExecutionException = 2,
    description = "Sends random requests to members with small heaps and a large store.")
public final class RequestsMain implements Callable<Integer> {
  @Option(names = "--seed", description = "Seed of the first round; from the clock by default.")
  private Long seed;

  @Option(names = "--minutes", description = "Time for steps, without filling the stores.")
  private double minutes = 10;

  @Option(names = "--rounds", description = "Clusters that share the time, each with a new seed.")
  private int rounds = 1;

  @Option(names = "--checkout", description = "A built checkout, whose programs are tested.")
  private Path checkout = Path.of(System.getProperty("balsa.checkout", "."));

  @Option(names = "--members", description = "Members of a cluster.")
  private int members = 3;

  @Option(names = "--heap", description = "Heap of a member in MiB.")
  private int heapMiB = 96;

  @Option(names = "--factor", description = "Size of the store, in heaps.")
  private double factor = 10;

  @Option(
      names = "--features",
      split = ",",
      description =
          "none, or of embedded, join, tls, users, backups, audit, crowded; by default the seed's.")
  private List<String> features;

  @Option(names = "--steps", split = ",", description = "Only these kinds of steps.")
  private List<String> kinds = new ArrayList<>();

  @Option(names = "--trace", description = "Print every step.")
  private boolean trace;

  /** Runs the command; the exit code is 1 after a violation, and 2 if it could not run. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new RequestsMain()).execute(args));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    long first = seed == null ? System.currentTimeMillis() / 2_000 * 2 : seed;
    Duration each = Duration.ofMillis((long) (minutes * 60_000 / rounds));
    int broken = 0;
    for (long number = first; number < first + rounds; number++) {
      Setup setup =
          new Setup(checkout.toAbsolutePath(), members, heapMiB, factor, featuresOf(number));
      Round round = new Round(setup, number, kinds, trace ? System.out::println : line -> {});
      System.out.println("--seed " + number + " " + setup);
      Path directory = Files.createTempDirectory("balsa-requests");
      try {
        System.out.println("  " + round.run(directory, each, Long.MAX_VALUE));
        Scratch.delete(directory);
      } catch (Violation violation) {
        broken++;
        System.out.printf(
            "VIOLATION: %s%n  data and logs: %s%n", violation.getMessage(), directory);
      }
    }
    System.out.println(rounds + " rounds, " + broken + " with a violation");
    return broken == 0 ? 0 : 1;
  }

  private Set<Feature> featuresOf(long round) {
    if (features == null) {
      return Setup.featuresOf(round);
    }
    Set<Feature> chosen = EnumSet.noneOf(Feature.class);
    features.stream()
        .filter(name -> !name.equals("none"))
        .forEach(name -> chosen.add(Feature.valueOf(name.toUpperCase(Locale.ROOT))));
    return chosen;
  }
}
