package dev.balsa.jepsen.flip;

import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "flip-every-byte",
    sortOptions = false,
    mixinStandardHelpOptions = true,
    description = {
      "Corrupts every byte of a small data directory, one at a time, and starts a member on"
          + " each copy. The member must serve exactly the original data or report the damage.",
      ""
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:all did", "1:one did not", "2:wrong arguments"})
public final class FlipMain implements Callable<Integer> {

  private static final int REPORT_EVERY = 5_000;

  @Option(
      names = "--sample",
      paramLabel = "N",
      description = "Corrupt only this many bytes of each image.")
  private int sample;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed that selects the bits and the sample.")
  private long seed = ProcessHandle.current().pid();

  @Option(
      names = "--files",
      paramLabel = "REGEX",
      description = "Only files whose name matches.",
      defaultValue = ".*")
  private String files;

  @Option(
      names = "--image",
      paramLabel = "stopped|killed",
      description = "Only one of the two images.",
      defaultValue = "")
  private String only;

  @Option(names = "--examples", description = "Print one message of each kind.")
  private boolean examples;

  @Override
  public Integer call() throws IOException, InterruptedException {
    System.out.println("seed " + seed);
    LogLines quiet = new LogLines();
    Path root = Scratch.directory("flip-every-byte");
    try {
      boolean passed = true;
      if (!only.equals("killed")) {
        passed = run("stopped", DataDirectoryFixture.stopped(root.resolve("stopped")));
      }
      if (!only.equals("stopped")) {
        passed &= run("killed", DataDirectoryFixture.killed(root.resolve("killed")));
      }
      return passed ? 0 : 1;
    } finally {
      quiet.close();
      Scratch.delete(root);
    }
  }

  private boolean run(String how, DataDirectoryFixture image)
      throws IOException, InterruptedException {
    FlipRun run = new FlipRun(image, System.getProperty("java.class.path"), seed);
    List<FlippedByte> all = sample > 0 ? run.sample(sample) : run.everyByte();
    List<FlippedByte> chosen =
        all.stream().filter(each -> each.file().getFileName().toString().matches(files)).toList();
    System.out.printf(
        Locale.ROOT, "a member that was %s (%s): %,d bytes%n", how, image.full(), chosen.size());
    long begun = System.nanoTime();
    Tally tally =
        run.run(
            chosen,
            done -> {
              if (done % REPORT_EVERY == 0) {
                System.out.printf(Locale.ROOT, "  %,d of %,d%n", done, chosen.size());
              }
            });
    tally.print(System.out);
    System.out.printf(Locale.ROOT, "%.0f s%n", (System.nanoTime() - begun) / 1e9);
    if (examples) {
      tally.printExamples(System.out);
    }
    tally.findings.forEach(finding -> System.out.println("NOT ALLOWED: " + finding));
    return tally.findings.isEmpty();
  }

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FlipMain()).execute(arguments));
  }
}
