package dev.balsa.jepsen.fuzz;

import dev.balsa.programs.Scratch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code jepsen-tests/bin/fuzz}: runs cases until the time is over. */
@Command(
    name = "fuzz",
    mixinStandardHelpOptions = true,
    description = "Sends malformed requests to a live server, which must keep serving.")
public final class FuzzMain implements Callable<Integer> {

  private static final int CHECK_EVERY = 100;
  private static final int REPORT_INTERVAL_SECONDS = 10;
  private static final long MEBIBYTE = 1 << 20;

  private static final Logger LOGGERS = Logger.getLogger("");

  @Option(names = "--minutes", defaultValue = "10", description = "Duration (default: 10).")
  private double minutes;

  @Option(names = "--seed", description = "Seed, to repeat a run (default: from the clock).")
  private Long seed;

  /** Runs the command; the exit code is 1 if the server failed. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new FuzzMain()).execute(args));
  }

  @Override
  public Integer call() throws Exception {
    long start = System.nanoTime();
    long chosen = seed == null ? start : seed;
    LOGGERS.setLevel(Level.SEVERE); // suppresses the log line for each refused case
    long end = start + (long) (minutes * TimeUnit.MINUTES.toNanos(1));
    Path directory = Files.createTempDirectory("balsa-fuzz");
    System.out.println("seed " + chosen);
    try (FuzzedServer server = new FuzzedServer(directory);
        PortFuzz fuzz = new PortFuzz(server.plainPort(), server.tlsPort())) {
      report(0, start);
      long reported = start;
      for (long number = 1; System.nanoTime() - end < 0; number++) {
        fuzz.run(chosen, number);
        if (number % CHECK_EVERY == 0) {
          server.serves(number);
        }
        if (System.nanoTime() - reported > TimeUnit.SECONDS.toNanos(REPORT_INTERVAL_SECONDS)) {
          reported = System.nanoTime();
          report(number, start);
        }
      }
      server.serves(-1);
      System.out.println("the server serves");
      return 0;
    } finally {
      Scratch.delete(directory);
    }
  }

  private static void report(long cases, long startNanos) {
    System.out.printf(
        "%5d s  %8d cases  heap %4d MiB  direct %4d MiB%n",
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
        cases,
        FuzzedServer.heapBytes() / MEBIBYTE,
        FuzzedServer.directBytes() / MEBIBYTE);
  }
}
