package dev.balsa.server.storage.archive;

import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.UserEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the operator's upload command for finished files. The command is a program with arguments
 * and runs without a shell. {@code {}} stands for the file; without it, the file is the last
 * argument.
 */
public final class BackupCommand implements BackupUploader.FileUploader, AutoCloseable {

  private static final String FILE = "{}";

  /** A word, or a quoted text. */
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");

  private static final int LAST_BYTES = 500;

  /** How long a member that shuts down waits for the command, for all files together. */
  private static final long LAST_NANOS = 5_000_000_000L;

  private static final long SLICE_MILLIS = 100;

  private final List<String> arguments;
  private final long limitNanos;
  private final Clock clock;

  /** The deadline for all commands after the member has started to shut down. */
  private volatile long endNanos;

  private volatile boolean ends;

  /**
   * Parses the command from the settings.
   *
   * @param limitNanos the time limit after which the command is killed
   */
  public BackupCommand(String command, long limitNanos, Clock clock) {
    this.clock = clock;
    this.arguments = split(command);
    this.limitNanos = limitNanos;
  }

  /** Splits a command into its words; quotation marks keep words together. */
  public static List<String> split(String command) {
    List<String> arguments = new ArrayList<>();
    Matcher word = WORD.matcher(command);
    while (word.find()) {
      String quoted = word.group(1) == null ? word.group(2) : word.group(1);
      arguments.add(quoted == null ? word.group(3) : quoted);
    }
    return arguments;
  }

  /** The command line for a file. */
  List<String> argumentsFor(Path file) {
    List<String> full = new ArrayList<>();
    boolean named = false;
    for (String word : arguments) {
      named |= word.contains(FILE);
      full.add(word.replace(FILE, file.toString()));
    }
    if (!named) {
      full.add(file.toString());
    }
    return full;
  }

  @Override
  public void upload(Path file) throws IOException {
    Path output = Files.createTempFile("balsa-backup-command", ".log");
    try {
      Process process =
          UserEnvironment.withoutJoinSecret(new ProcessBuilder(argumentsFor(file)))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      process.getOutputStream().close();
      long begin = clock.nanoTime();
      while (!process.waitFor(SLICE_MILLIS, TimeUnit.MILLISECONDS)) {
        long now = clock.nanoTime();
        if (now - begin > limitNanos || (ends && now - endNanos > 0)) {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly();
          throw new IOException(
              "%s timed out for %s and was killed".formatted(arguments.get(0), file));
        }
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "%s exited with status %d for %s: %s"
                .formatted(arguments.get(0), process.exitValue(), file, lastOf(output)));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      Files.delete(output);
    }
  }

  private static String lastOf(Path output) throws IOException {
    try (InputStream in = Files.newInputStream(output)) {
      in.skipNBytes(Math.max(0, Files.size(output) - LAST_BYTES));
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  /**
   * Called when the member shuts down: a running command gets a few more seconds, and is repeated
   * after the next start if it does not finish.
   */
  @Override
  public void close() {
    endNanos = clock.nanoTime() + LAST_NANOS;
    ends = true;
  }
}
