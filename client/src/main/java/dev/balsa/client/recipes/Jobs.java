package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.env.ClientEnvironment;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;

/**
 * Shows and steers the {@link ScheduledJob scheduled jobs} of all instances, from any client. The
 * methods wait for the store, but not for the job's leader, which acts on a request once no run is
 * under way. Thread-safe.
 *
 * <pre>{@code
 * Jobs jobs = Jobs.of(client);
 * if (jobs.status("jobs/invoices").orElseThrow().state() == JobStatus.State.FAILING) {
 *   jobs.runNow("jobs/invoices");
 * }
 * }</pre>
 *
 * <p>The methods that steer a job throw {@link NoSuchElementException} if the store has none of
 * that name.
 */
public final class Jobs {

  private final BalsaClient client;

  private Jobs(BalsaClient client) {
    this.client = Objects.requireNonNull(client, "client");
  }

  /** Returns the jobs that this client can reach. */
  public static Jobs of(BalsaClient client) {
    return new Jobs(client);
  }

  /**
   * Returns the status of a job; empty if the store has none of that name.
   *
   * @throws IllegalStateException if its record is damaged, or an instance is too old
   */
  public Optional<JobStatus> status(String name) {
    return statusIn(name, read(name));
  }

  /**
   * Returns the jobs whose names begin with a prefix, in the order of their names. It reads all
   * keys with that prefix, without their values.
   *
   * @throws IllegalStateException if a record is damaged, or an instance is too old
   */
  public List<JobStatus> list(String prefix) {
    record Reading(String name, Reply<GetResult> keys) {}
    List<Reading> readings =
        RecipeNames.find(client, prefix, JobKeys.INFIX).stream()
            .map(name -> new Reading(name, read(name)))
            .toList();
    return readings.stream().flatMap(each -> statusIn(each.name(), each.keys()).stream()).toList();
  }

  private Reply<GetResult> read(String name) {
    return client.kv().get(Get.prefix(new JobKeys(name).prefix()));
  }

  private Optional<JobStatus> statusIn(String name, Reply<GetResult> reading) {
    JobSnapshot snapshot = new JobSnapshot(new JobKeys(name), reading.await().kvs());
    snapshot.checkCandidates();
    return snapshot.has(snapshot.keys.record())
        ? Optional.of(new JobStatus(snapshot, JobHost.now(ClientEnvironment.of(client))))
        : Optional.empty();
  }

  private JobStatus existing(String name) {
    return status(name).orElseThrow(() -> new NoSuchElementException("there is no job " + name));
  }

  private JobKeys keysOf(String name) {
    return new JobKeys(existing(name).name());
  }

  /**
   * Runs a job once, even if it is paused. If a time is due or failing, that one runs without
   * further delay. Otherwise there is an extra run, which is due when it begins.
   */
  public void runNow(String name) {
    client.kv().put(keysOf(name).runRequest(), "").await();
  }

  /**
   * Gives up the time that is due, so that later ones can run. An attempt that is under way is not
   * interrupted.
   *
   * @return the time that is given up
   * @throws IllegalStateException if no time is due or has failed
   */
  public Instant skip(String name) {
    JobStatus status = existing(name);
    if (!status.canSkip()) {
      throw new IllegalStateException("the job " + name + " has no due time to skip");
    }
    Instant now = JobHost.now(ClientEnvironment.of(client));
    Instant due =
        status
            .due()
            .filter(time -> status.attempts() > 0 || !time.isAfter(now))
            .or(() -> status.lastError().map(JobStatus.Failure::due))
            .orElse(now);
    client.kv().put(new JobKeys(name).skipRequest(), due.toString()).await();
    return due;
  }

  /** Keeps runs and repeats from beginning until {@link #resume}, also across restarts. */
  public void pause(String name) {
    client.kv().put(Put.of(keysOf(name).paused(), "").idempotent()).await();
  }

  /** Ends a pause. The times that fell into it count as {@linkplain MissedRuns missed}. */
  public void resume(String name) {
    client.kv().delete(Delete.key(keysOf(name).paused()).idempotent()).await();
  }

  /**
   * Deletes all keys of a job that was renamed or removed, even if its record is damaged. If an
   * instance starts it again, it begins as a new job, without missed times.
   *
   * @throws IllegalStateException if a live instance still has the job
   */
  public void delete(String name) {
    if (read(name).await().kvs().isEmpty()) {
      throw new NoSuchElementException("there is no job " + name);
    }
    if (!client.kv().commit(new JobKeys(name).delete().idempotent()).await().succeeded()) {
      throw new IllegalStateException(
          "a live instance has the job "
              + name
              + "; remove it from the application first. To stop its runs, pause it instead");
    }
  }
}
