package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.Lease;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.state.apply.ClusterFeature;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that leases do not expire late, however often the leader changes; the history's checker
 * finds those that expire early. Only the time with a working leader counts: one that keeps
 * applying entries of its own term.
 */
final class LeaseDeadlines {

  private static final long SECOND = 1_000_000_000L;

  /** A leader that applies nothing for longer may be cut off, paused, or waiting for its disk. */
  private static final long MAX_PAUSE_NANOS = 3 * SECOND / 2;

  /** How late a lease may expire, apart from clock drift and one election timeout. */
  private static final long MAX_LATE_NANOS = 6 * SECOND;

  /** What a crash of all voters may add: they forget the time since the leader last recorded it. */
  private static final long MAX_LOST_IN_CRASH_NANOS = SECOND;

  private static final double MAX_DRIFT = 1.06;

  /**
   * @param stamp the last one that the store had from a grant, which tells if there was another
   * @param renewedNanos the working time at the last request that may have renewed the lease
   * @param crashes how many crashes of all voters came before that request
   */
  private record Known(long stamp, long renewedNanos, int crashes) {

    Known renewedBy(long nanos) {
      return new Known(stamp, Math.min(renewedNanos, nanos), crashes);
    }
  }

  private final SimWorld world;

  /** Its order has no effect. */
  private Map<Long, Known> leases = new HashMap<>();

  private long workingNanos;
  private long term;
  private long appliedIndex;
  private long appliedNanos;
  private long checkedNanos;
  private int crashes;

  /** Whether a leader has worked since the last crash, so that there is time to lose. */
  private boolean hasWorked;

  LeaseDeadlines(SimWorld world) {
    this.world = world;
  }

  /** Notes that a renewal has reached a member. */
  void mayRenew(long id) {
    long renewedNanos = workingNanos + world.schedule.nowNanos() - appliedNanos;
    leases.computeIfPresent(id, (key, known) -> new Known(known.stamp(), renewedNanos, crashes));
  }

  /** Notes that the processes of all voters have ended. */
  void noVoterRuns() {
    crashes += hasWorked ? 1 : 0;
    hasWorked = false;
  }

  /** Checks a member whose status has changed. */
  void check(Machine machine, ConsensusStatus status) {
    if (!status.leader()
        || status.term() < term
        || machine.store().view().appliedTerm() != status.term()
        || status.appliedIndex() == appliedIndex
        || !machine.api().cluster().has(ClusterFeature.LEASE_CHECKPOINTS)) {
      return;
    }
    long pauseNanos = world.schedule.nowNanos() - appliedNanos;
    if (status.term() == term && pauseNanos <= MAX_PAUSE_NANOS) {
      workingNanos += pauseNanos;
    } else { // the pause does not count, not even its part before a renewal
      leases.replaceAll((id, known) -> known.renewedBy(workingNanos));
    }
    hasWorked = true;
    term = status.term();
    appliedIndex = status.appliedIndex();
    appliedNanos = world.schedule.nowNanos();
    if (workingNanos - checkedNanos >= SECOND / 10) {
      checkedNanos = workingNanos;
      checkLeases(machine);
    }
  }

  private void checkLeases(Machine leader) {
    Map<Long, Known> present = new HashMap<>();
    for (Lease lease : leader.store().leases().all()) {
      long stamp = leader.store().leases().stamp(lease.id());
      Known known = leases.get(lease.id());
      if (known == null || (stamp < 0 && stamp != known.stamp())) {
        known = new Known(stamp, workingNanos, crashes);
      }
      present.put(lease.id(), known);
      long idleNanos = workingNanos - known.renewedNanos();
      long allowedNanos =
          lease.ttlSeconds() * SECOND
              + MAX_LATE_NANOS
              + world.settings.electionNanos() / 2
              + (crashes - known.crashes()) * MAX_LOST_IN_CRASH_NANOS;
      if (idleNanos > allowedNanos * MAX_DRIFT) {
        throw BrokenPromiseException.safety(
            "lease-late",
            "lease %x of %d s still exists after %d ms with a leader and without a renewal"
                .formatted(lease.id(), lease.ttlSeconds(), idleNanos / 1_000_000));
      }
    }
    leases = present;
  }
}
