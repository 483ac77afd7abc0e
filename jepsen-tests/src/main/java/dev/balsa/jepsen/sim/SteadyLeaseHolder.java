package dev.balsa.jepsen.sim;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.List;

/**
 * A client of a {@link SlowRun} that must not lose a lease. Like etcd's Go client, it renews each
 * after a third of its TTL, tries again after an error, and gives it up a TTL after the last
 * answer.
 */
final class SteadyLeaseHolder {

  private static final long SECOND = 1_000_000_000L;
  private static final long RETRY_NANOS = SECOND / 2;

  /** Far from the IDs of the other clients. */
  private static final long FIRST_ID = 1L << 21;

  /** Leases that stay in memory, and leases whose time the log has between two renewals. */
  private static final List<Long> TTL_SECONDS = List.of(5L, 10L, 15L, 15L, 15L, 30L, 60L);

  private final SimWorld world;
  private final SimRandom random;
  private boolean active = true;

  SteadyLeaseHolder(SimWorld world) {
    this.world = world;
    this.random = SimRandom.of(world.seed, "steady lease holder");
  }

  void start() {
    long id = FIRST_ID;
    for (long seconds : TTL_SECONDS) {
      Machine machine = world.machine(random.nextInt(world.machines.size()));
      long ttlSeconds = Math.max(seconds, machine.api().leases().minLeaseTtlSeconds());
      Held lease = new Held(machine, id++, ttlSeconds);
      machine.after(random.between(0, 5 * SECOND), Kind.CLIENT, lease::grant);
    }
  }

  void end() {
    active = false;
  }

  private final class Held implements LeaseReply {
    private final Machine machine;
    private final long id;
    private final long ttlSeconds;
    private long answers;

    Held(Machine machine, long id, long ttlSeconds) {
      this.machine = machine;
      this.id = id;
      this.ttlSeconds = ttlSeconds;
    }

    void grant() {
      byte[] request =
          LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build().toByteArray();
      machine
          .api()
          .writes()
          .propose(CommandKind.LEASE_GRANT, request, Caller.SERVER, this::granted);
    }

    private void granted(CommandOutcome outcome) {
      if (outcome instanceof CommandOutcome.LeaseGranted) {
        answered();
      } else {
        lostAfter(0, "was not granted: " + outcome);
      }
    }

    private void answered() {
      answers++;
      world.invariants.mayRenew(id);
      lostAfter(ttlSeconds * SECOND, "has had no answer to a renewal for that long");
      renewAfter(ttlSeconds * SECOND / 3);
    }

    private void renewAfter(long nanos) {
      machine.after(
          nanos,
          Kind.CLIENT,
          () -> {
            if (active) {
              world.invariants.mayRenew(id);
              machine.api().leases().keepAlive(id, this);
            }
          });
    }

    /** Ends the run unless another answer comes first; never on the member's own thread. */
    private void lostAfter(long nanos, String why) {
      long before = answers;
      world.schedule.forClient(
          nanos,
          () -> {
            if (active && answers == before) {
              throw SlowRun.noProgress(
                  world, "lease", "lease %x of %d s %s".formatted(id, ttlSeconds, why));
            }
          });
    }

    @Override
    public void lease(long revision, long seconds, long grantedSeconds, List<byte[]> keys) {
      if (seconds > 0) {
        world.count("slow renewals");
        answered();
      } else {
        lostAfter(0, "has ended although it was renewed");
      }
    }

    @Override
    public void failed(EtcdError error) {
      renewAfter(RETRY_NANOS);
    }
  }
}
