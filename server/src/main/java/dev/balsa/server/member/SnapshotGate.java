package dev.balsa.server.member;

import dev.balsa.raft.Message;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.HashTally;
import dev.balsa.server.member.damage.Remedy;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import java.util.Collection;
import java.util.Optional;

/**
 * Holds back the snapshot of a leader whose data are disputed, until {@link DamagePolicy} finds
 * that this member's data live on elsewhere. Thread-safe.
 *
 * <p>A member that needs a snapshot may have missed the alarm, or its end. So the leader marks the
 * SNAPSHOT message; see {@link RaftExtensions}.
 */
public final class SnapshotGate implements PeriodicTask {
  /** The kind of the alarm that shows a refusal. */
  public static final String ALARM = ClusterHealth.REFUSAL;

  private static final Log LOG = Log.of(SnapshotGate.class);

  /** A snapshot from that leader, for this member's data at that index. */
  public record Offer(long leaderId, long term, long appliedIndex) {}

  private final LocalClusterView cluster;

  // Guarded by this; null for none.
  private Offer waiting;
  private Offer allowed;
  private boolean shown;

  SnapshotGate(LocalClusterView cluster) {
    this.cluster = cluster;
  }

  /** Whether this member has to mark its snapshots. */
  boolean isDisputed() {
    return DamagePolicy.isDisputed(cluster.memberId(), cluster.alarms());
  }

  /** Whether the transfer of a snapshot may begin. If not, the leader offers it again. */
  synchronized boolean admits(Message snapshot) {
    Offer offer = new Offer(snapshot.from(), snapshot.term(), cluster.status().appliedIndex());
    boolean hasData = cluster.state().store().view().revision() > 1;
    if (RaftExtensions.isDisputed(snapshot) && hasData && !offer.equals(allowed)) {
      waiting = offer;
      return false;
    }
    endWait();
    return true;
  }

  /** The offer that waits for a comparison of hashes. */
  public synchronized Optional<Offer> waiting() {
    return Optional.ofNullable(waiting);
  }

  /**
   * Takes the comparison for an offer.
   *
   * @param ahead the members with a higher revision than this one
   */
  public synchronized void compared(Offer offer, HashTally tally, Collection<Long> ahead) {
    if (!offer.equals(waiting)) {
      return;
    }
    if (DamagePolicy.takesDisputedSnapshot(tally, cluster.memberId(), offer.leaderId(), ahead)) {
      allowed = offer;
      endWait();
    } else if (!shown) {
      shown = true;
      String name = cluster.config().name();
      cluster
          .health()
          .alarm(
              ALARM,
              "member "
                  + name
                  + " refuses the leader's snapshot, because its own data may be the"
                  + " last right copy: "
                  + Remedy.DECIDE_TIE.words());
      LOG.error("this member refuses the leader's snapshot: " + Remedy.DECIDE_TIE.words());
    }
  }

  /** Another leader may still have the entries that this member lacks. */
  @Override
  public synchronized void run(TaskRun run) {
    if (waiting != null && waiting.appliedIndex() != cluster.status().appliedIndex()) {
      endWait();
    }
  }

  private void endWait() {
    waiting = null;
    shown = false;
    cluster.health().clear(ALARM);
  }
}
