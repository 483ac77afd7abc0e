package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.testkit.BalsaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands {@code job} and {@code group}. */
@BalsaTest(ports = true)
@Timeout(120)
class JobCommandTest {

  private EmbeddedBalsa balsa;

  @BeforeEach
  void remember(EmbeddedBalsa started) {
    balsa = started;
  }

  private void assertPrints(int exitCode, String expected, String... words) {
    Output output = new Ctl(balsa.endpoints().get(0)).balsactl("", words);
    assertTrue((output.out() + output.err()).matches("(?s).*" + expected + ".*"), output::toString);
    assertEquals(exitCode, output.exit(), output::toString);
  }

  @Test
  void anOperatorFindsTheErrorAndSteersTheJob() throws Exception {
    Semaphore succeeded = new Semaphore(0);
    Semaphore mayWork = new Semaphore(0);
    ScheduledJob.Task task =
        run -> {
          if (!mayWork.tryAcquire()) {
            throw new IOException("no\u001b[2J printer");
          }
          succeeded.release();
        };
    try (var job =
        ScheduledJob.builder(balsa.client(), "größe", JobSchedule.every(Duration.ofDays(1)))
            .missed(MissedRuns.ALL)
            .instance("a")
            .start(task)) {
      job.ready().toCompletableFuture().join();
      assertPrints(0, "größe \\| waiting \\| +a ", "job", "list");
      assertPrints(1, "has no due time to skip", "job", "skip", "größe");
      assertPrints(1, "there is no job grösse; see balsactl job list", "job", "run", "grösse");

      balsa.faults().advanceClock(Duration.ofDays(1));
      assertPrints(0, " on a, in the run .*no\\\\x1b\\[2J printer", "job", "status", "größe");
      assertPrints(0, "Paused größe", "job", "pause", "größe");
      assertPrints(0, "\"paused\":true", "job", "status", "größe", "-w", "json");
      assertPrints(0, "Requested that größe skips 2", "job", "skip", "größe");
      mayWork.release();
      assertPrints(0, "Requested a run of größe", "job", "run", "größe");
      succeeded.acquire();
      assertPrints(0, "Resumed größe", "job", "resume", "größe");
      assertPrints(1, "a live instance has the job größe", "job", "delete", "größe");
    }
    assertPrints(
        0, "Last success: 2.*No live instance runs this job.*job delete", "job", "status", "größe");
    balsa.client().kv().put("größe/2/#job/record", "damaged").await();
    assertPrints(0, "Deleted größe", "job", "delete", "größe");
    assertPrints(1, "there is no job größe", "job", "delete", "größe");
    assertPrints(0, "Deleted größe/2", "job", "delete", "größe/2");
  }

  @Test
  void aGroupShowsItsOwners() throws Exception {
    CountDownLatch started = new CountDownLatch(12);
    try (var group =
        PartitionGroup.builder(balsa.client(), "mail", 12)
            .instance("a")
            .run(
                partition -> {
                  started.countDown();
                  new CountDownLatch(1).await();
                })) {
      started.await();
      assertEquals(12, group.owned().size());
      assertPrints(0, "mail \\| +12 \\| +1 \\| +- ", "group", "list", "ma");
      assertPrints(0, "Running nowhere: -.* a \\| 0-11 \\|", "group", "status", "mail");
    }
    assertPrints(1, "no live instance has a group mail", "group", "status", "mail");
  }
}
