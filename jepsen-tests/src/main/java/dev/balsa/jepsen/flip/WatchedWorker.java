package dev.balsa.jepsen.flip;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.OutputLines;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A JVM that starts members on damaged copies, supervised for hangs and crashes. */
final class WatchedWorker implements AutoCloseable {

  private static final int LAST_LINES_KEPT = 200;
  private static final int THREAD_DUMP_SECONDS = 5;

  private final DataDirectoryFixture image;
  private final Path trial;
  private final String classPath;
  private final long timeoutSeconds;
  private Process process;
  private Writer requests;
  private BlockingQueue<String> responses;

  /** The last output of the JVM: answers, a crash report, or the threads of a JVM that hangs. */
  private final OutputLines output = new OutputLines(LAST_LINES_KEPT);

  /**
   * @param trial directory for the copies
   * @param timeoutSeconds timeout for one start
   */
  WatchedWorker(DataDirectoryFixture image, Path trial, String classPath, long timeoutSeconds) {
    this.classPath = classPath;
    this.image = image;
    this.trial = trial;
    this.timeoutSeconds = timeoutSeconds;
  }

  record Answer(Ending ending, String message) {}

  /** Changes one byte and starts a member; starts a new JVM if the previous one has ended. */
  Answer flip(FlippedByte which) throws IOException, InterruptedException {
    if (process == null) {
      start();
    }
    requests.write(which.request() + "\n");
    requests.flush();
    String line = responses.poll(timeoutSeconds, TimeUnit.SECONDS);
    if (line == null) {
      new ProcessBuilder("kill", "-QUIT", Long.toString(process.pid())).start().waitFor();
      TimeUnit.SECONDS.sleep(THREAD_DUMP_SECONDS);
      return ended(Ending.HUNG);
    }
    if (!line.startsWith(FlipWorker.ANSWER)) {
      return ended(Ending.CRASHED);
    }
    String[] parts = line.substring(FlipWorker.ANSWER.length()).split("\t", 2);
    return new Answer(Ending.valueOf(parts[0]), parts[1]);
  }

  private Answer ended(Ending how) throws InterruptedException {
    process.destroyForcibly();
    int exitCode = process.waitFor();
    process = null;
    return new Answer(how, "exit code " + exitCode + "\n" + String.join("\n", output.all()));
  }

  private void start() throws IOException {
    Process started =
        ChildJvm.with("-Xmx256m", "-XX:+UseSerialGC", "-XX:ErrorFile=/dev/stdout")
            .classPath(classPath)
            .process(FlipWorker.class, image.directory(), trial, image.full(), image.withoutLast())
            .redirectErrorStream(true)
            .start();
    process = started;
    requests = started.outputWriter(StandardCharsets.UTF_8);
    BlockingQueue<String> queue = new LinkedBlockingQueue<>();
    responses = queue;
    output.follow(
        started,
        line -> {
          if (line.startsWith(FlipWorker.ANSWER)) {
            queue.add(line);
          }
        },
        () -> queue.add("ended"));
  }

  @Override
  public void close() throws IOException {
    if (process != null) {
      requests.close();
      process.destroyForcibly();
    }
  }
}
