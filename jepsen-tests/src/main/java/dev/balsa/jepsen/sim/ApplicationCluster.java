package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.View;
import dev.balsa.server.state.apply.ClusterFormat;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The simulated cluster as simulated applications see it: virtual time, members that take calls,
 * and the cluster's own faults and invariants.
 */
public final class ApplicationCluster {

  private static final long SECOND = 1_000_000_000L;

  private static final long NOTICEABLE_NANOS = SECOND / 50;

  /** Most events of a run are heartbeats, which applications do not notice. */
  private static final long MIN_HEARTBEAT_MILLIS = 100;

  private final long seed;
  private final SimSettings settings;
  private final TraceFilter filter;

  /** False in a quarter of the runs, so that recipes also meet writes with an unknown outcome. */
  private final boolean finishesUpgrade;

  /** The events of applications, which outlast a restore. */
  private final Schedule outside = new Schedule();

  private final Map<String, Long> earlierCounts = new TreeMap<>();
  private final List<MemberProcess> processes = new ArrayList<>();
  private SimWorld world;
  private List<DirectoryCopy> backup;
  private long earlierEvents;
  private long delayedNanos;

  /**
   * What a run needs of its cluster.
   *
   * @param faults whether the cluster has the faults that the seed selects
   * @param restorable whether it keeps its first members, so that a backup fits
   * @param users whether clients must log in
   * @param standard whether it has three voters with default settings on good hardware
   */
  public record Needs(boolean faults, boolean restorable, boolean users, boolean standard) {}

  /**
   * Creates a cluster that has not started.
   *
   * @param trace receives faults, starts and stops of members; null for none
   */
  public ApplicationCluster(long seed, Needs needs, PrintWriter trace) {
    this.seed = seed;
    settings = settings(seed, needs);
    finishesUpgrade = needs.standard() || !SimRandom.of(seed, "format").oneIn(4);
    filter =
        new TraceFilter(
            trace, EnumSet.of(Kind.FAULT, Kind.MEMBER, Kind.CLIENT), -1, 0, Long.MAX_VALUE);
    world = new SimWorld(seed, settings, new InjectionPoints(), filter);
    world.network.ordersProposals = true;
  }

  private static SimSettings settings(long seed, Needs needs) {
    SimSettings drawn = SimSettings.draw(seed);
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    if (needs.faults()) {
      faults.addAll(drawn.faults);
    }
    SimRandom candidates = SimRandom.of(seed, "cluster of applications");
    int voters = candidates.oneIn(3) ? 1 : 3;
    if (needs.restorable() || voters == 1) {
      faults.removeAll(Set.of(Fault.REPLACE, Fault.ROT_IN_LOG, Fault.LOST_FILE));
    }
    Set<SimFeature> features = needs.users() ? Set.of(SimFeature.USERS) : Set.of();
    if (needs.standard()) {
      return new SimSettings(
          seed, faults, 0, 0, 0, new SimDeployment(features, Set.of(), false, 3), true);
    }
    long faultMillis = candidates.logBetween(1_000, 10_000);
    while (true) {
      SimSettings settings =
          new SimSettings(
              candidates.nextLong(),
              faults,
              faultMillis,
              0,
              0,
              new SimDeployment(features, Set.of(), false, voters));
      if (settings.heartbeatMillis >= MIN_HEARTBEAT_MILLIS) {
        return settings;
      }
    }
  }

  /** Sets what runs between the last writes that a stopping member answers and its store's end. */
  public void beforeStoreCloses(Runnable action) {
    world.beforeStoreCloses = action;
  }

  /** Starts the members, and returns when they serve clients. */
  public void start() {
    world.machines.forEach(Machine::boot);
    SimUsers users = new SimUsers(world);
    boolean open = !settings.has(SimFeature.USERS);
    if (!open) {
      users.enable();
    }
    if (finishesUpgrade) {
      new UpgradeFinisher(world).attempt();
    }
    while (!isHealthy()
        || !(open || users.isEnabled())
        || (finishesUpgrade && !hasLatestFormat())) {
      if (!step(60 * SECOND)) {
        throw new BrokenPromiseException(
            BrokenPromiseException.Promise.LIVENESS, "convergence", world.statuses());
      }
    }
    world.operator.start();
  }

  private boolean hasLatestFormat() {
    return world.members().stream()
        .allMatch(each -> each.api().cluster().format() == ClusterFormat.LATEST);
  }

  /** Starts the faults of the members, their disks and their network. */
  public void startFaults() {
    world.nemesis.start();
  }

  /** Ends those faults for good. */
  public void endFaults() {
    world.nemesis.end();
  }

  /** Whether those faults have started and not ended. */
  public boolean hasFaults() {
    return world.nemesis.isActive();
  }

  /** Whether a running member has received a snapshot that has not replaced its store yet. */
  public boolean isInstallingSnapshot() {
    return world.machines.stream().anyMatch(each -> each.isUp() && each.location().isReplaced());
  }

  /** Whether all members run and follow one leader, and no replacement is under way. */
  public boolean isHealthy() {
    return world.operator.isSettled() && followOneLeader(world.members());
  }

  /** Whether all members but the one with this client URL follow a leader among themselves. */
  public boolean hasLeaderWithout(String url) {
    List<Machine> others =
        world.members().stream().filter(each -> !MemberProcess.urlOf(each).equals(url)).toList();
    return followOneLeader(others);
  }

  private static boolean followOneLeader(List<Machine> members) {
    return members.stream().allMatch(Machine::serves)
        && members.stream().anyMatch(Machine::leads)
        && members.stream().map(each -> each.api().cluster().status().leaderId()).distinct().count()
            == 1;
  }

  /** The most by which a member's clock may be fast, as a fraction. */
  public double maxDrift() {
    return settings.faults.contains(Fault.DRIFT) ? 0.05 : 0;
  }

  /** Whether the faults may set a member's wall clock. */
  public boolean mayHaveWrongDates() {
    return settings.faults.contains(Fault.DATE);
  }

  /** The user and password of clients; empty if they need none. */
  public List<String> login() {
    return settings.has(SimFeature.USERS) ? List.of(SimUsers.NAME, SimUsers.PASSWORD) : List.of();
  }

  /** Kills all members at once, copies their data, and starts them again. */
  public void backUp() {
    backup = new ArrayList<>();
    for (Machine machine : world.machines) {
      if (machine.isUp()) {
        machine.kill();
      }
      machine.simulatedDisk().crashAt(Long.MAX_VALUE / 2);
      machine.simulatedDisk().failAt(Long.MAX_VALUE / 2);
      backup.add(DirectoryCopy.of(machine));
    }
    world.machines.forEach(Machine::boot);
  }

  /**
   * Replaces all machines with new ones that have the data of the backup. The cluster keeps its ID,
   * which is the hardest case for clients. Its faults have to be started again.
   */
  public void restore() {
    world.machines.forEach(Machine::retire);
    SimWorld old = world;
    old.counts.forEach((what, times) -> earlierCounts.merge(what, times, Long::sum));
    earlierEvents += old.trace.events();
    world =
        new SimWorld(SimRandom.mix(seed + earlierEvents), settings, new InjectionPoints(), filter);
    world.beforeStoreCloses = old.beforeStoreCloses;
    world.network.ordersProposals = true;
    world.schedule.step(old.schedule.nowNanos());
    world.trace.mix(old.trace.hash());
    processes.clear();
    for (Machine machine : world.machines) {
      backup.get(machine.place).putOn(machine);
    }
    world.machines.forEach(Machine::boot);
    world.operator.start();
  }

  /** The client URLs of the current members. */
  public List<String> urls() {
    return world.members().stream().map(MemberProcess::urlOf).toList();
  }

  /** The process that serves a client URL; null if there is none. */
  public MemberProcess processAt(String url) {
    for (Machine machine : world.machines) {
      if (machine.serves() && MemberProcess.urlOf(machine).equals(url)) {
        processes.removeIf(each -> !each.isAlive());
        for (MemberProcess known : processes) {
          if (known.url().equals(url)) {
            return known;
          }
        }
        MemberProcess started = new MemberProcess(machine);
        processes.add(started);
        return started;
      }
    }
    return null;
  }

  /** The store of a running member with a revision above this one; null if there is none. */
  public View viewAfter(long revision) {
    for (Machine machine : world.machines) {
      if (machine.hasMember() && machine.store().view().revision() > revision) {
        return machine.store().view();
      }
    }
    return null;
  }

  /** The leases that a leader knows. */
  public List<Lease> leases() {
    return world.members().stream()
        .filter(Machine::leads)
        .flatMap(leader -> leader.store().leases().all().stream())
        .toList();
  }

  /** Nanoseconds since the start of the run. */
  public long nowNanos() {
    return world.schedule.nowNanos();
  }

  /**
   * Schedules an action outside the members.
   *
   * @return an action that cancels it
   */
  public Runnable after(long delayNanos, Runnable action) {
    long atNanos = nowNanos() + Math.min(Math.max(0, delayNanos), Long.MAX_VALUE / 4);
    return outside.at(
            atNanos,
            () -> {
              world.trace.event(Kind.CLIENT, -1);
              delayedNanos = nowNanos() - atNanos > NOTICEABLE_NANOS ? nowNanos() : delayedNanos;
              action.run();
            })
        ::cancel;
  }

  /** When such actions were last late, because the only member blocked the schedule in a sync. */
  public long delayedNanos() {
    return delayedNanos;
  }

  /**
   * Runs the next event.
   *
   * @return false if none was due until this time, which has then come
   */
  public boolean step(long untilNanos) {
    long nanos = Math.min(untilNanos, outside.nextNanos());
    return world.schedule.step(nanos) || outside.step(nanos);
  }

  /** Adds something that happened to the hash of the run, and to its trace. */
  public void note(String what) {
    world.trace.mix(what.hashCode());
    remark(what);
  }

  /** Adds a line to the trace alone. */
  public void remark(String line) {
    world.trace.line(Kind.CLIENT, -1, line);
  }

  /** Counts something for the summary of a run. */
  public void count(String what) {
    world.count(what);
  }

  /**
   * Sums up the run.
   *
   * @param broken null if no guarantee was violated
   */
  public SeedResult result(BrokenPromiseException broken) {
    Map<String, Long> counts = new TreeMap<>(earlierCounts);
    world.counts.forEach((what, times) -> counts.merge(what, times, Long::sum));
    return new SeedResult(
        seed, broken, earlierEvents + world.trace.events(), nowNanos(), world.trace.hash(), counts);
  }
}
