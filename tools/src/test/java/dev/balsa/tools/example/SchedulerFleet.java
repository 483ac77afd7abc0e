package dev.balsa.tools.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Watch;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.programs.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The instances of the example scheduler, handled as an orchestrator would. */
final class SchedulerFleet {

  /** Returns the command that starts an instance. */
  @FunctionalInterface
  interface Launcher {
    List<String> command(String join, int port, Path directory);
  }

  private static final int QUEUES = 12;
  private static final JobSchedule REPORTS = JobSchedule.every(Duration.ofSeconds(5));

  private final Launcher launcher;
  private final Path data;
  private final List<SchedulerInstance> all = new ArrayList<>();
  private final List<SchedulerInstance> running = new ArrayList<>();
  private final int[] ports = Ports.free(8);

  SchedulerFleet(Launcher launcher, Path data) {
    this.launcher = launcher;
    this.data = data;
  }

  /** Runs the whole life of an application, checks the jobs, and ends all processes. */
  void runAndCheck() throws Exception {
    try {
      found();
      restartOneByOne();
      killTheLeaderAndRestartIt();
      pauseTheLeader();
      replaceADisk();
      scaleToFiveAndBack();
      deployUnderNewNames();
      checkJobs();
      checkReports();
    } finally {
      killAll();
    }
  }

  /** Starts three instances, waits until a job has started, and ends all processes. */
  void startAndCheck() throws Exception {
    try {
      found();
    } finally {
      killAll();
    }
  }

  private void killAll() throws InterruptedException {
    for (SchedulerInstance each : all) {
      each.kill();
    }
  }

  /** Starts an instance whose join list has the running ones, as a DNS name would. */
  private SchedulerInstance start(int port) throws IOException {
    Stream<Integer> listed =
        all.size() < 3
            ? Stream.of(ports[0], ports[1], ports[2])
            : Stream.concat(running.stream().map(SchedulerInstance::port), Stream.of(port));
    String join = listed.map(each -> "127.0.0.1:" + each).collect(Collectors.joining(","));
    SchedulerInstance started =
        new SchedulerInstance(port, launcher.command(join, port, directory(port)));
    all.add(started);
    running.add(started);
    return started;
  }

  private Path directory(int port) {
    return data.resolve("data-" + port);
  }

  private void stop(SchedulerInstance instance) throws InterruptedException {
    instance.stop();
    running.remove(instance);
  }

  private void kill(SchedulerInstance instance) throws InterruptedException {
    instance.kill();
    running.remove(instance);
  }

  private BalsaClient client() throws InterruptedException {
    return BalsaClient.builder()
        .endpoints(running.get(0).awaitReady())
        .requestTimeout(Duration.ofMinutes(1))
        .build();
  }

  private void found() throws Exception {
    for (int i = 0; i < 3; i++) {
      start(ports[i]);
    }
    try (BalsaClient client = client()) {
      client.kv().put(Put.of("settings/interval-ms", "250").idempotent()).await();
    }
    awaitProgress("founded");
  }

  private void restartOneByOne() throws Exception {
    for (SchedulerInstance each : List.copyOf(running)) {
      stop(each);
      assertEquals(List.of(), each.queues());
      start(each.port());
      awaitProgress("restarted " + each.port());
    }
  }

  /** The instance that wrote the latest report. */
  private SchedulerInstance leader() {
    return Collections.max(
        running,
        Comparator.comparing(
            each -> each.after("reported ").stream().reduce("", (earlier, later) -> later)));
  }

  private void pauseTheLeader() throws Exception {
    SchedulerInstance leader = leader();
    leader.signal("STOP");
    running.remove(leader);
    awaitProgress("paused the leader");
    leader.signal("CONT");
    running.add(leader);
    awaitProgress("resumed it");
  }

  private void killTheLeaderAndRestartIt() throws Exception {
    SchedulerInstance leader = leader();
    kill(leader);
    awaitProgress("killed the leader");
    start(leader.port());
    awaitProgress("restarted it");
  }

  private void replaceADisk() throws Exception {
    SchedulerInstance victim = running.get(0);
    kill(victim);
    Files.move(directory(victim.port()), data.resolve("lost-disk"));
    start(victim.port());
    awaitProgress("replaced a disk");
  }

  private void scaleToFiveAndBack() throws Exception {
    start(ports[3]);
    start(ports[4]);
    awaitProgress("scaled to five");
    stop(running.get(0)); // the oldest, which vote
    stop(running.get(0));
    awaitProgress("scaled to three");
  }

  private void deployUnderNewNames() throws Exception {
    for (int i = 5; i < 8; i++) {
      start(ports[i]).awaitReady();
      stop(running.get(0));
    }
    awaitProgress("deployed");
  }

  /**
   * Waits until every instance has the setting and its share, and a new job and report have run.
   */
  private void awaitProgress(String step) throws InterruptedException {
    long begin = System.nanoTime();
    for (SchedulerInstance each : running) {
      each.await("interval is 250 ms", 1);
      each.await("submitted ", each.after("submitted ").size() + 1);
    }
    SchedulerInstance first = running.get(0);
    while (!isBalanced()) {
      first.await("submitted ", first.after("submitted ").size() + 1);
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    List<String> jobs = first.after("submitted ");
    awaitKey("started/" + jobs.get(jobs.size() - 1));
    awaitKey("reports/" + REPORTS.next(Instant.now()));
    System.out.printf("=== %s; balanced after %.1f s%n", step, seconds);
  }

  private boolean isBalanced() {
    List<List<String>> queues = running.stream().map(SchedulerInstance::queues).toList();
    var shares = queues.stream().mapToInt(List::size).summaryStatistics();
    return shares.getSum() == QUEUES
        && shares.getMax() - shares.getMin() <= 1
        && queues.stream().flatMap(List::stream).distinct().count() == QUEUES;
  }

  private void awaitKey(String key) throws InterruptedException {
    try (BalsaClient client = client();
        var changes = client.watches().iterate(Watch.key(key).fromRevision(1))) {
      assertFalse(changes.next().events().isEmpty()); // limited by the timeout of the test
    }
  }

  private void checkJobs() throws InterruptedException {
    List<String> acknowledged = printed("submitted ");
    List<String> ran = printed("ran ");
    try (BalsaClient client = client()) {
      GetResult queued = client.kv().get(Get.prefix("queue/")).await();
      List<KeyValue> started =
          client.kv().get(Get.prefix("started/").atRevision(queued.revision())).await().kvs();
      Set<String> stored = new HashSet<>();
      for (KeyValue each : Stream.concat(queued.kvs().stream(), started.stream()).toList()) {
        assertEquals(1, each.version(), each.keyText());
        stored.add(each.keyText().substring(each.keyText().lastIndexOf('/') + 1));
      }
      assertEquals(queued.kvs().size() + started.size(), stored.size(), "queued and started");
      assertEquals(List.of(), acknowledged.stream().filter(job -> !stored.contains(job)).toList());
    }
    assertFalse(ran.isEmpty());
    assertEquals(ran.size(), new HashSet<>(ran).size(), "a job ran twice");
    System.out.printf("=== %d jobs acknowledged, %d ran%n", acknowledged.size(), ran.size());
  }

  private void checkReports() throws InterruptedException {
    try (BalsaClient client = client()) {
      List<Instant> times =
          client
              .kv()
              .get(Get.prefix("reports/").ascending(Get.SortBy.CREATE_REVISION))
              .await()
              .kvs()
              .stream()
              .map(each -> Instant.parse(each.keyText().substring("reports/".length())))
              .toList();
      assertEquals(Stream.iterate(times.get(0), REPORTS::next).limit(times.size()).toList(), times);
      System.out.printf("=== %d reports without a gap%n", times.size());
    }
  }

  private List<String> printed(String prefix) {
    return all.stream().flatMap(each -> each.after(prefix).stream()).toList();
  }
}
