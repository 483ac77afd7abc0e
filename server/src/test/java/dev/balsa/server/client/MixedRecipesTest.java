package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.client.recipes.JobStatus;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.embedded.LastingLoader;
import dev.balsa.programs.Eventually;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Instances of this release and the previous one share a job and a group. {@code
 * -Dbalsa.previous=DIRECTORY} names a built checkout of that release.
 */
@Tag("extended")
@Timeout(180)
class MixedRecipesTest extends OnEachServer {

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private ClassLoader previous;

  // Guarded by this.
  private final List<Instant> times = new ArrayList<>();
  private final Map<Integer, String> owners = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();

  @BeforeEach
  synchronized void loadPreviousClient() {
    String checkout = System.getProperty("balsa.previous", "");
    Path classes = Path.of(checkout, "client/target/classes");
    assumeTrue(
        !checkout.isEmpty()
            && Files.exists(classes.resolve("dev/balsa/client/recipes/ScheduledJob.class")),
        "set -Dbalsa.previous to a build of a release with jobs");
    if (previous == null) {
      previous =
          new LastingLoader(classes + File.pathSeparator + System.getProperty("java.class.path"));
    }
    times.clear();
    violations.clear();
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private AutoCloseable start(String name) throws ReflectiveOperationException {
    ClassLoader loader = name.startsWith("old") ? previous : getClass().getClassLoader();
    Consumer<Instant> ran = this::ran;
    BiConsumer<Integer, Boolean> owns = (partition, starts) -> owns(name, partition, starts);
    Object instance =
        loader
            .loadClass(OlderInstance.class.getName())
            .getConstructor(String.class, Consumer.class, BiConsumer.class)
            .newInstance(server.endpoints()[0], ran, owns);
    opened.push((AutoCloseable) instance);
    return opened.peek();
  }

  private synchronized void ran(Instant due) {
    times.add(due);
    notifyAll();
  }

  private synchronized void owns(String name, int partition, boolean starts) {
    if (starts ? owners.put(partition, name) != null : !owners.remove(partition, name)) {
      violations.add(name + " shares partition " + partition);
    }
    notifyAll();
  }

  private synchronized void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      wait();
    }
    assertEquals(List.of(), violations);
  }

  private synchronized void awaitProgress(String... instances) throws InterruptedException {
    int before = times.size();
    int share = OlderInstance.PARTITIONS / instances.length;
    await(
        () ->
            times.size() > before + 2
                && owners.size() == OlderInstance.PARTITIONS
                && Stream.of(instances)
                    .map(each -> Collections.frequency(owners.values(), each))
                    .allMatch(owned -> owned == share || owned == share + 1));
  }

  private JobStatus awaitStatus(Predicate<JobStatus> wanted) {
    return StoreChanges.await(
        client, "job/", () -> Jobs.of(client).status("job").orElseThrow(), wanted);
  }

  @Test
  void anUpgradeAndARollbackRunEachTimeOnceAndKeepOneOwnerForEachPartition() throws Exception {
    Deque<String> names = new ArrayDeque<>();
    Deque<AutoCloseable> live = new ArrayDeque<>();
    for (String name : List.of("old1", "old2", "new1", "new2", "new3", "old3", "old4")) {
      names.add(name);
      live.add(start(name));
      awaitProgress(names.toArray(String[]::new));
      if (live.size() == 3) {
        names.remove();
        live.remove().close();
        awaitProgress(names.toArray(String[]::new));
      }
    }
    closeAll();
    assertEquals(
        Stream.iterate(times.get(0), time -> time.plusMillis(OlderInstance.PERIOD_MILLIS))
            .limit(times.size())
            .toList(),
        times);
  }

  @Test
  void anOlderLeaderIsPausedAndResumed() throws Exception {
    start("old"); // alone at first, because a hash chooses the leader of several
    pauseAndResume("old");
    start("new");
    pauseAndResume("old", "new");
  }

  private void pauseAndResume(String... instances) throws InterruptedException {
    awaitProgress(instances);
    Jobs.of(client).pause("job");
    JobStatus paused =
        awaitStatus(
            job ->
                job.instances().size() == instances.length
                    && job.state() == JobStatus.State.PAUSED);
    Instant later = Instant.now().plusMillis(3L * OlderInstance.PERIOD_MILLIS);
    Eventually.until("three periods pass", () -> Instant.now().isAfter(later));
    assertEquals(paused.lastSuccess(), awaitStatus(job -> true).lastSuccess());

    Jobs.of(client).resume("job");
    awaitProgress(instances);
  }

  @Test
  void anOlderInstanceTakesOverFromOneThatCannotStartAnything() throws Exception {
    opened.push(
        PartitionGroup.builder(client, "g", OlderInstance.PARTITIONS)
            .run(
                partition -> {
                  throw new IOException("thrown by the test");
                }));
    start("old");
    awaitProgress("old");
  }
}
