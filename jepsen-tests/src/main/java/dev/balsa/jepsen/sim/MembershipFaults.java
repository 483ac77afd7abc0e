package dev.balsa.jepsen.sim;

import dev.balsa.server.member.MembershipApi;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.state.apply.ClusterSnapshot;
import java.util.List;
import java.util.function.Consumer;

/**
 * What happens to a self-managing cluster besides the faults of {@link SimNemesis}: machines come,
 * go, move, lose their disks and are reinstalled, DNS fails, and an operator interferes.
 */
final class MembershipFaults {

  private static final long MILLI = 1_000_000L;
  private static final int MAX_RUNNING = 7;

  /** Machines that only the end of the run may add, to have enough for the voters. */
  private static final int RESERVE = 5;

  private final SimWorld world;
  private final ManagedCluster cluster;
  private final SimRandom random;
  private final SimRandom installations;
  private boolean over;

  /** Removals that an operator repeats, and damaged disks that have yet to be replaced. */
  private int pending;

  MembershipFaults(SimWorld world, ManagedCluster cluster) {
    this.world = world;
    this.cluster = cluster;
    this.random = SimRandom.of(world.seed, "membership faults");
    this.installations = SimRandom.of(world.seed, "installations");
  }

  void start() {
    if (random.nextBoolean()) {
      failDns();
    }
    if (!world.settings.managed.onlyDnsFaults() && !random.oneIn(3)) {
      List.copyOf(cluster.machines()).forEach(this::disturbFounding);
    }
    next();
    cluster.damage.start();
  }

  private void disturbFounding(ManagedMachine machine) {
    int how = random.nextInt(6);
    if (how == 0) {
      count("crash during founding");
      machine.simulatedDisk().crashAt(random.between(1, 40));
      world.schedule.after(random.between(200, 2_000) * MILLI, machine::boot);
    } else if (how == 1) {
      unlessOver(random.logBetween(10, 1_000), () -> world.nemesis.power(machine));
    } else if (how == 2) {
      unlessOver(random.logBetween(10, 1_000), () -> wipe(machine));
    } else if (how == 3) {
      unlessOver(random.logBetween(10, 1_000), () -> move(machine));
    }
  }

  private void next() {
    unlessOver(
        random.between(0, 2 * world.settings.managed.eventMillis()),
        () -> {
          inject(random.pick(cluster.machines()));
          next();
        });
  }

  private void unlessOver(long millis, Runnable action) {
    world.schedule.after(
        millis * MILLI,
        () -> {
          if (!over) {
            world.trace.event(Kind.FAULT, -1);
            action.run();
          }
        });
  }

  private void inject(ManagedMachine machine) {
    switch (random.nextInt(world.settings.managed.onlyDnsFaults() ? 4 : 20)) {
      case 0, 1 -> failDns();
      case 2, 3 -> scaleUp();
      case 4, 5, 6, 7 -> wipe(machine);
      case 8, 9 -> move(machine);
      case 10 -> moveAll();
      case 11, 12, 13, 14 -> scaleDown(machine);
      case 15 -> lose(machine);
      case 16 -> stopAll();
      case 17 -> setVoters(machine);
      case 18 -> pauseAutomation(machine);
      default -> world.nemesis.kill(machine);
    }
  }

  private void count(String fault) {
    world.count("fault " + fault.replace(' ', '-'));
    world.trace.line(Kind.FAULT, -1, fault);
  }

  private void failDns() {
    SimDns.Failure how = random.pick(List.of(SimDns.Failure.values()));
    count("dns");
    world.trace.line(Kind.FAULT, -1, "DNS: " + how);
    cluster.dns.fail(how);
    unlessOver(random.logBetween(200, 10_000), () -> cluster.dns.fail(SimDns.Failure.NONE));
  }

  /** Only after the founding: {@code --balsa-founders} fits the first number of machines. */
  private void scaleUp() {
    if (cluster.checks.newest() != null
        && cluster.machines().size() < MAX_RUNNING
        && world.machines.size() < ManagedCluster.CAPACITY - RESERVE) {
      count("machine added");
      ManagedMachine added = cluster.addMachine();
      installSometimes(added);
      added.boot();
    }
  }

  private void installSometimes(ManagedMachine empty) {
    if (!world.settings.managed.onlyDnsFaults() && installations.nextBoolean()) {
      empty.install();
    }
  }

  private void wipe(ManagedMachine machine) {
    if (!machine.isRetired() && cluster.mayLose(machine)) {
      count(cluster.checks.newest() == null ? "wipe during founding" : "wipe");
      powerOff(machine);
      cluster.wipe(machine);
      installSometimes(machine);
      if (random.nextBoolean()) {
        cluster.move(machine);
      }
    }
  }

  private void move(ManagedMachine machine) {
    if (!machine.isRetired()) {
      count("new address");
      powerOff(machine);
      cluster.move(machine);
    }
  }

  private void moveAll() {
    count("all at new addresses");
    cluster.machines().forEach(this::powerOff);
    cluster.machines().forEach(cluster::move);
  }

  private void powerOff(ManagedMachine machine) {
    if (machine.isUp()) {
      machine.losePower("by chance");
    }
    world.schedule.after(random.logBetween(20, 3_000) * MILLI, machine::boot);
  }

  /** Stops a machine with SIGTERM; it is gone for good if the cluster can do without its data. */
  private void scaleDown(ManagedMachine machine) {
    if (cluster.machines().size() > 1 && machine.isUp() && cluster.mayStop(machine)) {
      count("graceful stop");
      machine.stopGracefully(
          () -> {
            if (!over && cluster.machines().size() > 1 && cluster.mayLose(machine)) {
              count("machine taken away");
              cluster.takeAway(machine);
              replaceSometimes();
            } else {
              machine.bootLater();
            }
          });
    }
  }

  private void lose(ManagedMachine machine) {
    if (cluster.machines().size() > 1 && cluster.mayLose(machine)) {
      count("machine lost");
      cluster.takeAway(machine);
      replaceSometimes();
    }
  }

  private void replaceSometimes() {
    if (!random.oneIn(3)) {
      unlessOver(random.logBetween(10, 2_000), this::scaleUp);
    }
  }

  private void stopAll() {
    count("all stopped");
    cluster.machines().stream().filter(Machine::isUp).forEach(Machine::stop);
  }

  private void setVoters(ManagedMachine machine) {
    if (cluster.checks.newest() != null && cluster.lost().isEmpty() && machine.serves()) {
      int voters = random.oneIn(8) ? 1 : random.oneIn(3) ? 5 : 3;
      count("number of voters changed");
      cluster.expectNumberOfVoters(voters);
      ask(machine, api -> api.setVoters(voters, outcome -> {}));
    }
  }

  private void pauseAutomation(ManagedMachine machine) {
    count("automation paused");
    ask(machine, api -> api.setPaused(true, outcome -> {}));
    unlessOver(random.logBetween(100, 3_000), this::resumeAutomation);
  }

  private void resumeAutomation() {
    ask(random.pick(cluster.machines()), api -> api.setPaused(false, outcome -> {}));
  }

  /** An operator removes a member, and repeats the command until it is no longer listed. */
  void removeByOperator(ManagedMachine machine) {
    long id = machine.id();
    if (cluster.checks.isListed(id) && cluster.mayLoseLater(machine)) {
      count("member removed by an operator");
      cluster.expectLoss(machine);
      cluster.checks.allowLeaving(id);
      pending++;
      repeatRemoval(id);
    }
  }

  private void repeatRemoval(long id) {
    if (cluster.checks.isListed(id)) {
      ask(
          random.pick(cluster.machines()),
          api -> api.changeMembers(new MemberChange.Remove(id), outcome -> {}));
      world.schedule.after(500 * MILLI, () -> repeatRemoval(id));
    } else {
      pending--;
    }
  }

  /** Flips a bit in a member's log; its disk is replaced soon, whether it starts or not. */
  void damageLog(ManagedMachine machine) {
    if (cluster.checks.isListed(machine.id()) && cluster.mayLoseLater(machine)) {
      cluster.expectLoss(machine);
      powerOff(machine);
      world.logFiles.corruptLog(machine, random);
      pending++;
      long id = machine.id();
      world.schedule.after(random.between(100, 3_000) * MILLI, () -> replaceDisk(machine, id));
    }
  }

  private void replaceDisk(ManagedMachine machine, long memberId) {
    pending--;
    if (!machine.isRetired() && machine.id() == memberId) {
      powerOff(machine);
      cluster.wipe(machine);
      installSometimes(machine);
    }
  }

  private void ask(ManagedMachine machine, Consumer<MembershipApi> command) {
    if (machine.serves()) {
      machine.after(0, Kind.MEMBER, () -> command.accept(machine.api().membership()));
    }
  }

  /** Whether nothing that an operator has begun is unfinished. */
  boolean isIdle() {
    return pending == 0 && cluster.damage.areHealed();
  }

  /** Ends the faults. What is left to an operator: enough machines, and no pause. */
  void end() {
    over = true;
    cluster.damage.end();
    cluster.dns.fail(SimDns.Failure.NONE);
    supervise();
  }

  private void supervise() {
    ClusterSnapshot newest = cluster.checks.newest();
    int needed = newest == null ? world.settings.managed.founders() : newest.autopilot().voters();
    if (cluster.machines().size() < needed) {
      cluster.addMachine().boot();
    }
    if (newest != null && newest.autopilot().paused()) {
      resumeAutomation();
    }
    world.schedule.after(200 * MILLI, this::supervise);
  }
}
