package dev.balsa.jepsen.sweep;

import dev.balsa.jepsen.sweep.Findings.Kind;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.OutputLines;
import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A {@link SweepWorker} in a JVM of its own, which is replaced if it hangs, crashes or leaks. */
final class WorkerProcess implements AutoCloseable {

  private static final String EXITED = "the JVM has ended";
  private static final int MAX_LINES = 30;
  private static final int ATTEMPTS = 3;

  /** Each step of a trial has its own limit. */
  private static final long SILENCE_SECONDS = 15 * Waiting.HANG.toSeconds();

  private final Path library;
  private final Path agent;

  // Null while no JVM runs.
  private Process process;
  private Path directory;
  private Writer requests;
  private BlockingQueue<String> lines;

  WorkerProcess(Path library, Path agent) {
    this.library = library;
    this.agent = agent;
  }

  /**
   * Returns the lines of the answer. A trial is repeated if a step fails before any point has, as a
   * request that times out on a busy machine does.
   */
  List<String> ask(String... request) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      List<String> answer = askOnce(request);
      if (attempt == ATTEMPTS
          || answer.stream().noneMatch(line -> line.contains(Trial.FAILS_BY_ITSELF))) {
        return answer;
      }
    }
  }

  private List<String> askOnce(String... request) throws IOException, InterruptedException {
    if (process == null) {
      start();
    }
    requests.write(String.join("\t", request) + "\n");
    requests.flush();
    List<String> answer = new ArrayList<>();
    while (true) {
      String line = lines.poll(SILENCE_SECONDS, TimeUnit.SECONDS);
      if (line == null || line.equals(EXITED)) {
        String output = String.join(" | ", answer.subList(0, Math.min(answer.size(), MAX_LINES)));
        close();
        return List.of(
            SweepWorker.FINDING + (line == null ? Kind.HANG : Kind.CRASH).describe(output));
      } else if (line.equals(SweepWorker.END)) {
        if (answer.contains(SweepWorker.SPENT)) {
          close();
        }
        return answer;
      }
      answer.add(line);
    }
  }

  private void start() throws IOException {
    directory = Scratch.directory("sweep");
    ProcessBuilder builder =
        ChildJvm.quick(
                "-Xmx512m",
                "-Xmn192m",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:ErrorFile=/dev/stdout",
                "-XX:-CreateCoredumpOnCrash",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + library.getParent(),
                "-Dsweep.hang.seconds=" + Waiting.HANG.toSeconds(),
                "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled",
                "-javaagent:" + agent)
            .process(SweepWorker.class, library, directory);
    builder.environment().put("LD_PRELOAD", library.toString());
    builder.environment().put("LC_ALL", "C.UTF-8"); // the checks know the causes in English
    process = builder.redirectErrorStream(true).start();
    requests = process.outputWriter(StandardCharsets.UTF_8);
    BlockingQueue<String> queue = new LinkedBlockingQueue<>();
    lines = queue;
    new OutputLines(1).follow(process, queue::add, () -> queue.add(EXITED));
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      process = null;
      Scratch.delete(directory);
    }
  }
}
