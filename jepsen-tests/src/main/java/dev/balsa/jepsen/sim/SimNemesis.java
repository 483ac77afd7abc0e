package dev.balsa.jepsen.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Starts and ends faults. Each fault has its own end, so faults of several kinds overlap; {@link
 * #end} ends all remaining ones.
 */
final class SimNemesis {

  private static final long MILLI = 1_000_000L;

  final SimWorld world;
  private final SimRandom random;
  private final List<Fault> kinds;
  private boolean started;
  private boolean over;

  SimNemesis(SimWorld world, long seed) {
    this.world = world;
    this.random = SimRandom.of(seed, "nemesis");
    this.kinds = new ArrayList<>(world.settings.faults);
  }

  void start() {
    world.logFiles.start();
    started = true;
    if (!kinds.isEmpty()) {
      next();
    }
  }

  /** Whether faults have started and not ended yet. */
  boolean isActive() {
    return started && !over;
  }

  private void next() {
    long mean = world.settings.faultMillis * MILLI;
    world.schedule.after(random.between(0, 2 * mean), this::inject);
  }

  private void inject() {
    if (over) {
      return;
    }
    Fault fault = random.pick(kinds);
    world.trace.event(Kind.FAULT, -1);
    world.trace.mix(kinds.indexOf(fault));
    world.count("fault " + fault.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    fault.injection.accept(this);
    next();
  }

  private void note(Machine machine, String what) {
    world.trace.line(Kind.FAULT, machine == null ? -1 : machine.place, what);
    world.recorder.note((machine == null ? "" : "m" + (machine.place + 1) + " ") + what);
  }

  Machine victim() {
    return random.pick(world.members());
  }

  private long span() {
    return random.logBetween(50, 10_000) * MILLI;
  }

  /** Schedules the end of a fault, unless all faults have ended by then. */
  private void later(String what, Runnable recovery) {
    world.schedule.after(
        span(),
        () -> {
          if (!over) {
            world.trace.event(Kind.FAULT, -1);
            note(null, "ends: " + what);
            recovery.run();
          }
        });
  }

  // ---- The network.

  void partition() {
    int size = world.machines.size();
    boolean[] here = new boolean[size];
    for (int i = 0; i < size; i++) {
      here[i] = random.nextBoolean();
    }
    note(null, "partition " + Arrays.toString(here));
    for (int i = 0; i < size; i++) {
      for (int j = 0; j < size; j++) {
        if (here[i] != here[j]) {
          cutForAWhile(i, j);
        }
      }
    }
  }

  private void cutForAWhile(int from, int to) {
    SimNetwork.Wire wire = world.network.wire(from, to);
    wire.cut = true;
    later("cut " + (from + 1) + "->" + (to + 1), () -> wire.cut = false);
  }

  /** Changes one direction between two members for a while. */
  void onOneWire(String what, Consumer<SimNetwork.Wire> begin, Consumer<SimNetwork.Wire> end) {
    int from = victim().place;
    int to = victim().place;
    note(null, what + " " + (from + 1) + "->" + (to + 1));
    begin.accept(world.network.wire(from, to));
    later(what, () -> end.accept(world.network.wire(from, to)));
  }

  void loss() {
    long oneIn = random.logBetween(2, 64);
    onOneWire(
        "one in " + oneIn + " is lost", wire -> wire.lossOneIn = oneIn, wire -> wire.lossOneIn = 0);
  }

  void repeat() {
    long oneIn = random.logBetween(1, 64);
    onOneWire(
        "one in " + oneIn + " arrives again",
        wire -> wire.repeatOneIn = oneIn,
        wire -> wire.repeatOneIn = 0);
  }

  void delay() {
    long extra = random.logBetween(1, 2_000) * MILLI;
    onOneWire(
        "delay of " + extra / MILLI + " ms",
        wire -> wire.extraNanos = extra,
        wire -> wire.extraNanos = 0);
  }

  // ---- Processes.

  void power(Machine machine) {
    if (machine.isUp()) {
      machine.losePower("by chance");
    }
    later("power", machine::boot);
  }

  void powerInWrite(Machine machine) {
    if (machine.isUp()) {
      long operations = random.logBetween(1, 64);
      note(machine, "power will be lost in " + operations + " operations of the disk");
      machine.simulatedDisk().crashAt(operations);
    }
    later("power", machine::boot);
  }

  void kill(Machine machine) {
    if (machine.isUp()) {
      machine.kill();
    }
    later("kill", machine::boot);
  }

  void restart(Machine machine) {
    if (machine.state() == Machine.State.RUNNING) {
      machine.stop();
    }
    later("restart", machine::boot);
  }

  void pause(Machine machine) {
    machine.pause();
    later("pause", machine::resume);
  }

  void loseObservers() {
    int how = random.nextInt(3);
    for (Machine machine : world.members().stream().filter(Machine::observes).toList()) {
      if (how == 0) {
        power(machine);
      } else if (how == 1) {
        pause(machine);
      } else {
        isolate(machine);
      }
    }
  }

  private void isolate(Machine machine) {
    note(machine, "is cut off");
    for (Machine other : world.machines) {
      cutForAWhile(machine.place, other.place);
      cutForAWhile(other.place, machine.place);
    }
  }

  // ---- Disks.

  void slowDisk(Machine machine) {
    long factor = random.logBetween(2, 500);
    note(machine, "disk is " + factor + " times slower");
    machine.diskSlowness(factor);
    later("slow disk", () -> machine.diskSlowness(1));
  }

  void diskError(Machine machine) {
    long operations = random.logBetween(1, 64);
    note(machine, "disk will fail in " + operations + " operations");
    machine.simulatedDisk().failAt(operations);
    later("disk error", machine::boot);
  }

  void diskFull(Machine machine) {
    note(machine, "disk is full");
    machine.simulatedDisk().capacityBytes(0);
    later(
        "disk full",
        () -> {
          machine.simulatedDisk().capacityBytes(Long.MAX_VALUE);
          machine.boot();
        });
  }

  // ---- Clocks and leaders.

  void drift(Machine machine) {
    long partsPerMillion = random.between(-50_000, 50_000);
    note(machine, "clock gains " + partsPerMillion + " us a second");
    machine.clock.drift(partsPerMillion);
    later("drift", () -> machine.clock.drift(0));
  }

  void date(Machine machine) {
    long offset = random.between(-3_600_000, 3_600_000);
    note(machine, "date jumps to " + offset + " ms");
    machine.clock.setWall(offset);
  }

  void transfer(Machine machine) {
    if (machine.state() == Machine.State.RUNNING && machine.hasMember()) {
      long target = victim().id();
      note(machine, "is told to let " + target + " lead");
      machine.after(
          0, Kind.FAULT, () -> machine.api().membership().moveLeader(target, outcome -> {}));
    }
  }

  void replace(Machine machine) {
    if (machine instanceof ManagedMachine managed) {
      world.managed.faults.removeByOperator(managed);
      return;
    }
    // A member that may need to be replaced requires a free operator.
    boolean sound = world.members().stream().noneMatch(Machine::isDamaged);
    if (sound && world.operator.replace(machine)) {
      note(machine, "will be replaced");
    }
  }

  /**
   * Only one member at a time, and only if it can be replaced: the others must keep the data that
   * it loses.
   */
  void rotInLog(Machine machine) {
    if (machine instanceof ManagedMachine managed) {
      world.managed.faults.damageLog(managed);
      return;
    }
    boolean sound = world.members().stream().noneMatch(Machine::isDamaged);
    if (sound && world.operator.canSendSnapshots() && world.operator.canReplace(machine)) {
      kill(machine);
      world.logFiles.corruptLog(machine, random);
    }
  }

  void rotInCopy(Machine machine) {
    long oneIn = random.between(1, 4);
    note(machine, "a bit flips in one of " + oneIn + " copies");
    machine.rotOneIn(oneIn);
    later("rot in copies", () -> machine.rotOneIn(0));
  }

  void end() {
    over = true;
    world.trace.event(Kind.FAULT, -1);
    note(null, "all trouble ends");
    world.network.heal();
    world.logFiles.end();
    for (Machine machine : world.machines) {
      machine.simulatedDisk().capacityBytes(Long.MAX_VALUE);
      machine.simulatedDisk().crashAt(Long.MAX_VALUE / 2);
      machine.simulatedDisk().failAt(Long.MAX_VALUE / 2);
      machine.diskSlowness(1);
      machine.rotOneIn(0);
      machine.clock.drift(0);
      machine.resume();
      machine.boot();
    }
  }
}
