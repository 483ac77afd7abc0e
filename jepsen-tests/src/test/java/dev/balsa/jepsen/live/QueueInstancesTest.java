package dev.balsa.jepsen.live;

import static dev.balsa.jepsen.live.QueueInstance.INSTANCES;
import static dev.balsa.jepsen.live.QueueInstance.QUEUE;
import static dev.balsa.jepsen.live.QueueInstance.RESULTS;
import static dev.balsa.jepsen.live.QueueInstance.TASKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.recipes.QueueStatus;
import dev.balsa.client.recipes.WorkQueues;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three real instances, each with an embedded member, share a work queue while they fail. */
@Tag("extended")
class QueueInstancesTest {

  private static final Duration PROGRESS = Duration.ofMinutes(8);

  private final int[] peerPorts = Ports.free(INSTANCES);
  private final int[] clientPorts = Ports.free(INSTANCES);
  private final Process[] instances = new Process[INSTANCES];
  private final BalsaClient client =
      BalsaClient.builder()
          .endpoints(Arrays.stream(clientPorts).mapToObj(Ports::url).toArray(String[]::new))
          .build();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @AfterEach
  void stopAll() throws InterruptedException {
    client.close();
    for (Process each : instances) {
      if (each != null) {
        each.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  @Timeout(1_800)
  void eachOfAHundredThousandResultsIsStoredOnceThroughKillsAndAPause() throws Exception {
    System.out.println("the instances' data and logs are in " + directory);
    for (int i = 0; i < INSTANCES; i++) {
      start(i);
    }
    // Every instance fails, so the leader is among them.
    awaitResults(TASKS / 10);
    killAndRestart(0);
    awaitResults(3 * TASKS / 10);
    pauseBeyondItsTtl(1);
    awaitResults(6 * TASKS / 10);
    killAndRestart(2);
    awaitResults(TASKS);

    Eventually.equal(0L, () -> count(QUEUE + "/") - count(QUEUE + "/#queue/state/workers/"));
    Map<String, KeyValue> results = new HashMap<>();
    for (KeyValue each : client.kv().scan(Get.prefix(RESULTS), 5_000).await()) {
      results.put(each.keyText(), each);
    }
    assertOnceAndInOrder(results);
    long repeated = results.values().stream().filter(it -> !it.valueText().equals("1")).count();
    System.out.println(repeated + " tasks were repeated");
    assertTrue(repeated > 0, "no fault has hit a running task");
  }

  private static void assertOnceAndInOrder(Map<String, KeyValue> results) {
    Map<String, Long> lastOfGroup = new HashMap<>();
    for (int number = 0; number < TASKS; number++) {
      KeyValue result = results.get(RESULTS + number);
      assertNotNull(result, "the result of " + number);
      assertEquals(1, result.version(), "the puts of " + result.keyText());
      new QueueInstance.Task(number)
          .group()
          .map(group -> lastOfGroup.put(group, result.modRevision()))
          .ifPresent(
              last -> assertTrue(last < result.modRevision(), result.keyText() + " is too early"));
    }
  }

  private void start(int index) throws IOException {
    String name = QueueInstance.name(index);
    String join =
        Arrays.stream(peerPorts)
            .mapToObj(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(","));
    instances[index] =
        ChildJvm.quick("-Xmx512m")
            .process(
                QueueInstance.class,
                index,
                directory.resolve(name),
                join,
                peerPorts[index],
                clientPorts[index])
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(directory.resolve(name + ".log").toFile()))
            .start();
  }

  private void killAndRestart(int index) throws IOException, InterruptedException {
    instances[index].destroyForcibly().waitFor();
    awaitWorker(index, false);
    start(index);
    awaitWorker(index, true);
  }

  /** Its handlers wake up with tasks that the others have taken over and finished. */
  private void pauseBeyondItsTtl(int index) throws IOException, InterruptedException {
    signal("STOP", index);
    awaitWorker(index, false);
    awaitResults(Math.min(TASKS, count(RESULTS) + TASKS / 20));
    signal("CONT", index);
    awaitWorker(index, true);
  }

  private void signal(String name, int index) throws IOException, InterruptedException {
    String command = "kill -" + name + " " + instances[index].pid();
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor(), command);
  }

  private void awaitWorker(int index, boolean present) {
    String name = QueueInstance.name(index);
    Eventually.value(
        name + (present ? " to join" : " to expire"),
        this::workers,
        names -> names.contains(name) == present);
    System.out.println(name + (present ? " works" : " is gone") + " at " + count(RESULTS));
  }

  private List<String> workers() {
    return Eventually.succeeds(BalsaException.class, () -> WorkQueues.of(client).status(QUEUE))
        .map(QueueStatus::workers)
        .orElse(List.of());
  }

  private void awaitResults(long wanted) {
    Eventually.value(wanted + " results", PROGRESS, () -> count(RESULTS), now -> now >= wanted);
  }

  private long count(String prefix) {
    return Eventually.succeeds(
        BalsaException.class,
        () -> client.kv().get(Get.prefix(prefix).countOnly()).await().count());
  }
}
