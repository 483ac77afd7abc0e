package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task at the times of a schedule, on one of the instances that have started a job of this
 * name. The store records the due times, so one that falls into a failover or an outage is not
 * lost. Thread-safe.
 *
 * <pre>{@code
 * ScheduledJob invoices =
 *     ScheduledJob.builder(client, "jobs/invoices", JobSchedule.every(Duration.ofHours(1)))
 *         .missed(MissedRuns.ALL)
 *         .start(run -> {
 *           Put sent = Put.of("invoices/" + run.due(), "sent");
 *           client.kv().commit(Txn.when(run.held()).then(sent)).await();
 *         });
 * invoices.close();                                 // and another instance takes over
 * }</pre>
 *
 * <p>Each job elects its own leader, which runs the due times one after another by its own clock. A
 * run counts as done once the task has returned and the leader has recorded that. Otherwise it is
 * {@linkplain JobRun#isRepeat repeated}, so the task must be safe to repeat.
 */
public final class ScheduledJob implements AutoCloseable {

  private final RecipeThread thread;

  /** The work of a job. */
  @FunctionalInterface
  public interface Task {

    /**
     * Does the work for one due time, on the job's own thread, which is interrupted if the
     * leadership is lost. A pause of the process may delay the interrupt, so use {@link
     * JobRun#held} as a condition of every write.
     *
     * @throws Exception to have the run repeated by the next instance, after a delay that doubles
     *     from 1 s to 5 min. With {@link MissedRuns#ALL}, later times wait until it succeeds;
     *     otherwise it is given up when the next time is due.
     */
    void run(JobRun run) throws Exception;
  }

  private ScheduledJob(RecipeThread thread) {
    this.thread = thread;
  }

  /**
   * Returns a builder for a job.
   *
   * @param name the same on all instances; the job's keys begin with it and {@code /#job/}
   * @throws IllegalArgumentException if the name is empty
   */
  public static Builder builder(BalsaClient client, String name, JobSchedule schedule) {
    return new Builder(client, name, schedule);
  }

  /** The settings of a job. Not thread-safe. */
  public static final class Builder {
    private final BalsaClient client;
    private final String name;
    private final JobSchedule schedule;
    private MissedRuns missed = MissedRuns.ONCE;
    private Duration ttl = RecipeThread.DEFAULT_TTL;

    private Builder(BalsaClient client, String name, JobSchedule schedule) {
      this.client = Objects.requireNonNull(client, "client");
      this.name = RecipeThread.checkName(name);
      this.schedule = Objects.requireNonNull(schedule, "schedule");
    }

    /** Sets what happens to missed times; by default {@link MissedRuns#ONCE}. */
    public Builder missed(MissedRuns missed) {
      this.missed = Objects.requireNonNull(missed, "missed");
      return this;
    }

    /**
     * Sets how long the leadership lasts after its owner died or lost contact; by default 10 s. It
     * does not limit the time of a run. Rounded up to whole seconds, and servers have a minimum.
     *
     * @throws IllegalArgumentException if the time is not positive
     */
    public Builder ttl(Duration ttl) {
      this.ttl = RecipeThread.checkTtl(ttl);
      return this;
    }

    /**
     * Starts the job on this instance, without waiting for the cluster. A job that the store does
     * not know yet is first due at the schedule's next time from now.
     *
     * @throws IllegalArgumentException if the schedule returns a time that is not later than its
     *     argument
     */
    public ScheduledJob start(Task task) {
      Objects.requireNonNull(task, "task");
      RecipeThread thread = new RecipeThread(client, ScheduledJob.class, "job " + name);
      ScheduledJob job = new ScheduledJob(thread);
      thread.start(new JobRunner(thread, name, schedule, missed, ttl, task)::session);
      return job;
    }
  }

  /**
   * Completes when the store has recorded the job and this instance can campaign for it. Fails with
   * the reason if it cannot, such as an outage or a missing permission. The job then keeps trying
   * until it is closed, and another call of this method waits for the next attempt.
   */
  public CompletionStage<@Nullable Void> ready() {
    return thread.ready();
  }

  /** Like {@link #close(Duration)}, with a timeout of 30 s. */
  @Override
  public void close() {
    thread.close();
  }

  /**
   * Lets the current run finish, and then hands the job over to another instance. A run that
   * outlasts the timeout is interrupted, and another instance repeats it once it has ended. An
   * interrupt of the caller has the effect of the timeout. Close the job before its client.
   *
   * @return whether the job has ended on this instance; false, without waiting, if its own task
   *     calls this
   */
  public boolean close(Duration timeout) {
    return thread.close(timeout);
  }
}
