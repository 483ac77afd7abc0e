package dev.balsa.jepsen.sim;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * New machines each run a cluster of one with the same flags, and so with the same IDs. They share
 * a backup directory, and clients write to some. Then they get {@code --balsa-join}. Two foundings
 * must never serve while they reach each other, none may give up data, and no machine may answer
 * from an empty store while another has data ({@code twins}).
 */
final class Twins {
  private static final long STEP_NANOS = 50_000_000L;

  private final Episode episode;
  private final SimWorld world;
  private final SimRandom random;
  private final List<ManagedMachine> machines = new ArrayList<>();

  /** The number of machines to which clients have written while they ran alone. */
  private long withData;

  Twins(Episode episode) {
    this.episode = episode;
    this.world = episode.world;
    this.random = SimRandom.of(world.seed, "the steps of twins");
  }

  void play() {
    int count = Math.max(3, world.settings.managed.founders());
    if (world.machines.size() + count > ManagedCluster.CAPACITY) {
      return;
    }
    world.count("mistake twins");
    List.copyOf(world.managed.machines()).forEach(world.managed::takeAway);
    episode.expectOtherHistory();
    world.network.heal();
    while (machines.size() < count) {
      machines.add(world.managed.addMachine());
    }
    runAlone();
    join();
    keepOne();
    reinstallOne();
    if (withData <= 1) {
      episode.requireWrites("twins");
    }
  }

  private void runAlone() {
    SharedBackups backups = new SharedBackups();
    boolean shares = random.oneIn(2);
    for (ManagedMachine machine : machines) {
      machine.runAlone(Installation.MEMBER);
      machine.sharedBackups = shares ? backups.mountOn(machine) : null;
      machine.boot();
      episode.await(machine::serves, "a cluster of one serves");
      for (int i = random.oneIn(3) ? (int) random.between(1, 5) : 0; i > 0; i--) {
        episode.write(machine);
        machine.written = true;
      }
      episode.pass(random.logBetween(1, SimBackups.INTERVAL_NANOS / 4));
    }
    withData = machines.stream().filter(machine -> machine.written).count();
    if (shares) {
      world.count("mistake shared-backups");
      for (int round = 0; round < 4; round++) {
        ManagedMachine victim = random.pick(machines);
        if (victim.isUp()) {
          victim.kill();
        } else {
          victim.boot();
        }
        episode.pass(random.between(1, 2 * SimBackups.INTERVAL_NANOS));
        backups.check(Instant.ofEpochMilli(victim.clock.wallMillis()));
      }
    }
  }

  /** The machines restart in any order, some more than once, and one may be cut off meanwhile. */
  private void join() {
    boolean cutOff = random.oneIn(3);
    if (cutOff) {
      episode.isolate(List.of(random.pick(machines)));
    }
    List<ManagedMachine> order = new ArrayList<>(machines);
    Collections.rotate(order, random.nextInt(order.size()));
    order.add(random.pick(machines));
    order.add(random.pick(machines));
    for (ManagedMachine machine : order) {
      if (machine.isUp()) {
        machine.kill();
      }
      machine.runAlone(null);
      machine.sharedBackups = null;
      machine.boot();
      watch(random.oneIn(2) ? 0 : random.logBetween(1, Episode.SURVEY_NANOS / 4), !cutOff);
    }
    world.network.heal();
    watch(Episode.SURVEY_NANOS, !cutOff);
    machines.forEach(Machine::boot); // as a supervisor does
    watch(Episode.SURVEY_NANOS / 4, true);
    requireOne(machines);
  }

  /** A cluster with other members starts without looking, and a stray gives way only then. */
  private void watch(long nanos, boolean reachEachOther) {
    for (long passed = 0; passed < nanos; passed += STEP_NANOS) {
      episode.pass(STEP_NANOS);
      machines.forEach(this::requireData);
      if (reachEachOther) {
        requireOne(machines.stream().filter(Twins::isOnlyVoter).toList());
      }
    }
  }

  private void requireData(ManagedMachine machine) {
    if (withData > 0
        && machine.joiner() != null
        && machine.serves()
        && machine.store().view().revision() == 1) {
      throw BrokenPromiseException.safety(
          "twins", machine.name() + " serves an empty store: " + world.statuses());
    }
  }

  private static boolean isOnlyVoter(ManagedMachine machine) {
    return machine.hasMember()
        && machine.api().cluster().members().stream()
            .allMatch(each -> each.learner() != (each.id() == machine.id()));
  }

  private void requireOne(List<ManagedMachine> some) {
    if (servingFoundings(some).size() > 1) {
      throw BrokenPromiseException.safety("twins", "two foundings serve: " + world.statuses());
    }
  }

  private static Set<Long> servingFoundings(List<ManagedMachine> some) {
    Set<Long> foundings = new TreeSet<>();
    for (ManagedMachine machine : some) {
      if (machine.joiner() != null && machine.serves()) {
        foundings.add(machine.api().cluster().foundingId());
      }
    }
    return foundings;
  }

  /** The operator wipes the machines that have stopped or wait with data, except for one. */
  private void keepOne() {
    List<ManagedMachine> stuck = new ArrayList<>();
    for (ManagedMachine machine : machines) {
      if (machine.id() == Installation.MEMBER.id() && !machine.serves()) {
        if (machine.isUp()) {
          machine.kill();
        }
        stuck.add(machine);
      }
    }
    if (servingFoundings(machines).isEmpty() && !stuck.isEmpty()) {
      stuck.remove(random.pick(stuck));
    }
    for (ManagedMachine machine : stuck) {
      if (!machine.written) {
        throw BrokenPromiseException.safety(
            "twins", machine.name() + " is unused, but has not joined");
      }
      machine.wipe();
    }
    machines.forEach(Machine::boot);
    episode.await(this::areOneCluster, "the twins are one cluster");
    episode.write(random.pick(machines));
  }

  /** Its unused store has the IDs of the founder, if the cluster has grown from one machine. */
  private void reinstallOne() {
    episode.converge("the configured number of members vote");
    if (episode.voters().size() >= 3) {
      ManagedMachine machine = random.pick(machines);
      machine.kill();
      world.managed.wipe(machine);
      machine.install();
      machine.boot();
      episode.write(random.pick(episode.allBut(List.of(machine))));
      episode.await(this::areOneCluster, "the reinstalled machine has joined");
    }
  }

  private boolean areOneCluster() {
    return machines.stream()
            .allMatch(
                each -> each.serves() && each.api().cluster().members().size() == machines.size())
        && servingFoundings(machines).size() == 1;
  }

  /** Checks a machine that has set aside the data with which it began alone. */
  static void givesUpData(ManagedMachine machine) {
    if (machine.written) {
      throw BrokenPromiseException.safety("twins", machine.name() + " has given up written data");
    }
    machine.world.count("twins that joined another");
  }
}
