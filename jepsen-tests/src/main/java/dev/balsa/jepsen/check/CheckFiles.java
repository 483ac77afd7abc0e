package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.BadHistoryException;
import dev.balsa.jepsen.history.HistoryFile;
import dev.balsa.jepsen.history.RunHistory;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code check}: judges history files and prints what it finds. */
@Command(
    name = "check",
    sortOptions = false,
    mixinStandardHelpOptions = true,
    description = "Checks histories recorded by the clients of a cluster.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:no violation was found",
      "1:a violation was found",
      "2:a file cannot be read or an option is invalid",
      "3:no violation was found, but some checks were inconclusive"
    })
public final class CheckFiles implements Callable<Integer> {

  private static final int FINE = 0;
  private static final int VIOLATION = 1;
  private static final int BAD_INPUT = 2;
  private static final int UNDECIDED = 3;

  /** The exit codes, from good to bad. */
  private static final List<Integer> ORDER = List.of(FINE, UNDECIDED, VIOLATION, BAD_INPUT);

  @Option(
      names = "--drift",
      paramLabel = "FRACTION",
      description = "Maximum drift of a member's clock (default: ${DEFAULT-VALUE}).")
  private double drift = CheckOptions.DEFAULT.maxClockDrift();

  @Option(
      names = "--lease-gone-after",
      paramLabel = "SECONDS",
      description = "Maximum time from a lease's expiry to its removal (default: no limit).")
  private double leaseGoneAfter = Double.POSITIVE_INFINITY;

  @Option(
      names = "--max-executions",
      paramLabel = "N",
      description =
          "Maximum number of executions in the search for an order (default: ${DEFAULT-VALUE}).")
  private long maxExecutions = CheckOptions.DEFAULT.maxExecutions();

  @Option(names = "--quiet", description = "Print one line per file, without the findings.")
  private boolean quiet;

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "The history files.")
  private List<Path> files;

  /** Runs the command and ends the process. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new CheckFiles()).execute(arguments));
  }

  @Override
  public Integer call() {
    CheckOptions options =
        new CheckOptions(
            drift,
            (long) (leaseGoneAfter * 1e9),
            maxExecutions,
            CheckOptions.DEFAULT.maxFindings());
    int worst = FINE;
    for (Path file : files) {
      int code = judge(file, options);
      worst = ORDER.indexOf(code) > ORDER.indexOf(worst) ? code : worst;
    }
    return worst;
  }

  private int judge(Path file, CheckOptions options) {
    RunHistory history;
    try {
      history = HistoryFile.read(file);
    } catch (NoSuchFileException e) {
      System.err.println(file + ": no such file");
      return BAD_INPUT;
    } catch (IOException e) {
      System.err.println(file + ": " + e);
      return BAD_INPUT;
    } catch (BadHistoryException e) {
      System.err.println(file + ": " + e.getMessage());
      return BAD_INPUT;
    }
    long start = System.nanoTime();
    Judgement verdict = Checks.judge(history, options);
    print(file, history, verdict, (System.nanoTime() - start) / 1_000_000);
    if (!verdict.findings().isEmpty()) {
      return VIOLATION;
    }
    return verdict.ok() ? FINE : UNDECIDED;
  }

  private void print(Path file, RunHistory history, Judgement verdict, long millis) {
    String result = verdict.findings().size() + " findings";
    if (verdict.findings().isEmpty()) {
      result = verdict.ok() ? "every promise kept" : "undecided";
    }
    System.out.printf(
        "%s: %s  (%d operations, %d watches, %d watch messages, %d ms)%n",
        file,
        result,
        history.operations().size(),
        history.watches().size(),
        history.messages().size(),
        millis);
    if (quiet) {
      return;
    }
    verdict.undecided().forEach(text -> System.out.println("\nundecided: " + text));
    for (Finding finding : verdict.findings()) {
      System.out.println("\n" + finding);
      if (finding.part() != null) {
        System.out.println("\n  Minimal history that reproduces it:");
        System.out.println("    " + text(finding.part()).strip().replace("\n", "\n    "));
      }
    }
  }

  private static String text(RunHistory history) {
    StringWriter text = new StringWriter();
    try {
      HistoryFile.write(text, history);
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write to a string", e);
    }
    return text.toString();
  }
}
