package example.spring;

import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.spring.scheduling.BalsaScheduled;
import example.scheduler.Scheduler;
import org.springframework.stereotype.Component;

/** Writes a report for every five seconds, including those of a failover. */
@Component
class Reports {

  private final Scheduler scheduler;

  Reports(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @BalsaScheduled(name = "report", cron = "*/5 * * * * *", missed = MissedRuns.ALL)
  void report(JobRun run) {
    scheduler.report(run);
  }
}
