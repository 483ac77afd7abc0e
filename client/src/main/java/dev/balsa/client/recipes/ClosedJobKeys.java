package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseInfo;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the keys of closed jobs from a lease that other jobs keep alive. A restore that the
 * client does not notice can bring such a key back, and it would lead its queue for ever. Called
 * only by the thread of the {@link JobHost}, which it never blocks: responses go to callback
 * threads.
 */
final class ClosedJobKeys {

  private final BalsaClient client;
  private final List<JobRunner> jobs;
  private final RecipeReporter reporter;

  /** The last lease that has outlasted a job; null if none has. */
  private Lease suspect;

  private long checkedNanos;

  /**
   * @param jobs the host's own thread-safe list, which has each job before that has a key
   */
  ClosedJobKeys(BalsaClient client, List<JobRunner> jobs, RecipeReporter reporter) {
    this.client = client;
    this.jobs = jobs;
    this.reporter = reporter;
  }

  /** Notes that a job has gone from a lease; null if there is none. */
  void jobLeft(Lease lease) {
    if (lease != null && !lease.equals(suspect)) {
      suspect = lease;
      checkedNanos = ClientEnvironment.of(client).nanoTime();
    }
  }

  /** Looks at the host's lease if that is due; null if there is none. */
  void check(Lease lease) {
    long now = ClientEnvironment.of(client).nanoTime();
    if (lease != null && lease.equals(suspect) && now - checkedNanos >= JobRunner.REREAD_NANOS) {
      checkedNanos = now;
      Recovery.whenDone(
          client.leases().info(lease.id()).thenCompose(this::deleteClosed),
          (done, failure) -> report(failure),
          this::report);
    }
  }

  private CompletableFuture<Void> deleteClosed(LeaseInfo lease) {
    return CompletableFuture.allOf(
        lease.keys().stream()
            .filter(key -> isOfClosedJob(key, lease.id()))
            .map(key -> client.kv().delete(key.utf8()))
            .toArray(CompletableFuture<?>[]::new));
  }

  private boolean isOfClosedJob(Bytes key, long lease) {
    String text = key.utf8();
    return JobKeys.isOfInstance(text, lease)
        && jobs.stream().noneMatch(job -> text.endsWith(JobKeys.suffix(lease, job.number)));
  }

  /** The jobs themselves report an outage, and the next check tries again. */
  private void report(Throwable failure) {
    if (failure != null) {
      reporter.log(Level.DEBUG, "could not look for the keys of closed jobs", failure);
    }
  }
}
