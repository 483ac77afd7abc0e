package dev.balsa.tools.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.programs.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Controls a {@link ClientProcess} from the benchmark's process. */
final class WorkerProcess implements AutoCloseable {
  private static final int MAX_END_SECONDS = 20;

  private final Process process;
  private final PrintWriter commands;
  private final BufferedReader hear;

  /**
   * Starts one with this JVM's Java and class path.
   *
   * @param log receives its other output
   * @param jvmFlags such as those of a profiler
   */
  WorkerProcess(
      ClientProcess.Subject subject,
      String endpoint,
      String classPath,
      List<String> jvmFlags,
      Path log)
      throws IOException {
    process =
        ChildJvm.with()
            .options(jvmFlags)
            .classPath(classPath)
            .process(ClientProcess.class, subject.name(), endpoint)
            .redirectError(Redirect.appendTo(log.toFile()))
            .start();
    commands = new PrintWriter(new OutputStreamWriter(process.getOutputStream(), UTF_8), true);
    hear = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
  }

  /** Runs one turn; the other clients are idle meanwhile. */
  ClientFigures turn(ClientWork load, double seconds) throws IOException {
    commands.printf(Locale.ROOT, "%s %d %.3f%n", load.kind(), load.inFlight(), seconds);
    for (String line = hear.readLine(); line != null; line = hear.readLine()) {
      if (line.startsWith(ClientProcess.FIGURES)) {
        return ClientFigures.parse(line.substring(ClientProcess.FIGURES.length()));
      } else if (line.startsWith(ClientProcess.FAILED)) {
        throw new IOException(load + ": " + line);
      }
      // Other lines are the JVM's own output, caused by its flags.
    }
    throw new IOException(load + ": the client's process died");
  }

  @Override
  public void close() {
    commands.close();
    try {
      if (!process.waitFor(MAX_END_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
