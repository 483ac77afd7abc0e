package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.ScheduledJob;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a singleton bean as a {@link ScheduledJob}: on one instance of the application
 * for each due time, including those that fall into a failover or a deployment.
 *
 * <pre>{@code
 * @BalsaScheduled(name = "jobs/invoices", cron = "0 0 3 * * *", zone = "Europe/Berlin")
 * void nightly(JobRun run) {
 *   client.kv().commit(Txn.when(run.held()).then(Put.of("invoices/" + run.due(), "sent"))).await();
 * }
 * }</pre>
 *
 * <p>The method returns {@code void}, takes a {@link JobRun} or nothing, and has done its work when
 * it returns. If it throws or is cut short, it {@linkplain ScheduledJob.Task#run runs again}. Text
 * attributes may contain {@code ${...}} placeholders, and follow the live configuration.
 * {@code @EnableScheduling} is not needed.
 *
 * <p>Writes to Balsa are not part of the method's Spring transaction. If you pass work to other
 * threads, wait for it.
 *
 * <p>Lazy beans with jobs are created at the start. If the bean's class comes from a library,
 * declare the bean with that class, not an interface.
 *
 * <p>At shutdown, jobs and partitions stop before all other beans. A run that outlasts {@code
 * spring.lifecycle.timeout-per-shutdown-phase} is interrupted, and then has 5 s to clean up.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface BalsaScheduled {

  /** The name of the job in the store. It has no default, so that renaming the method is safe. */
  String name();

  /**
   * The due times, in the syntax of {@code @Scheduled}; {@code "-"} disables the job on this
   * instance; see {@link dev.balsa.client.recipes.ScheduledJob.Builder#disable}. A time of day that
   * daylight saving time skips is due when the clocks change (several: one second apart), and one
   * that it repeats is due only the first time. A job that runs in every hour keeps its intervals.
   */
  String cron();

  /**
   * The time zone of the expression; by default the JVM's. If it changes, or differs between
   * instances, each local time still runs once, in the zone of the instance that leads the job.
   */
  String zone() default "";

  /** What happens to times that passed while no instance could run the job. */
  MissedRuns missed() default MissedRuns.ONCE;

  /**
   * How long the job waits for an instance that died or lost contact; seconds if it has no unit.
   */
  String ttl() default "10s";
}
