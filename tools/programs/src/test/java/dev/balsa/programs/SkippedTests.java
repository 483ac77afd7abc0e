package dev.balsa.programs;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The record of the tests that a build has skipped for lack of a program. All test JVMs append to
 * one file. Maven runs this class as an Ant task before the tests, so that its output ends with a
 * summary, also if a module fails. The {@link FailedTests} come just before it.
 */
public final class SkippedTests {

  private Path record;
  private FailedTests failed;

  /** The task's attribute: the checkout. */
  public void setRoot(String directory) {
    long startMillis = ManagementFactory.getRuntimeMXBean().getStartTime();
    failed = new FailedTests(Path.of(directory), Instant.ofEpochMilli(startMillis));
  }

  /** The task's attribute: the file of the record. */
  public void setRecord(String file) {
    record = Path.of(file);
  }

  /** Empties the record, and prints its summary when this JVM exits. */
  public void execute() throws IOException {
    Files.writeString(record, "");
    Runtime.getRuntime().addShutdownHook(new Thread(this::print));
  }

  private void print() {
    try {
      // Maven has closed its own streams by now.
      PrintStream out =
          new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
      out.print(failed.summary());
      if (Files.exists(record)) {
        out.print(summary(record));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void add(Path record, Class<?> test, List<Program> missing) {
    try {
      for (Program program : missing) {
        String line = String.join("\t", test.getName(), program.command(), program.debianPackage());
        Files.writeString(record, line + "\n", CREATE, APPEND);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One line, or none if nothing was skipped. It loads no class of this package. */
  static String summary(Path record) throws IOException {
    Set<String> classes = new TreeSet<>();
    Set<String> commands = new TreeSet<>();
    Set<String> packages = new TreeSet<>();
    for (String line : Files.readAllLines(record)) {
      String[] fields = line.split("\t", -1);
      classes.add(fields[0]);
      commands.add(fields[1]);
      packages.add(fields[2].isEmpty() ? fields[1] + " (not in Debian)" : fields[2]);
    }
    return classes.isEmpty()
        ? ""
        : "Skipped tests of %d %s for lack of %s on the PATH. These packages would run them: %s\n"
            .formatted(
                classes.size(),
                classes.size() == 1 ? "class" : "classes",
                String.join(", ", commands),
                String.join(" ", packages));
  }
}
