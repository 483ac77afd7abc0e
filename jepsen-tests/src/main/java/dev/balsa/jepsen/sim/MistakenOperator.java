package dev.balsa.jepsen.sim;

import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberConfig;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.maintenance.MemberTasks;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.disk.SimulatedCrash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Makes the {@link SimMistake}s of a seed while the other faults last. */
final class MistakenOperator {

  private static final long MILLI = 1_000_000L;
  private static final Path OTHER_WAL = Path.of("/data/elsewhere");

  private final SimWorld world;
  private final SimRandom random;
  private boolean over;

  MistakenOperator(SimWorld world) {
    this.world = world;
    this.random = SimRandom.of(world.seed, "mistakes");
  }

  void start() {
    repeat(SimMistake.SECOND_PROCESS, this::secondProcess);
    repeat(SimMistake.CHANGED_FLAGS, this::changeFlags);
  }

  void end() {
    over = true;
  }

  private void repeat(SimMistake mistake, Consumer<Machine> action) {
    if (over || !world.settings.deployment.mistakes().contains(mistake)) {
      return;
    }
    world.schedule.after(
        random.between(0, 8_000) * MILLI,
        () -> {
          Machine machine = random.pick(world.members());
          if (!over && machine.state() == Machine.State.RUNNING && !machine.isDamaged()) {
            world.trace.event(Kind.FAULT, machine.place);
            world.trace.line(Kind.FAULT, machine.place, mistake.toString());
            world.count("mistake " + mistake);
            action.accept(machine);
          }
          repeat(mistake, action);
        });
  }

  /** Starts a process beside the running one; it must refuse without a write. */
  private void secondProcess(Machine machine) {
    long writes = machine.simulatedDisk().writes();
    requireRefusal(
        machine, machine.config(Machine.WAL), new SimStoreLocation(machine), "a second process");
    if (machine.simulatedDisk().writes() != writes) {
      throw BrokenPromiseException.safety(
          "mistake", "a second process has written to the directory of " + machine.name());
    }
  }

  /**
   * Restarts a member with other limits and, if it has data, with other first members, which it
   * must ignore; before that with a wrong directory for the log, which it must refuse.
   */
  private void changeFlags(Machine machine) {
    machine.stop();
    boolean hasData = machine.hasStoredData();
    machine.changeFlags(world.settings.otherLimits(random), hasData);
    if (hasData) {
      requireRefusal(
          machine, machine.config(OTHER_WAL), machine.copyOfStore(), "a process without its log");
    }
    world.schedule.after(random.between(10, 1_000) * MILLI, machine::boot);
  }

  private void requireRefusal(
      Machine machine, MemberConfig config, StoreLocation location, String what) {
    PeerLink.Network network =
        host -> {
          throw BrokenPromiseException.safety("mistake", what + " starts on " + machine.name());
        };
    try {
      var unused =
          Member.start(
              config,
              new SimEnvironment(machine, random.nextLong()),
              location,
              new Metrics(),
              network,
              MemberTasks::of);
    } catch (IOException refusal) {
      world.trace.line(Kind.MEMBER, machine.place, what + " refuses: " + refusal.getMessage());
    } catch (SimulatedCrash crash) {
      machine.losePower(crash.getMessage());
    }
  }
}
