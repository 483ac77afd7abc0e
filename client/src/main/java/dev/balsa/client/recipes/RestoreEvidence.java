package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Header;
import java.time.Instant;

/**
 * Notices that a job's record may come from a backup, also if all instances were stopped for the
 * restore. A false alarm does no harm: it only marks missed times as repeats.
 */
final class RestoreEvidence {

  /**
   * What a restore, which may keep the cluster's ID, adds to the revision unless the previous one
   * was less than 17 minutes ago.
   */
  private static final long REVISION_BUMP = 100_000_000;

  private final BalsaClient client;
  private long restores;
  private Instant restoredAt = Instant.MIN;

  RestoreEvidence(BalsaClient client) {
    this.client = client;
    restores = client.restoresDetected();
  }

  /** Examines the first read under a lease. */
  void examine(JobSnapshot snapshot, Header header, Instant now) {
    String cluster = Long.toHexString(header.clusterId());
    if (header.revision() - snapshot.modRevision(snapshot.keys.record()) >= REVISION_BUMP
        || !snapshot.state().text(JobState.Field.CLUSTER).orElse(cluster).equals(cluster)) {
      restoredAt = now;
    }
  }

  /** Returns when a restore was last noticed; {@link Instant#MIN} if never. */
  Instant restoredAt(Instant now) {
    if (restores != client.restoresDetected()) {
      restores = client.restoresDetected();
      restoredAt = now;
    }
    return restoredAt;
  }
}
