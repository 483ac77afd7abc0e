package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Advancing the clock runs the jobs that become due, and returns when they have run. */
@BalsaTest
@Timeout(120)
class JobClockTest {

  private static final JobSchedule NIGHTLY = JobSchedule.every(Duration.ofDays(1));

  private final List<JobRun> runs = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @CsvSource({"ONCE, 1", "ALL, 7", "SKIP, 1"})
  void aWeekRunsWhatThePolicySays(
      MissedRuns missed, int expected, BalsaClient client, Faults faults) {
    try (var job = ScheduledJob.builder(client, "j", NIGHTLY).missed(missed).start(runs::add)) {
      faults.advanceClock(Duration.ofDays(7));
      assertEquals(expected, runs.size(), job.status()::toString);
    }
  }

  @Test
  @Tag("extended")
  void twoInstancesOnThreeMembersRunEachNightOnce() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).breakable().start();
        BalsaClient other = balsa.clientBuilder().build();
        var first = ScheduledJob.builder(balsa.client(), "j", NIGHTLY).start(runs::add);
        var second = ScheduledJob.builder(other, "j", NIGHTLY).start(runs::add)) {
      for (int day = 1; day <= 20; day++) {
        balsa.faults().advanceClock(Duration.ofDays(1));
        assertEquals(day, runs.size(), runs::toString);
        assertEquals(first.status().due(), second.status().due());
      }
      assertFalse(runs.stream().anyMatch(JobRun::isRepeat), runs::toString);
    }
  }
}
