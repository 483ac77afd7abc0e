package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.JobStatus;
import dev.balsa.client.recipes.JobStatus.State;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.programs.Eventually;
import dev.balsa.server.SkewedClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator sees and steers an hourly job, and jobs spread over the instances. */
@Timeout(120)
class JobOperationsTest extends OnEachServer {

  private static final JobSchedule HOURLY = JobSchedule.every(Duration.ofHours(1));
  private static final String RECORD = "job/#job/record";

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();

  /** The job was first started at 00:30. */
  @BeforeEach
  void record() {
    runs.clear();
    start(at("00:30"), run -> {}).close();
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private static Instant time(String time) {
    return Instant.parse("2030-01-01T" + time + ":00Z");
  }

  private BalsaClient at(String time) {
    var builder = BalsaClient.builder().endpoints(server.endpoints()).requestTimeout(MAX_REQUEST);
    new SkewedClock(time(time)).applyTo(builder);
    BalsaClient own = builder.build();
    opened.push(own);
    return own;
  }

  private static ScheduledJob.Builder job(BalsaClient own, String name) {
    return ScheduledJob.builder(own, name, HOURLY).ttl(Duration.ofMinutes(10)).instance("a");
  }

  private ScheduledJob start(BalsaClient own, ScheduledJob.Task task) {
    return start(job(own, "job").missed(MissedRuns.ALL), task);
  }

  private ScheduledJob start(ScheduledJob.Builder builder, ScheduledJob.Task task) {
    ScheduledJob job =
        builder.start(
            run -> {
              runs.add(run);
              task.run(run);
            });
    opened.push(job);
    job.ready().toCompletableFuture().join();
    return job;
  }

  private static void failAtOne(JobRun run) throws IOException {
    if (run.due().equals(time("01:00"))) {
      throw new IOException("no mail server", new IllegalStateException("größe <b>"));
    }
  }

  private List<JobStatus> awaitAll(
      BalsaClient own, String prefix, Predicate<List<JobStatus>> wanted) {
    return StoreChanges.await(own, prefix, () -> Jobs.of(own).list(prefix), wanted);
  }

  private JobStatus await(BalsaClient own, Predicate<JobStatus> wanted) {
    return awaitAll(own, "job", all -> wanted.test(all.get(0))).get(0);
  }

  private JobStatus awaitDue(BalsaClient own, String time) {
    return await(own, job -> job.due().equals(Optional.of(time(time))) && !job.hasRequest());
  }

  private List<String> ran() {
    return runs.stream().map(run -> run.due().toString().substring(11, 16)).distinct().toList();
  }

  @Test
  void theStatusNamesTheErrorAndASkipLetsLaterTimesRun() {
    BalsaClient own = at("02:30");
    assertEquals(State.NO_INSTANCE, Jobs.of(own).status("job").orElseThrow().state());
    start(own, JobOperationsTest::failAtOne);

    JobStatus failing =
        await(own, job -> job.state() == State.FAILING && job.lastError().isPresent());
    assertEquals(Optional.of("a"), failing.leader());
    assertEquals(
        "java.io.IOException: no mail server; caused by java.lang.IllegalStateException: größe <b>",
        failing.lastError().orElseThrow().message());
    assertEquals(time("01:00"), failing.lastError().orElseThrow().due());
    assertEquals(1, failing.late().toHours());
    assertTrue(failing.attempts() > 0 && failing.next().orElseThrow().isAfter(time("02:30")));
    assertEquals(Optional.empty(), failing.lastSuccess());

    assertEquals(time("01:00"), Jobs.of(own).skip("job"));
    JobStatus healthy = awaitDue(own, "03:00");
    assertEquals(List.of("01:00", "02:00"), ran());
    assertEquals(State.WAITING, healthy.state());
    assertEquals(Duration.ZERO, healthy.late());
    assertTrue(healthy.lastSuccess().isPresent() && healthy.lastError().isPresent());
    assertThrows(IllegalStateException.class, () -> Jobs.of(own).skip("job"));
    assertThrows(NoSuchElementException.class, () -> Jobs.of(own).pause("jbo"));
  }

  @Test
  void aJobWhoseTimesAreGivenUpOneAfterAnotherKeepsGettingLater() {
    ScheduledJob.Task failing =
        run -> {
          throw new IOException("thrown by the test");
        };
    ScheduledJob first = start(job(at("01:30"), "job"), failing);
    await(client, job -> job.lastError().isPresent());
    first.close();
    BalsaClient own = at("05:01");
    start(job(own, "job"), failing);
    assertEquals(4, awaitDue(own, "05:00").late().toHours());
  }

  @Test
  void aPauseOutlastsTheInstancesAndItsTimesCountAsMissed() {
    Jobs.of(client).pause("job");
    BalsaClient own = at("02:30");
    ScheduledJob job = start(own, run -> {});
    assertEquals(State.PAUSED, job.status().state());
    assertEquals(Duration.ZERO, job.status().late());

    Jobs.of(own).runNow("job");
    assertEquals(State.PAUSED, awaitDue(own, "02:00").state());
    job.close();
    assertEquals(List.of("01:00"), ran());

    start(own, run -> {});
    Jobs.of(own).resume("job");
    awaitDue(own, "03:00");
    assertEquals(List.of("01:00", "02:00"), ran());
  }

  @Test
  void aRunOnRequestLeavesTheScheduleAlone() throws Exception {
    BalsaClient own = at("00:40");
    start(own, run -> {});
    Jobs.of(client).runNow("job");
    JobRun run = runs.take();
    assertTrue(run.due().isBefore(time("00:45")) && !run.isRepeat(), run::toString);
    JobStatus done = await(own, job -> job.lastSuccess().isPresent());
    assertEquals(Optional.of(time("01:00")), done.next());
    assertEquals(List.of(), ran());
  }

  @Test
  void aRunThatKilledItsInstanceWaitsLikeOneThatThrewUnlessAnOperatorAsks() {
    String crashes = "after=%s due=%s attempts=9".formatted(time("00:30"), time("01:00"));
    client.kv().put(RECORD, crashes).await();
    BalsaClient own = at("01:30");
    start(own, run -> {});
    JobStatus waiting = await(own, job -> job.lastError().isPresent());
    assertTrue(waiting.next().orElseThrow().isAfter(time("01:34")), waiting::toString);
    assertEquals(List.of(), ran());
    Jobs.of(own).runNow("job");
    awaitDue(own, "02:00");
    assertEquals(List.of("01:00"), ran());
  }

  @Test
  void theTimesInWhichAJobWasDisabledAreNotMissed() {
    BalsaClient own = at("02:30");
    ScheduledJob disabled = job(own, "job").disable();
    opened.push(disabled);
    assertEquals(Duration.ZERO, await(own, job -> job.state() == State.DISABLED).late());
    disabled.close();
    start(at("04:30"), run -> {});
    awaitDue(own, "05:00");
    assertEquals(List.of(), ran());
  }

  private ScheduledJob disable(BalsaClient own) {
    ScheduledJob disabled = job(own, "job").disable();
    opened.push(disabled);
    disabled.ready().toCompletableFuture().join();
    return disabled;
  }

  @Test
  void anInstanceWithoutTheJobThatStartsDuringAnOutageCostsNoTime() {
    BalsaClient web = at("00:40");
    disable(web);
    await(web, job -> job.state() == State.DISABLED);
    BalsaClient worker = at("02:30");
    start(worker, run -> {});
    awaitDue(worker, "03:00");
    assertEquals(List.of("01:00", "02:00"), ran());
  }

  @Test
  void anInstanceWithoutTheJobThatIsTheLastToStopCostsNoTime() {
    ScheduledJob running = start(at("00:40"), run -> {});
    ScheduledJob web = disable(at("00:40"));
    running.close();
    assertTimeoutPreemptively(
        TIMEOUT,
        () -> {
          Eventually.value("no leader", web::status, seen -> seen.leader().isEmpty());
        });
    web.close();
    BalsaClient worker = at("02:30");
    start(worker, run -> {});
    awaitDue(worker, "03:00");
    assertEquals(List.of("01:00", "02:00"), ran());
  }

  @Test
  void aJobThatWasSwitchedOffOmitsItsTimesAlthoughAnInstanceIsLateToEnableIt() {
    BalsaClient own = at("00:40");
    ScheduledJob running = start(own, run -> {});
    disable(own);
    running.close();
    await(own, job -> job.state() == State.DISABLED);
    BalsaClient later = at("02:30");
    start(later, run -> {});
    awaitDue(later, "03:00");
    assertEquals(List.of(), ran());
  }

  @Test
  void timesThatWereMissedSinceTheBackupOfAnotherClusterAreRepeats() {
    String state = client.kv().get("job/#job/state").await().orElseThrow().valueText();
    String record = client.kv().get(RECORD).await().orElseThrow().valueText();
    Put ofBackup = Put.of("job/#job/state", state.replaceAll("(cluster\":\")\\w+", "$1abc"));
    client.kv().commit(Txn.of(ofBackup, Put.of(RECORD, record))).await();
    BalsaClient own = at("02:30");
    start(own, run -> {});
    awaitDue(own, "03:00");
    assertEquals(List.of(true, true), runs.stream().map(JobRun::isRepeat).toList());
  }

  @Test
  @Tag("extended")
  void aLeaderWhoseScheduleThrowsLetsAnotherInstanceRunTheJob() {
    JobSchedule broken =
        after -> {
          if (after.isBefore(time("01:20"))) {
            throw new IllegalStateException("thrown by the test");
          }
          return HOURLY.next(after);
        };
    start(ScheduledJob.builder(at("01:30"), "job", broken), run -> {});
    BalsaClient own = at("01:30");
    start(own, run -> {});
    awaitDue(own, "02:00");
    assertEquals(List.of("01:00"), ran());
  }

  @Test
  void aJobThatIsClosedLeavesTheLeaseToTheOthers() {
    BalsaClient own = at("00:40");
    ScheduledJob other = start(job(own, "other"), run -> {});
    assertTrue(start(own, run -> {}).close(TIMEOUT));
    assertEquals(Optional.empty(), await(own, job -> job.leader().isEmpty()).leader());
    assertTrue(other.isLeader());
    other.close();
    awaitEveryMember();
    assertEquals(List.of(), client.leases().list().await());
  }

  @Test
  void jobsAreSharedAmongTheInstances() {
    assertSpread(60, 3);
  }

  @Test
  @Tag("extended")
  @Timeout(400)
  void aThousandJobsNeedOneLeaseAndOneThreadOnEachInstance() {
    assertSpread(1_000, 250);
  }

  private void assertSpread(int count, int leastShare) {
    List<ScheduledJob> jobs = new ArrayList<>();
    for (String instance : List.of("a", "b", "c")) {
      BalsaClient own = at("00:40");
      for (int i = 0; i < count; i++) {
        jobs.add(job(own, "many/" + i).instance(instance).start(runs::add));
        opened.push(jobs.get(jobs.size() - 1));
      }
      jobs.forEach(job -> job.ready().toCompletableFuture().join());
    }
    opened.push(() -> jobs.forEach(ScheduledJob::shutdown));
    List<JobStatus> all =
        awaitAll(
            client,
            "many/",
            found ->
                found.stream().allMatch(job -> job.instances().size() == 3)
                    && leaders(found).size() == 3
                    && leaders(found).values().stream().allMatch(led -> led >= leastShare));
    List<String> threads =
        Thread.getAllStackTraces().keySet().stream()
            .map(Thread::getName)
            .filter(name -> name.startsWith("balsa-job"))
            .toList();
    System.out.println("=== " + leaders(all) + " with " + Thread.activeCount() + " threads in all");
    awaitEveryMember();
    assertEquals(3, client.leases().list().await().size());
    assertEquals(List.of("balsa-jobs", "balsa-jobs", "balsa-jobs"), threads);
    assertEquals(count, all.size());
  }

  private static Map<String, Long> leaders(List<JobStatus> jobs) {
    return jobs.stream()
        .collect(Collectors.groupingBy(job -> job.leader().orElse(""), Collectors.counting()));
  }
}
