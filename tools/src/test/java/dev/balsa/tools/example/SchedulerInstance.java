package dev.balsa.tools.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.OutputLines;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One run of the example scheduler in a JVM of its own. */
final class SchedulerInstance {

  private static final int TIMEOUT_SECONDS = 180;
  private static final String READY = "ready; clients connect to ";

  private final int port;
  private final Process process;
  private final OutputLines output = new OutputLines(Integer.MAX_VALUE);
  private final Thread reader;

  SchedulerInstance(int port, List<String> command) throws IOException {
    this.port = port;
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    reader = output.follow(process, line -> System.out.println(port + ": " + line), () -> {});
  }

  int port() {
    return port;
  }

  /** Waits until the instance is ready, and returns its client URL. */
  String awaitReady() throws InterruptedException {
    await(READY, 1);
    return after(READY).get(0);
  }

  void await(String words, int count) throws InterruptedException {
    assertTrue(output.await(words, count, TIMEOUT_SECONDS), port + " did not print: " + words);
  }

  /** Returns the rest of each line that begins with this text. */
  List<String> after(String prefix) {
    return output.all().stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  /** Sends SIGTERM. The process's own methods would also close its output. */
  void stop() throws InterruptedException {
    process.toHandle().destroy();
    awaitEnd();
  }

  /** Sends SIGKILL. */
  void kill() throws InterruptedException {
    process.toHandle().destroyForcibly();
    awaitEnd();
  }

  /** Sends a signal such as STOP or CONT. */
  void signal(String name) throws IOException, InterruptedException {
    assertEquals(
        0, new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor());
  }

  /** Returns the queues that the instance has taken and not given up. */
  List<String> queues() {
    List<String> givenUp = after("gave up queue ");
    List<String> taken = new ArrayList<>(after("took queue "));
    givenUp.forEach(taken::remove);
    return taken;
  }

  private void awaitEnd() throws InterruptedException {
    assertTrue(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS), port + " did not end");
    reader.join();
  }
}
