package dev.balsa.tools.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alerts about jobs, partitions and queues fire, but not for one instance that is cut off. */
@Needs(Program.PROMTOOL)
class JobAlertsTest {

  private static final String CASES =
      """
      rule_files: [job-alerts.yml]
      evaluation_interval: 15s
      tests:
        - interval: 1m
          input_series:
            - {series: 'balsa_job_late_seconds{job="shop",instance="a",name="stuck"}', values: 0+60x10}
            - {series: 'balsa_job_late_seconds{job="shop",instance="b",name="stuck"}', values: 0+60x10}
            - {series: 'balsa_job_late_seconds{job="shop",instance="a",name="fine"}', values: 0+60x10}
            - {series: 'balsa_job_late_seconds{job="shop",instance="b",name="fine"}', values: 0+0x10}
            - {series: 'balsa_group_partitions_idle{job="shop",instance="a",name="stuck"}', values: 2+0x10}
            - {series: 'balsa_group_partitions_idle{job="shop",instance="a",name="fine"}', values: 12+0x10}
            - {series: 'balsa_group_partitions_idle{job="shop",instance="b",name="fine"}', values: 0 6 0+0x8}
          alert_rule_test:
            - {eval_time: 1m, alertname: BalsaJobOverdue}
            - eval_time: 5m
              alertname: BalsaJobOverdue
              exp_alerts:
                - exp_labels: {severity: critical, job: shop, name: stuck}
                  exp_annotations:
                    summary: A job is overdue.
                    description: "The job stuck of shop is 5m 0s late: balsactl job status stuck says why."
            - {eval_time: 1m, alertname: BalsaPartitionWithoutOwner}
            - eval_time: 2m
              alertname: BalsaPartitionWithoutOwner
              exp_alerts:
                - exp_labels: {severity: critical, job: shop, name: stuck}
                  exp_annotations:
                    summary: Partitions run nowhere.
                    description: "2 partition(s) of stuck in shop have no owner, or keep failing on it: see balsactl group status stuck."
        - interval: 1m
          input_series:
            - {series: 'balsa_queue_oldest_due_age_seconds{job="shop",instance="a",name="stuck"}', values: 0+60x20}
            - {series: 'balsa_queue_oldest_due_age_seconds{job="shop",instance="b",name="stuck"}', values: NaN+0x20}
            - {series: 'balsa_queue_oldest_due_age_seconds{job="shop",instance="a",name="fine"}', values: NaN+0x20}
            - {series: 'balsa_queue_oldest_due_age_seconds{job="shop",instance="b",name="fine"}', values: 0 400 NaN 9+0x17}
            - {series: 'balsa_queue_oldest_due_age_seconds{job="shop",instance="a",name="cut"}', values: 0+0x5 NaN+0x14}
            - {series: 'balsa_queue_dead_letters{job="shop",instance="a",name="stuck"}', values: 0 3+0x9}
            - {series: 'balsa_queue_dead_letters{job="shop",instance="b",name="stuck"}', values: NaN+0x10}
            - {series: 'balsa_queue_dead_letters{job="shop",instance="a",name="fine"}', values: 0+0x10}
          alert_rule_test:
            - {eval_time: 3m, alertname: BalsaQueueOverdue}
            - {eval_time: 7m, alertname: BalsaQueueOverdue}
            - eval_time: 8m
              alertname: BalsaQueueOverdue
              exp_alerts:
                - exp_labels: {severity: critical, job: shop, name: stuck}
                  exp_annotations:
                    summary: Tasks wait too long for a worker.
                    description: "A task of stuck in shop has been due for over 5 minutes, or no instance can read the queue: see balsactl queue status stuck."
                - exp_labels: {severity: critical, job: shop, name: cut}
                  exp_annotations:
                    summary: Tasks wait too long for a worker.
                    description: "A task of cut in shop has been due for over 5 minutes, or no instance can read the queue: see balsactl queue status cut."
            - {eval_time: 1m, alertname: BalsaQueueHasDeadLetters}
            - eval_time: 2m
              alertname: BalsaQueueHasDeadLetters
              exp_alerts:
                - exp_labels: {severity: warning, job: shop, name: stuck}
                  exp_annotations:
                    summary: Tasks have used up their attempts.
                    description: "stuck in shop has 3 dead letter(s): balsactl queue dead-letters stuck says why."
      """;

  @Test
  void promtoolConfirmsThem(@TempDir Path directory) throws Exception {
    Files.copy(Path.of("monitoring/job-alerts.yml"), directory.resolve("job-alerts.yml"));
    Path cases = Files.writeString(directory.resolve("cases.yml"), CASES);
    Process promtool =
        new ProcessBuilder(Program.PROMTOOL.path().toString(), "test", "rules", cases.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, promtool.waitFor(), output);
  }
}
