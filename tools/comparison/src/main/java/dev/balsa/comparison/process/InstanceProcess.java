package dev.balsa.comparison.process;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The process of an application with a member inside. Closing it is {@code kill -9}. */
public final class InstanceProcess implements AutoCloseable {

  /** How long an answer may take beyond the duration of its load. */
  private static final long TIMEOUT_MILLIS = 90_000;

  /** The unit of CPU times in {@code /proc}. */
  private static final double TICKS_PER_SECOND = 100;

  private final Process process;
  private final Path log;
  private final Writer commands;
  private final BufferedReader answers;

  InstanceProcess(Path libraries, List<String> program, Place place) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-cp"));
    command.add(System.getProperty("java.class.path") + File.pathSeparator + libraries + "/*");
    command.addAll(program);
    command.addAll(place.words());
    log = Path.of(place.directory() + ".log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("HZ_")); // overrides settings
    process = builder.start();
    commands = process.outputWriter(StandardCharsets.UTF_8);
    answers = process.inputReader(StandardCharsets.UTF_8);
  }

  /** Sends a command, without waiting for its answer. */
  public void send(String command) throws IOException {
    commands.write(command + "\n");
    commands.flush();
  }

  /** Waits for the answer to a command that is meant to take this long. */
  public long answer(long millis) throws IOException {
    CompletableFuture<Boolean> late = new CompletableFuture<>();
    var unused =
        late.completeOnTimeout(true, millis + TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
            .thenAccept(
                timedOut -> {
                  if (timedOut) {
                    close();
                  }
                });
    String line = answers.readLine();
    boolean inTime = late.complete(false);
    if (line == null) {
      throw new IOException("an instance " + (inTime ? "failed" : "hung") + "; see " + log);
    }
    return Long.parseLong(line);
  }

  /** Sends a command that takes no time, and returns its answer. */
  public long ask(String command) throws IOException {
    send(command);
    return answer(0);
  }

  Path log() {
    return log;
  }

  /** The ID of the process. */
  public long pid() {
    return process.pid();
  }

  /** The CPU time of the process so far. */
  public double cpuSeconds() {
    return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
  }

  /** The CPU time of its C2 compiler so far. Needs Linux. */
  public double compilerSeconds() throws IOException {
    long ticks = 0;
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + pid() + "/task"))) {
      for (Path thread : threads) {
        ticks += compilerTicks(thread);
      }
    }
    return ticks / TICKS_PER_SECOND;
  }

  private static long compilerTicks(Path thread) throws IOException {
    String stat;
    try {
      stat = Files.readString(thread.resolve("stat"));
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return 0; // it has just ended
    }
    String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return stat.contains("(C2 Compiler")
        ? Long.parseLong(afterName[11]) + Long.parseLong(afterName[12])
        : 0;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
