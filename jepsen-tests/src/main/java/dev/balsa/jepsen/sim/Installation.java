package dev.balsa.jepsen.sim;

import dev.balsa.server.member.Member;
import dev.balsa.server.member.maintenance.MemberTasks;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.util.List;

/**
 * The first start of a freshly installed package: a cluster of one on the loopback interface, which
 * neither clients nor other machines reach. It ends at any moment, and leaves an unused store for
 * the next start with {@code --balsa-join}.
 */
final class Installation {

  /** All packages have the same settings, and so the same IDs. */
  static final MemberInfo MEMBER =
      new MemberInfo(0x7e1, "default", List.of("http://localhost:2380"), List.of(), false);

  private static final long MAX_NANOS = 5_000_000_000L;

  private final ManagedMachine machine;
  private final SimRandom random;
  private boolean ordered;

  /** Null unless the machine's current process is the package's first one. */
  private Member member;

  Installation(ManagedMachine machine, long seed) {
    this.machine = machine;
    this.random = SimRandom.of(seed, "installation");
  }

  void order() {
    ordered = true;
  }

  /** Takes over a new process, if an installation was ordered. */
  boolean begins(SimEnvironment process) throws IOException {
    member = null;
    if (!ordered) {
      return false;
    }
    ordered = false;
    machine.world.count("fault unused-store");
    machine.note("runs as a freshly installed package");
    member =
        Member.start(
            machine.config(Machine.WAL).founding(MEMBER.id(), List.of(MEMBER), 0, false),
            process,
            machine.location(),
            new Metrics(),
            machine.world.network.port(machine.place),
            MemberTasks::of);
    machine.after(random.logBetween(1_000, MAX_NANOS), Kind.FAULT, this::end);
    return true;
  }

  private void end() {
    switch (random.nextInt(3)) {
      case 0 -> machine.losePower("during the installation");
      case 1 -> machine.kill();
      default -> {
        machine.stopGracefully(machine::bootLater);
        return;
      }
    }
    if (random.oneIn(3)) { // while the store is set aside, or soon after
      machine.simulatedDisk().crashAt(random.between(1, 40));
      machine.world.schedule.after(MAX_NANOS, this::endCrashes);
    }
    machine.bootLater();
  }

  private void endCrashes() {
    machine.simulatedDisk().crashAt(Long.MAX_VALUE / 2);
    machine.boot();
  }

  /** Closes the member of a process that ends in order. */
  void close() {
    if (member != null) {
      member.close();
      machine.location().close();
    }
  }
}
