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

  private static final double MAX_DRIFT = 1.06;

  /**
   * @param stamp the last one that the store had from a grant, which tells if there was another
   * @param renewedNanos the working time at the last request that may have renewed the lease
   */
  private record Known(long stamp, long renewedNanos) {}

  private final SimWorld world;

  /** Only accessed by key. */
  private Map<Long, Known> leases = new HashMap<>();

  private long workingNanos;
  private long term;
  private long appliedIndex;
  private long appliedNanos;
  private long checkedNanos;

  LeaseDeadlines(SimWorld world) {
    this.world = world;
  }

  /** Notes that a renewal has reached a member. */
  void mayRenew(long id) {
    leases.computeIfPresent(id, (key, known) -> new Known(known.stamp(), workingNanos));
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
    workingNanos += status.term() == term && pauseNanos <= MAX_PAUSE_NANOS ? pauseNanos : 0;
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
        known = new Known(stamp, workingNanos);
      }
      present.put(lease.id(), known);
      long idleNanos = workingNanos - known.renewedNanos();
      long allowedNanos =
          lease.ttlSeconds() * SECOND + MAX_LATE_NANOS + world.settings.electionNanos() / 2;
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
