package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.server.SkewedClock;
import dev.balsa.server.platform.logging.LogTap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An hourly job whose instances each have a clock of their own. */
@Timeout(120)
class ScheduledJobTest extends OnEachServer {

  private static final JobSchedule HOURLY = JobSchedule.every(Duration.ofHours(1));
  private static final String RECORD = "job/#job/record";

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final BlockingQueue<JobRun> runs = new LinkedBlockingQueue<>();
  private final FaultInterceptor faults = new FaultInterceptor();
  private final BlockingQueue<String> logged = new LinkedBlockingQueue<>();
  private RequestTap tap;

  /** The job was first started at 00:30. */
  @BeforeEach
  void record() {
    runs.clear();
    logged.clear();
    opened.push(new LogTap(ScheduledJob.class.getName(), this::note));
    tap = new RequestTap();
    start(at("00:30"), run -> {}).close();
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private String note(LogRecord entry) {
    logged.add(entry.getMessage());
    return entry.getMessage();
  }

  /**
   * @param times replace the placeholders of the message
   */
  private void assertLogs(String message, String... times) throws InterruptedException {
    String expected = message.formatted(Stream.of(times).map(ScheduledJobTest::time).toArray());
    String line;
    do {
      line = logged.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertNotNull(line, expected);
    } while (!line.contains(expected));
  }

  private static Instant time(String time) {
    return Instant.parse("2030-01-01T" + time + ":00Z");
  }

  private ScheduledJob.Builder at(String time) {
    return at(time, HOURLY);
  }

  private ScheduledJob.Builder at(String time, JobSchedule schedule) {
    return with(new SkewedClock(time(time)), schedule);
  }

  private ScheduledJob.Builder with(SkewedClock clock, JobSchedule schedule) {
    BalsaClient.Builder builder =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(MAX_REQUEST)
            .interceptors(tap, faults);
    clock.applyTo(builder);
    BalsaClient own = builder.build();
    opened.push(own);
    return ScheduledJob.builder(own, "job", schedule).ttl(Duration.ofMinutes(10));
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

  /** Waits until the store says that the job is idle until a time, and returns the runs so far. */
  private List<String> runsUntilDueAt(String time) {
    awaitRecord("due=" + time(time) + " attempts=0");
    return runs.stream()
        .map(run -> run.due().toString().substring(11, 16) + (run.isRepeat() ? " again" : ""))
        .toList();
  }

  private void awaitRecord(String end) {
    KeyValue record = client.kv().get(RECORD).await().orElseThrow();
    try (var changes =
        client.watches().iterate(Watch.key(RECORD).fromRevision(record.modRevision() + 1))) {
      while (!record.valueText().endsWith(end)) {
        List<WatchEvent> events = changes.next().events();
        record = events.get(events.size() - 1).kv();
      }
    }
  }

  private boolean mayWrite(JobRun run) {
    return client.kv().commit(Txn.when(run.held()).then(Put.of("out", ""))).await().succeeded();
  }

  private static void block() throws InterruptedException {
    new CountDownLatch(1).await();
  }

  @Test
  void missedTimesRunOnceByDefault() throws Exception {
    start(at("03:30"), run -> {});
    assertEquals(List.of("03:00"), runsUntilDueAt("04:00"));
    assertLogs("skips the missed times from %s to %s", "01:00", "02:00");
  }

  @Test
  void allMissedTimesRunInOrderOnOneOfTheInstances() {
    start(at("03:30").missed(MissedRuns.ALL), run -> {});
    start(at("03:30").missed(MissedRuns.ALL), run -> {});
    assertEquals(List.of("01:00", "02:00", "03:00"), runsUntilDueAt("04:00"));
  }

  @Test
  void missedTimesCanBeSkipped() throws Exception {
    start(at("03:30").missed(MissedRuns.SKIP), run -> {});
    assertEquals(List.of(), runsUntilDueAt("04:00"));
    assertLogs("skips the missed times from %s to %s", "01:00", "03:00");
  }

  @Test
  void aJobRunsWhenItsTimeComesAndNotBefore() throws Exception {
    CompletableFuture<Duration> delay = new CompletableFuture<>();
    start(
        ScheduledJob.builder(client, "soon", JobSchedule.every(Duration.ofMillis(100)))
            .missed(MissedRuns.SKIP),
        run -> delay.complete(Duration.between(run.due(), Instant.now())));
    assertFalse(delay.get().isNegative());
  }

  @Test
  void aLeaderWhoseClockIsBehindRepeatsNothingAndOneThatIsAheadOmitsNothing() {
    ScheduledJob ahead = start(at("02:10").missed(MissedRuns.ALL), run -> {});
    runsUntilDueAt("03:00");
    ahead.close();
    // Another schedule, so that the record shows when this instance has led.
    ScheduledJob behind = start(at("01:10", JobSchedule.every(Duration.ofMinutes(30))), run -> {});
    runsUntilDueAt("02:30");
    behind.close();
    start(at("03:40", JobSchedule.every(Duration.ofMinutes(30))).missed(MissedRuns.ALL), run -> {});
    assertEquals(List.of("01:00", "02:00", "02:30", "03:00", "03:30"), runsUntilDueAt("04:00"));
  }

  @Test
  void aChangedScheduleHasNoMissedTimes() throws Exception {
    start(at("00:52", JobSchedule.every(Duration.ofMinutes(5))).missed(MissedRuns.ALL), run -> {});
    assertEquals(List.of(), runsUntilDueAt("00:55"));
    assertLogs("is next due at %s instead of %s", "00:55", "01:00");
  }

  @Test
  void aJobThatHasLostItsRecordSaysSo() throws Exception {
    start(at("01:30"), run -> client.kv().delete(RECORD).await());
    assertLogs("has lost its record");
    assertEquals(List.of("01:00"), runsUntilDueAt("02:00"));
  }

  @Test
  void aRunThatHoldsUpTheNextOneIsReported() throws Exception {
    List<Runnable> delayed = new CopyOnWriteArrayList<>();
    SkewedClock clock =
        new SkewedClock(time("02:30")) {
          @Override
          public void runLater(long nanos, Runnable task) {
            delayed.add(task);
            super.runLater(nanos, task);
          }
        };
    ScheduledJob job = start(with(clock, HOURLY).missed(MissedRuns.ALL), run -> block());
    runs.take();
    delayed.forEach(Runnable::run);
    job.close(Duration.ZERO);
    assertLogs("is still running for %s, although %s is due", "01:00", "02:00");
  }

  @Test
  void aLateWriteOfARunFailsOnceTheNextRunHasBegun() throws Exception {
    start(at("02:30").missed(MissedRuns.ALL), run -> assertTrue(mayWrite(run)));
    assertEquals(List.of("01:00", "02:00"), runsUntilDueAt("03:00"));
    assertFalse(mayWrite(runs.take()));
  }

  @Test
  @Tag("extended")
  void aCallbackOfReadyThatBlocksDoesNotHoldUpTheJob() {
    client.kv().put(RECORD, "not readable until the callback is in place").await();
    ScheduledJob job = at("01:30").start(runs::add);
    opened.push(job);
    CompletableFuture<Void> end = new CompletableFuture<>();
    opened.push(() -> end.complete(null));
    var unused = job.ready().handle((ready, failure) -> end.join());
    client
        .kv()
        .put(RECORD, "after=%s due=%s attempts=0".formatted(time("00:30"), time("01:00")))
        .await();
    assertEquals(List.of("01:00"), runsUntilDueAt("02:00"));
  }

  @Test
  void aScheduleMayEnd() {
    start(at("03:30", after -> null), run -> {});
    awaitRecord("due=never attempts=0");
    assertEquals(List.of(time("01:00")), runs.stream().map(JobRun::due).toList());
  }

  @Test
  @Tag("extended")
  void aRunThatLosesItsLeaseIsInterruptedFencedAndRepeated() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);
    start(
        at("01:10"),
        run -> {
          if (!run.isRepeat()) {
            assertThrows(InterruptedException.class, ScheduledJobTest::block);
            interrupted.countDown();
          }
        });
    JobRun first = runs.take();
    assertTrue(mayWrite(first));
    client
        .leases()
        .revoke(client.elections().leader("job/#job/leader").await().orElseThrow().lease())
        .await();
    interrupted.await();
    assertFalse(first.isHeld() || mayWrite(first));
    assertEquals(List.of("01:00 again"), runsUntilDueAt("02:00"));
    assertTrue(runs.take().fence() > first.fence());
  }

  @Test
  void aRunThatOutlastsTheCloseIsRepeatedEvenIfItHidesTheInterruptAndTheNextClockIsBehind()
      throws Exception {
    ScheduledJob job =
        start(
            at("01:10"), run -> assertThrows(InterruptedException.class, ScheduledJobTest::block));
    JobRun first = runs.take();
    start(at("00:50").missed(MissedRuns.SKIP), run -> {});
    assertFalse(job.close(Duration.ZERO));
    assertEquals(List.of("01:00 again"), runsUntilDueAt("02:00"));
    assertFalse(mayWrite(first));
  }

  @Test
  void aTaskThatClosesItsJobFinishesItsRunAndBeginsNoOther() {
    CompletableFuture<ScheduledJob> job = new CompletableFuture<>();
    job.complete(start(at("03:30").missed(MissedRuns.ALL), run -> job.get().close()));
    runsUntilDueAt("02:00");
    assertTrue(job.join().close(TIMEOUT));
    assertEquals(List.of("01:00"), runsUntilDueAt("02:00"));
  }

  @Test
  void aLostResponseRepeatsNoRun() {
    start(at("02:30").missed(MissedRuns.ALL), run -> tap.loseNextTransactionResponse());
    assertEquals(List.of("01:00", "02:00"), runsUntilDueAt("03:00"));
  }

  @Test
  @Tag("extended")
  void aRunWhoseEndCannotBeRecordedAtFirstIsNotRepeated() {
    start(
        at("01:30"),
        run -> {
          var unused = faults.throwOnce("Txn", FaultInterceptor.Step.CREATE);
        });
    assertEquals(List.of("01:00"), runsUntilDueAt("02:00"));
  }

  @Test
  @Tag("extended")
  void aRunThatThrowsMovesToTheNextInstanceAndLaterTimesWait() throws Exception {
    start(
        at("02:30").missed(MissedRuns.ALL),
        run -> {
          throw new NoClassDefFoundError("thrown by the test");
        });
    assertFalse(runs.take().isRepeat());
    start(at("02:30").missed(MissedRuns.ALL), run -> {});
    assertEquals(
        List.of("01:00 again", "02:00"), runsUntilDueAt("03:00").stream().distinct().toList());
  }

  @Test
  void aRunThatThrewIsGivenUpForTheNextTimeAlsoAfterADowntime() throws Exception {
    ScheduledJob.Task task = run -> assertNotEquals(time("01:00"), run.due());
    ScheduledJob first = start(at("01:30"), task);
    runs.take();
    first.close();
    runs.clear();
    start(at("02:30").missed(MissedRuns.SKIP), task);
    assertEquals(List.of(), runsUntilDueAt("03:00"));
    assertLogs("gives up %s", "01:00");
  }

  @Test
  void aRunThatKeepsKillingItsInstanceIsLoggedAndGivenUpForTheNextTime() throws Exception {
    String twoCrashes = "after=%s due=%s attempts=2".formatted(time("00:30"), time("01:00"));
    client.kv().put(RECORD, twoCrashes).await();
    start(at("02:30"), run -> {});
    assertEquals(List.of("02:00"), runsUntilDueAt("03:00"));
    assertLogs("failed in attempt 2 for %s", "01:00");
  }

  @Test
  void aChangedScheduleHasNoTimesBeforeItsDeploymentEvenIfARecordedOneWasMissed() {
    start(at("01:52", JobSchedule.every(Duration.ofMinutes(5))).missed(MissedRuns.ALL), run -> {});
    assertEquals(List.of("01:00"), runsUntilDueAt("01:55"));
  }

  @Test
  void aChangeIsNoticedEvenIfBothSchedulesHaveTheRecordedTime() {
    start(at("02:40", JobSchedule.every(Duration.ofMinutes(30))).missed(MissedRuns.ALL), run -> {});
    assertEquals(List.of("01:00"), runsUntilDueAt("03:00"));
  }

  @Test
  void theLatestOfMillionsOfMissedTimesIsFoundInFewSteps() throws Exception {
    AtomicInteger steps = new AtomicInteger();
    JobSchedule often = JobSchedule.every(Duration.ofMillis(1));
    JobSchedule counted = after -> steps.incrementAndGet() < 5_000 ? often.next(after) : null;
    client.kv().delete(RECORD).await();
    start(at("00:30", often), run -> {}).close();
    runs.clear();
    start(at("23:00", counted), run -> {});
    Instant due = runs.take().due();
    assertFalse(due.isBefore(time("22:59")), due::toString);
  }

  @Test
  void mistakesAreNamed() {
    assertThrows(IllegalArgumentException.class, () -> JobSchedule.every(Duration.ZERO));
    assertThrows(IllegalArgumentException.class, () -> ScheduledJob.builder(client, "", HOURLY));
    assertThrows(IllegalArgumentException.class, () -> at("01:00", same -> same).start(run -> {}));
    client.kv().put(RECORD, "tomorrow").await();
    var failure = assertThrows(CompletionException.class, () -> start(at("01:30"), run -> {}));
    assertTrue(failure.getMessage().contains(RECORD + " is not the record"), failure.getMessage());
  }

  @Test
  void besideAnInstanceThatWouldIgnoreAPauseTheJobNeitherRunsNorTakesRequests() throws Exception {
    String remedy = "too old; stop all instances and upgrade them together";
    try (Lease old = client.leases().grant(Duration.ofMinutes(1)).await()) {
      String key = "job/#job/leader/" + Long.toHexString(old.id());
      client.kv().put(Put.of(key, "").withLease(old)).await();
      var failure = assertThrows(CompletionException.class, () -> start(at("01:30"), run -> {}));
      assertTrue(failure.getMessage().contains(remedy), failure.getMessage());
      assertTrue(failure.getMessage().contains("until its lease expires"), failure.getMessage());
      var refusal = assertThrows(IllegalStateException.class, () -> Jobs.of(client).pause("job"));
      assertTrue(refusal.getMessage().contains(remedy), refusal.getMessage());
      assertEquals(List.of(), List.copyOf(runs));
    }
    assertEquals(time("01:00"), runs.take().due(), "it runs once that instance has stopped");
  }
}
