package dev.balsa.jepsen.apps;

import dev.balsa.jepsen.sim.SimRandom;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The workloads and faults of a run. Everything else comes from the seed.
 *
 * @param workloads in the order of their declaration, like the faults; none for a failover run
 */
record AppSettings(long seed, Set<WorkloadKind> workloads, Set<AppFault> faults) {

  /**
   * Selects one to three recipes, and often plain writes; some seeds get few kinds of faults, some
   * nearly all.
   */
  static AppSettings draw(long seed) {
    SimRandom random = SimRandom.of(seed, "workloads");
    Set<WorkloadKind> workloads = EnumSet.noneOf(WorkloadKind.class);
    for (long i = random.between(1, 3); i > 0; i--) {
      workloads.add(
          random.pick(List.copyOf(EnumSet.complementOf(EnumSet.of(WorkloadKind.WRITES)))));
    }
    long share = random.between(1, 8);
    if (random.oneIn(3)) {
      workloads.add(WorkloadKind.WRITES);
    }
    return new AppSettings(seed, workloads, drawFaults(seed, false, share));
  }

  /** Selects the faults of a run with {@link FailoverWorkload}. */
  static AppSettings drawFailover(long seed) {
    return new AppSettings(seed, Set.of(), drawFaults(seed, true, 4));
  }

  private static Set<AppFault> drawFaults(long seed, boolean failover, long share) {
    Set<AppFault> faults = EnumSet.noneOf(AppFault.class);
    for (AppFault fault : AppFault.possible(failover)) {
      if (SimRandom.of(seed, "has " + fault).nextInt(10) < share) {
        faults.add(fault);
      }
    }
    return faults;
  }

  boolean isFailover() {
    return workloads.isEmpty();
  }

  boolean has(AppFault fault) {
    return faults.contains(fault);
  }

  /** In the form of the options of {@code sim --applications}. */
  @Override
  public String toString() {
    String work = isFailover() ? " --failover" : " --workloads " + names(workloads);
    return "--seed " + seed + work + " --faults " + names(faults);
  }

  private static String names(Set<?> some) {
    return some.isEmpty()
        ? "none"
        : some.stream().map(Object::toString).collect(Collectors.joining(","));
  }
}
