package example.spring;

import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.Partition;
import dev.balsa.spring.scheduling.BalsaPartitioned;
import dev.balsa.spring.scheduling.BalsaScheduled;
import example.scheduler.Scheduler;
import org.springframework.stereotype.Component;

/** What the instances share: the queues, and a report for every five seconds. */
@Component
class SharedWork {

  private final Scheduler scheduler;

  SharedWork(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @BalsaPartitioned(name = "queues", partitions = "" + Scheduler.QUEUES)
  void work(Partition queue) throws InterruptedException {
    scheduler.work(queue);
  }

  @BalsaScheduled(name = "report", cron = "*/5 * * * * *", missed = MissedRuns.ALL)
  void report(JobRun run) {
    scheduler.report(run);
  }
}
