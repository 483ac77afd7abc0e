package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.history.Refusals;
import dev.balsa.jepsen.history.Request;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Set;

/**
 * The regime in which nothing fails, but links, disks or processors are slow. It checks progress:
 * the cluster forms, every request succeeds, no renewed lease ends, a new member joins a
 * self-managing cluster, and no member loses its role unless its disk alone is slow.
 */
final class SlowRun {

  private static final long SECOND = 1_000_000_000L;

  /** Long enough for several renewals of each lease. */
  private static final long WORK_NANOS = 60 * SECOND;

  /** The errors that the clients provoke with what they ask for. */
  private static final Set<String> PROVOKED =
      Set.of(
          Refusals.COMPACTED,
          Refusals.FUTURE_REVISION,
          Refusals.LEASE_NOT_FOUND,
          Refusals.LEASE_EXISTS);

  private final SeedRun run;
  private final SimWorld world;
  private final Slowness slowness;

  /** The only machine with a slow disk; null if there is none. */
  private Machine slowMachine;

  SlowRun(SeedRun run, SimWorld world) {
    this.run = run;
    this.world = world;
    this.slowness = world.settings.slowness;
  }

  /** Checks the error with which a client's request has ended. */
  static void checkRefusal(SimWorld world, Request request, String error) {
    if (world.settings.slowness != null && !PROVOKED.contains(error)) {
      throw noProgress(world, "request", request + " has failed: " + error);
    }
  }

  static BrokenPromiseException noProgress(SimWorld world, String checker, String what) {
    return new BrokenPromiseException(
        BrokenPromiseException.Promise.LIVENESS,
        "slow-" + checker,
        what + "; with " + world.settings.slowness);
  }

  /** Forms the cluster and lets the clients work; they go on afterwards. */
  void play() {
    for (int from = 0; from < world.capacity(); from++) {
      for (int to = 0; to < world.capacity(); to++) {
        world.network.wire(from, to).extraNanos = slowness.roundTripNanos() / 2;
      }
    }
    world.machines.forEach(this::boot);
    await("the cluster is founded");
    if (world.settings.has(SimFeature.USERS)) {
      SimUsers users = new SimUsers(world);
      users.enable();
      run.await(users::isEnabled, run.timeoutNanos(), "authentication is enabled");
      await("all members know the users");
    }
    Machine leader = world.machines.stream().filter(Machine::leads).findFirst().orElseThrow();
    List<MemberInfo> founded = leader.api().cluster().members();
    world.clients.forEach(Client::start);
    world.subscribers.forEach(Subscriber::start);
    SteadyLeaseHolder holder = new SteadyLeaseHolder(world);
    holder.start();
    run.pass(WORK_NANOS / 4);
    slowDownOneDisk(leader);
    passKeepingRoles(founded);
    if (world.managed != null) {
      boot(world.managed.addMachine());
      run.await(world.managed::hasConverged, run.timeoutNanos(), "a new member has joined");
      world.count("members joined slowly");
      passKeepingRoles(founded);
    }
    holder.end();
  }

  private void boot(Machine machine) {
    if (slowness.disks() == Slowness.Disks.ALL) {
      world.slowDisks.add(machine.place);
    }
    machine.boot();
  }

  private void await(String what) {
    run.await(
        () ->
            run.hasOneLeader()
                && run.isQuiet()
                && world.machines.stream().allMatch(each -> each.member().ready().isDone()),
        run.timeoutNanos(),
        what);
  }

  private void slowDownOneDisk(Machine leader) {
    if (slowness.disks() != Slowness.Disks.ALL && slowness.syncNanos() > 0) {
      boolean leads = slowness.disks() == Slowness.Disks.LEADER;
      slowMachine =
          world.machines.stream().filter(each -> each.leads() == leads).findFirst().orElse(leader);
      world.slowDisks.add(slowMachine.place);
    }
  }

  private void passKeepingRoles(List<MemberInfo> founded) {
    for (long passed = 0; passed < WORK_NANOS; passed += SECOND) {
      run.pass(SECOND);
      for (Machine machine : world.machines) {
        if (machine.leads()) {
          founded.forEach(member -> checkRole(member, machine.api().cluster().members()));
        }
      }
    }
  }

  private void checkRole(MemberInfo founded, List<MemberInfo> members) {
    boolean mayObserve =
        founded.learner() || (slowMachine != null && slowMachine.id() == founded.id());
    if (members.stream()
        .noneMatch(each -> each.id() == founded.id() && (mayObserve || !each.learner()))) {
      throw noProgress(world, "role", "the healthy member " + founded.name() + " was replaced");
    }
  }
}
