package dev.balsa.jepsen.sim;

import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The machines and addresses of a cluster that manages its own membership. It also decides which
 * data a fault may destroy: the guarantees hold while a majority of the voters keeps its data.
 */
final class ManagedCluster {

  /** The maximum number of machines in a run. */
  static final int CAPACITY = 20;

  final MembershipChecks checks;
  final MemberLog log;
  final SimDns dns;
  final MembershipFaults faults;
  final DamageFaults damage;

  /** Gets each machine whose running member stops because of damage. */
  Consumer<ManagedMachine> onDamage = machine -> {};

  private final SimWorld world;
  private final SimRandom seeds;
  private final List<ManagedMachine> machines = new ArrayList<>();

  /** Addresses that machines had before; some are given out again. */
  private final List<String> freed = new ArrayList<>();

  private int lastAddress;

  /** Members that exist, but are about to leave or to lose their data. */
  private final Set<Long> doomed = new TreeSet<>();

  /** The names of machines that lost a disk or were taken away. */
  private final Set<String> lostDisks = new TreeSet<>();

  /** A request for this number of voters may still take effect. */
  private int lowestNumber;

  ManagedCluster(SimWorld world, SimRandom seeds) {
    this.world = world;
    this.seeds = seeds;
    checks = new MembershipChecks(world);
    log = new MemberLog(world.trace, checks);
    dns = new SimDns(this, world.seed, world.settings.managed.founders());
    faults = new MembershipFaults(world, this);
    damage = new DamageFaults(world, this);
    lowestNumber = world.settings.managed.voters();
  }

  /** The machines that were not taken away. */
  List<ManagedMachine> machines() {
    return machines;
  }

  ManagedMachine addMachine() {
    ManagedMachine machine =
        new ManagedMachine(world, world.machines.size(), nextUrl(), seeds.nextLong());
    world.machines.add(machine);
    machines.add(machine);
    return machine;
  }

  void takeAway(ManagedMachine machine) {
    if (machines.remove(machine)) {
      machine.retire();
      lostDisks.add(machine.name());
      freed.add(machine.url());
    }
  }

  /** Gives a machine that is down an empty disk. */
  void wipe(ManagedMachine machine) {
    lostDisks.add(machine.name());
    machine.wipe();
  }

  /** Gives a machine that is down another address. */
  void move(ManagedMachine machine) {
    String former = machine.url();
    machine.moveTo(nextUrl());
    freed.add(former);
  }

  private String nextUrl() {
    return !freed.isEmpty() && seeds.oneIn(3)
        ? freed.remove(seeds.nextInt(freed.size()))
        : "http://10.0.0." + ++lastAddress + ":2380";
  }

  /** The machine at an address; null if there is none. */
  ManagedMachine at(String url) {
    for (ManagedMachine machine : machines) {
      if (machine.url().equals(url)) {
        return machine;
      }
    }
    return null;
  }

  /** The machine with the data of a member; null if there is none. */
  private ManagedMachine holder(long memberId) {
    for (ManagedMachine machine : machines) {
      if (machine.id() == memberId) {
        return machine;
      }
    }
    return null;
  }

  /** See {@link SimWorld#route}. A member that is dialled learns the caller's address. */
  int route(ManagedMachine from, long memberId) {
    for (ManagedMachine to : machines) { // twins have the same ID
      if (to.id() == memberId && from.routes.dials(memberId, to.url())) {
        return to.place;
      } else if (to.id() == memberId
          && to.hasMember()
          && to.routes.dials(from.id(), from.url())
          && !world.network.isCut(to.place, from.place)) {
        from.routes.learn(memberId, List.of(to.url()));
        return to.place;
      }
    }
    return -1;
  }

  // ---- What may be destroyed.

  /** Notes that a member will leave the cluster or lose its data. */
  void expectLoss(ManagedMachine machine) {
    doomed.add(machine.id());
    if (machine.ephemeral) {
      checks.allowLeaving(machine.id());
    }
  }

  void expectNumberOfVoters(int voters) {
    lowestNumber = Math.min(lowestNumber, voters);
  }

  /** Whether a machine may lose its data now. */
  boolean mayLose(ManagedMachine machine) {
    ClusterSnapshot cluster = checks.newest();
    MemberInfo entry = cluster == null ? null : MembershipChecks.find(cluster, machine.id());
    return (entry != null && !mayVote(entry, cluster.autopilot())) || mayLoseLater(machine);
  }

  /** Whether a majority of the voters keeps its data, even if that machine gets a vote first. */
  boolean mayLoseLater(ManagedMachine machine) {
    ClusterSnapshot cluster = checks.newest();
    if (cluster == null) {
      Set<String> lost = new TreeSet<>(lostDisks);
      lost.add(machine.name());
      return lost.size() <= (lowestNumber - 1) / 2;
    }
    int voters = Math.min(lowestNumber, MembershipChecks.voters(cluster).size());
    return lost().size() < (voters - 1) / 2;
  }

  /** Whether a graceful stop is harmless, even if the member leaves the cluster with it. */
  boolean mayStop(ManagedMachine machine) {
    return !machine.ephemeral
        || (checks.newest() != null && lost().isEmpty())
        || mayLoseLater(machine);
  }

  /** The listed members that vote or could be promoted, and whose data are gone or will be. */
  List<MemberInfo> lost() {
    ClusterSnapshot cluster = checks.newest();
    return cluster.members().stream()
        .filter(member -> mayVote(member, cluster.autopilot()) || isDoomed(member.id()))
        .filter(
            member ->
                checks.hasRun(member.id())
                    ? holder(member.id()) == null || isDoomed(member.id())
                    : checks.hasVoted(member.id()) && lostDisks.contains(member.name()))
        .toList();
  }

  private boolean isDoomed(long memberId) {
    return doomed.contains(memberId) && holder(memberId) != null;
  }

  private static boolean mayVote(MemberInfo member, AutopilotState state) {
    return !member.learner()
        || state.isSwapping()
        || state.profile(member.id()).stage() != MemberProfile.Stage.RELEASED;
  }

  // ---- The goal.

  /**
   * Whether every machine serves, the member list has exactly these machines at their addresses,
   * and the configured number of them vote.
   */
  boolean hasConverged() {
    ClusterSnapshot cluster = checks.newest();
    if (cluster == null || cluster.members().size() != machines.size() || !faults.isIdle()) {
      return false;
    }
    for (ManagedMachine machine : machines) {
      MemberInfo entry = MembershipChecks.find(cluster, machine.id());
      if (!machine.serves()
          || entry == null
          || !entry.peerUrls().equals(List.of(machine.url()))
          || !cluster.autopilot().profile(entry.id()).isEligible()) {
        return false;
      }
    }
    AutopilotState state = cluster.autopilot();
    return !state.paused()
        && !state.isSwapping()
        && MembershipChecks.voters(cluster).size() == state.voters();
  }
}
