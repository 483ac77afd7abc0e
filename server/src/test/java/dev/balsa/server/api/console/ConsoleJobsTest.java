package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.Jobs;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page of jobs and partitions, in a real browser. */
@Tag("extended")
class ConsoleJobsTest extends ConsoleFixture {

  private static final JobSchedule DAILY = JobSchedule.every(Duration.ofDays(1));

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private void start(String name, ScheduledJob.Task task) {
    ScheduledJob job =
        ScheduledJob.builder(balsa.client(), name, DAILY)
            .missed(MissedRuns.ALL)
            .instance("4711@app-1")
            .start(task);
    opened.push(job);
    job.ready().toCompletableFuture().join();
  }

  private void dueToday(String name) {
    Instant due = Instant.now().truncatedTo(ChronoUnit.DAYS);
    String record = "after=%s due=%s attempts=0".formatted(due.minusSeconds(1), due);
    balsa.client().kv().put(name + "/#job/record", record).await();
  }

  @Test
  void anOperatorFindsAnErrorSkipsItsTimeAndPausesAndRunsTheJob() throws Exception {
    open("jobs");
    browser.see("No jobs, partition groups or work queues");
    String name = "jobs/<i>größe";
    dueToday(name);
    Instant start = Instant.now();
    start(
        name,
        run -> {
          if (run.due().isBefore(start)) {
            throw new IOException("no <b>mail</b> server");
          }
        });
    open("keys");
    open("jobs");
    browser.see("td", name);
    browser.see(".error code", "java.io.IOException: no <b>mail</b> server");
    browser.see(".role", "failing");
    browser.click("button", "Skip…");
    browser.answer("Skip");
    browser.see(".role", "waiting");

    browser.click("button", "Pause");
    browser.see(".role", "paused");
    browser.click("button", "Run now…");
    browser.answer("Run");
    browser.see(".faint code", "no <b>mail</b> server");
    assertTrue(Jobs.of(balsa.client()).status(name).orElseThrow().lastSuccess().isPresent());
    browser.click("button", "Resume…");
    browser.answer("Resume");
    browser.see(".role", "waiting");
    assertEquals(List.of(), browser.complaints());
  }

  @Test
  void aDoubleClickOnPauseLeavesTheJobPausedHoweverSlowItIs() throws Exception {
    dueToday("jobs/a");
    open("jobs");
    browser.click("button", "Pause");
    browser.clickInSeries("button", "Resume", 2);
    assertEquals(0, browser.count("dialog", ""));
    browser.clickInSeries("button", "Resume", 1);
    browser.see("dialog h2", "Resume this job?");
    assertTrue(balsa.client().kv().get("jobs/a/#job/paused").await().isPresent());
  }

  @Test
  void rowsKeepTheirPlacesAfterAPauseAndARetiredJobCanBeDeleted() throws Exception {
    start("jobs/a", run -> {});
    dueToday("jobs/b");
    dueToday("jobs/c");
    open("jobs");
    String places =
        "return [...document.querySelectorAll('.jobs tbody')].map(row => row.querySelector('.key').textContent + row.offsetTop).join()";
    browser.see("td", "jobs/b");
    String before = browser.run(places).getAsString();
    browser.click("button", "Pause");
    browser.see(".role", "paused");
    assertEquals(before, browser.run(places).getAsString());
    assertEquals(2, browser.count("button", "Delete…"));
    browser.click("button", "Delete…");
    browser.answer("Delete");
    browser.see("2 jobs,");
    assertTrue(Jobs.of(balsa.client()).status("jobs/b").isEmpty());
  }

  @Test
  void aJobThatAnInstanceWithoutANameHoldsUpShowsTheRemedy() throws Exception {
    dueToday("jobs/a");
    Lease old = balsa.client().leases().grant(Duration.ofMinutes(1)).await();
    opened.push(old);
    String key = "jobs/a/#job/leader/" + Long.toHexString(old.id());
    balsa.client().kv().put(Put.of(key, "").withLease(old)).await();
    open("jobs");
    browser.see("Stop all instances and upgrade them together.");
  }

  @Test
  void thePageOfLocksOmitsJobsAndPartitions() throws Exception {
    start("jobs/a", run -> {});
    PartitionGroup group =
        PartitionGroup.builder(balsa.client(), "mail", 2)
            .run(partition -> new CountDownLatch(1).await());
    opened.push(group);
    group.ready().toCompletableFuture().join();
    open("locks");
    browser.see("No locks or elections");
  }

  /** Leaves a screenshot in the build directory. */
  @Test
  void theOwnersOfAGroupAndItsFailingPartitionAreShownBesideTheJobs() throws Exception {
    BalsaClient client = balsa.client();
    for (String name : List.of("jobs/cleanup", "jobs/invoices", "jobs/retired")) {
      dueToday(name);
    }
    start("jobs/cleanup", run -> {});
    start("jobs/reminders", run -> {});
    Jobs.of(client).pause("jobs/reminders");
    start(
        "jobs/invoices",
        run -> {
          throw new IOException("mail.example.com: connection refused");
        });
    for (String instance : List.of("4711@app-1", "815@app-2")) {
      opened.push(
          PartitionGroup.builder(client, "groups/mailboxes", 12)
              .instance(instance)
              .run(partition -> new CountDownLatch(partition.number() == 4 ? 0 : 1).await()));
      ((PartitionGroup) opened.peek()).ready().toCompletableFuture().join();
    }
    open("jobs");
    browser.see(".role", "no instance");
    browser.see(".owners dt", "815@app-2");
    browser.see(".owners .note", "Running nowhere: 4");
    browser.see("Late or failing: 2.");
    String image =
        browser
            .devTools("Page.captureScreenshot", Map.of())
            .getAsJsonObject()
            .get("data")
            .getAsString();
    Files.write(Path.of("target/console-jobs.png"), Base64.getDecoder().decode(image));

    browser.type("input[type=search]", "groups/\n");
    browser.see("0 jobs, 1 partition group and 0 work queues.");
  }
}
