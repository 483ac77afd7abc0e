package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.RetriedFunction;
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
 * {@linkplain JobRun#isRepeat repeated}, so the task must be safe to repeat. The jobs of a client
 * share one lease and one thread. Use {@link Jobs} to list and steer them.
 *
 * <p>If you disable a job with {@code cron = "-"} and enable it later, the due times in between
 * never run, provided that you make each change on all instances at once: through the live
 * configuration, or while all instances are stopped. After a rolling deployment, those times count
 * as missed, so the job may run as soon as it is enabled.
 *
 * <p>If only the time zone changes, or instances have different zones, the job goes on with the
 * next local time in its leader's zone. So a job at 3:00 runs once for each date; if that time has
 * already passed in the new zone, it counts as missed. Without Spring, you get this with {@code
 * JobSchedule.inZone}.
 *
 * <p>The leader's wall clock decides when a time is due, but a time that is recorded as done does
 * not run again. So if a leader's clock was a year ahead, the job waits for a year, and logs a
 * warning. Delete the key {@code NAME/#job/record} to reset the job.
 */
public final class ScheduledJob implements AutoCloseable {

  private final JobRunner runner;

  /** The work of a job. */
  @FunctionalInterface
  public interface Task {

    /**
     * Does the work for one due time, on a thread of its own, which is interrupted if the
     * leadership is lost. A pause of the process may delay the interrupt, so use {@link
     * JobRun#held} as a condition of every write.
     *
     * @throws Exception to have the run repeated by the next instance, after a delay that doubles
     *     from 1 s to 5 min. With {@link MissedRuns#ALL}, later times wait until it succeeds;
     *     otherwise it is given up when the next time is due. From its second attempt, the same
     *     applies to a run that is cut short, because it may be what kills its process.
     */
    void run(JobRun run) throws Exception;
  }

  private ScheduledJob(JobRunner runner) {
    this.runner = runner;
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
    private Duration ttl = RecipeRules.DEFAULT_TTL;
    private @Nullable String instance;

    private Builder(BalsaClient client, String name, JobSchedule schedule) {
      this.client = Objects.requireNonNull(client, "client");
      this.name = RecipeRules.checkName(name);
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
      this.ttl = RecipeRules.checkTtl(ttl);
      return this;
    }

    /**
     * Sets the name of this instance in the job's status; by default {@code PID@HOST}.
     *
     * @throws IllegalArgumentException if the name is empty
     */
    public Builder instance(String instance) {
      this.instance = RecipeRules.checkName(instance);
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
      return startWith(Objects.requireNonNull(task, "task"));
    }

    /**
     * Declares the job disabled on this instance, until the result is closed. Its due times count
     * as missed, unless it is evidently disabled everywhere: the instances call this before they
     * close their running job, or no instance with the job is alive at the same time as those
     * without it. Then these times never run.
     */
    public ScheduledJob disable() {
      return startWith(null);
    }

    private ScheduledJob startWith(@Nullable Task task) {
      JobKeys keys = new JobKeys(name);
      RetriedFunction.refuseWrite();
      KeyClaims.of(client).addRecipe("job", name, keys.prefix());
      ClientEnvironment environment = ClientEnvironment.of(client);
      JobSettings settings =
          new JobSettings(
              keys,
              new JobTimes(schedule, JobHost.now(environment)),
              missed,
              instance == null ? environment.processName() : instance,
              task,
              task == null && JobHost.runs(client, name),
              Thread.currentThread().getContextClassLoader());
      return new ScheduledJob(JobHost.of(client, ttl).start(settings));
    }
  }

  /**
   * Returns the status as this instance last saw it, without a request. During an outage, the job
   * keeps getting later.
   */
  public JobStatus status() {
    return runner.status();
  }

  /** Returns whether this instance leads the job, as far as the client knows. */
  public boolean isLeader() {
    return runner.isLeader();
  }

  /**
   * Completes when the store has recorded the job and this instance can campaign for it. Fails with
   * the reason if it cannot, such as an outage or a missing permission. The job then keeps trying
   * until it is closed, and another call of this method waits for the next attempt.
   */
  public CompletionStage<@Nullable Void> ready() {
    return runner.reporter.ready();
  }

  /** Begins to close the job, without waiting. Call it on several jobs before you close each. */
  public void shutdown() {
    RetriedFunction.refuseWrite();
    runner.shutdown();
  }

  /** Like {@link #close(Duration)}, with a timeout of 30 s. */
  @Override
  public void close() {
    if (!close(RecipeRules.CLOSE_TIMEOUT) && !runner.isCalledByTask()) {
      String message = "is still at work, and is handed over when that has ended";
      runner.reporter.log(System.Logger.Level.WARNING, message, null);
    }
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
    RetriedFunction.refuseWrite();
    return runner.close(timeout);
  }
}
