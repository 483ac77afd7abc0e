package dev.balsa.jepsen.sim;

import java.util.List;

/**
 * The end of a self-managing cluster's run: all machines but one lose their disks while that one is
 * down. The empty ones must wait and say for what, and the survivor must not lead by itself. Once
 * an operator forces it, the others must follow.
 */
record LostMajority(SeedRun run, SimWorld world) {

  /** Longer than a survey that times out, and than the delay before a wait is logged. */
  private static final long WAIT_NANOS = 5_000_000_000L;

  /** A member may apply an entry before its own log has it; after this time all logs do. */
  private static final long SYNC_NANOS = 200_000_000L;

  void play(long timeoutNanos) {
    ManagedCluster cluster = world.managed;
    long revision = cluster.machines().get(0).store().view().revision();
    run.pass(SYNC_NANOS);
    run.await(cluster::hasConverged, timeoutNanos, "the configured number of members vote");
    List<Long> voters = MembershipChecks.voters(cluster.checks.newest());
    if (voters.size() == 1) {
      return;
    }
    world.count("majorities lost");
    List<ManagedMachine> all = List.copyOf(cluster.machines());
    ManagedMachine survivor =
        all.stream().filter(machine -> machine.id() == voters.get(0)).findFirst().orElseThrow();
    List<ManagedMachine> wiped = all.stream().filter(each -> !each.equals(survivor)).toList();
    all.forEach(Machine::kill);
    survivor.keepDown(true);
    wiped.forEach(cluster::wipe);
    wiped.forEach(Machine::boot);
    run.pass(WAIT_NANOS);
    wiped.forEach(machine -> requireExplanation(machine, survivor.url()));

    survivor.keepDown(false);
    survivor.boot();
    run.pass(world.settings.managed.voterTimeoutNanos() + world.settings.electionNanos());
    if (survivor.leads() || wiped.stream().anyMatch(Machine::hasMember)) {
      throw BrokenPromiseException.safety(
          "quorum", "the cluster goes on without a majority: " + world.statuses());
    }

    survivor.kill();
    world.splitHistory();
    cluster.checks.override();
    survivor.forceNewCluster(true);
    survivor.boot();
    run.await(cluster::hasConverged, timeoutNanos, "the others follow the forced survivor");
    for (Machine machine : all) {
      if (machine.store().view().revision() < revision) {
        throw BrokenPromiseException.safety(
            "survivor", machine.name() + " serves without revision " + revision);
      }
    }
  }

  private void requireExplanation(ManagedMachine machine, String missing) {
    String logged = world.managed.checks.loggedWait(machine);
    if (!machine.joiner().waitingFor().contains(missing) || !logged.contains(missing)) {
      throw BrokenPromiseException.safety(
          "explanation",
          "%s does not say that it waits for %s: %s"
              .formatted(machine.name(), missing, machine.describe()));
    }
  }
}
