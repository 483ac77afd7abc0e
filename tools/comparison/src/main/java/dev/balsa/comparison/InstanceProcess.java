package dev.balsa.comparison;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The process of an {@link Instance}. Closing it is {@code kill -9}. */
final class InstanceProcess implements AutoCloseable {

  /** How long an answer may take beyond the duration of its load. */
  private static final long TIMEOUT_MILLIS = 90_000;

  private final Process process;
  private final Path log;
  private final Writer commands;
  private final BufferedReader answers;

  InstanceProcess(Product product, int index, List<Integer> ports, Path work) throws IOException {
    String libraries =
        System.getProperty(product == Product.BALSA ? "libraries.balsa" : "libraries.others");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-cp"));
    command.add(System.getProperty("java.class.path") + File.pathSeparator + libraries + "/*");
    command.addAll(List.of(Instance.class.getName(), product.name(), Integer.toString(index)));
    command.add(work.resolve(product + "-" + index).toString());
    ports.forEach(port -> command.add(port.toString()));
    log = work.resolve(product + "-" + index + ".log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("HZ_")); // overrides settings
    process = builder.start();
    commands = process.outputWriter(StandardCharsets.UTF_8);
    answers = process.inputReader(StandardCharsets.UTF_8);
  }

  void send(String command) throws IOException {
    commands.write(command + "\n");
    commands.flush();
  }

  /** Waits for the answer to a command that is meant to take this long. */
  long answer(long millis) throws IOException {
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

  long ask(String command) throws IOException {
    send(command);
    return answer(0);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
