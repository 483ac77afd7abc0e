package dev.balsa.jepsen.sim;

import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Member;
import java.util.List;
import java.util.Locale;

/**
 * Machines that are half alive: their disk is slow or hangs, or they keep crashing. That happens at
 * random among the other faults. Some seeds repeat it alone when the others have ended, and then
 * the cluster has to cope while the fault lasts.
 */
final class HalfAliveFaults {

  private static final long MILLI = 1_000_000L;
  private static final long SLOW_SYNC_NANOS = 400 * MILLI;
  private static final long HUNG_SYNC_NANOS = 3_600_000 * MILLI;

  /** The default of a member without {@code --balsa-join}. */
  private static final long VOTER_TIMEOUT_NANOS = 30_000 * MILLI;

  /** How long a member remembers the time of its log writes, in election timeouts. */
  private static final int SLOW_MEMORY = 60;

  enum Ailment {
    SLOW_SYNCS,
    HUNG_DISK,
    CRASH_LOOP
  }

  private final SeedRun run;
  private final SimWorld world;
  private final SimRandom random;
  private final boolean enabled;
  private final boolean playsAlone;

  /** Null while no machine is affected. */
  private Episode episode;

  private boolean over;

  HalfAliveFaults(SeedRun run, SimWorld world) {
    this.run = run;
    this.world = world;
    random = SimRandom.of(world.seed, "half alive");
    enabled = world.settings.faults.contains(Fault.SLOW_DISK);
    playsAlone = enabled && world.settings.etcds == 0 && random.oneIn(3);
  }

  void start() {
    if (enabled) {
      unlessOver(random.logBetween(500, 20_000), this::inject);
    }
  }

  private void inject() {
    episode = new Episode(random.pick(List.of(Ailment.values())), random.pick(world.members()));
    unlessOver(
        random.logBetween(500, 15_000),
        () -> {
          endEpisode();
          start();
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

  /** Ends the random faults. */
  void end() {
    over = true;
    endEpisode();
  }

  private void endEpisode() {
    if (episode != null) {
      episode.end();
      episode = null;
    }
  }

  /** Lets one voter of a healthy cluster be half alive until the others have coped with it. */
  void playAlone(long timeoutNanos) {
    // A damaged member may notice that at any time, and would then be a second failure.
    if (!playsAlone || world.members().stream().anyMatch(Machine::isDamaged)) {
      return;
    }
    run.await(this::leaderKnowsAllVoters, timeoutNanos, "a member leads all voters");
    Machine leader = leader();
    List<Long> ids = voters(status(leader)).stream().map(Member::getId).toList();
    List<Machine> voters =
        world.members().stream().filter(each -> ids.contains(each.id())).toList();
    if (voters.size() < 3) {
      return;
    }
    Ailment ailment = random.pick(List.of(Ailment.values()));
    Machine victim = ailment == Ailment.SLOW_SYNCS ? leader : random.pick(voters);
    injectUntilCoped(ailment, victim, voters.size(), timeoutNanos);
  }

  /** Gives one of this many voters an ailment until the others have coped with it. */
  void injectUntilCoped(Ailment ailment, Machine victim, int voters, long timeoutNanos) {
    // A slow voter keeps its vote if the observer is in the wrong zone.
    boolean losesVote =
        world.managed != null && world.members().size() > voters && ailment != Ailment.SLOW_SYNCS;
    long id = victim.id();
    episode = new Episode(ailment, victim);
    run.await(
        () -> hasCoped(id, losesVote, voters),
        3 * timeoutNanos,
        "the cluster copes with " + ailment + " of member " + Long.toHexString(id));
    world.count(losesVote ? "half-alive voters replaced" : "half-alive voters noticed");
    endEpisode();
  }

  /** A follower may apply the last promotion before the leader does. */
  private boolean leaderKnowsAllVoters() {
    if (leader() == null) {
      return false;
    }
    ClusterStatus status = status(leader());
    return world.managed == null || voters(status).size() == status.getConfiguredVoters();
  }

  private boolean hasCoped(long id, boolean losesVote, int number) {
    Machine leader = leader();
    if (leader == null || leader.id() == id) {
      return false;
    }
    ClusterStatus status = status(leader);
    List<Member> voters = voters(status);
    String health =
        voters.stream()
            .filter(each -> each.getId() == id)
            .map(Member::getHealth)
            .findAny()
            .orElse("");
    return losesVote
        ? health.isEmpty()
            && voters.size() == number
            && status.getFailuresTolerated() == (number - 1) / 2
        : !health.equals("healthy") && !health.equals("unreachable");
  }

  /** Checks that no member is taken for unhealthy for ever. */
  void awaitHealthy(long timeoutNanos) {
    long memory = Math.max(2 * voterTimeoutNanos(), SLOW_MEMORY * world.settings.electionNanos());
    long end = world.schedule.nowNanos() + memory + timeoutNanos;
    while (playsAlone && !world.members().stream().allMatch(HalfAliveFaults::seesAllHealthy)) {
      if (world.schedule.nowNanos() >= end) {
        throw new BrokenPromiseException(
            BrokenPromiseException.Promise.LIVENESS,
            "convergence",
            "not all members are healthy again: " + status(world.members().get(0)));
      }
      run.pass(world.settings.electionNanos());
    }
  }

  private static boolean seesAllHealthy(Machine machine) {
    return machine.serves()
        && status(machine).getMembersList().stream()
            .allMatch(member -> member.getHealth().equals("healthy"));
  }

  private Machine leader() {
    return world.members().stream().filter(Machine::leads).findFirst().orElse(null);
  }

  private static ClusterStatus status(Machine machine) {
    return machine.api().membership().clusterStatus();
  }

  private static List<Member> voters(ClusterStatus status) {
    return status.getMembersList().stream().filter(each -> each.getRole().equals("voter")).toList();
  }

  private long voterTimeoutNanos() {
    return world.managed == null ? VOTER_TIMEOUT_NANOS : world.settings.managed.voterTimeoutNanos();
  }

  /** One ailment of one machine. */
  private final class Episode {
    private final Ailment ailment;
    private final Machine machine;
    private boolean ended;

    Episode(Ailment ailment, Machine machine) {
      this.ailment = ailment;
      this.machine = machine;
      String name = ailment.name().toLowerCase(Locale.ROOT).replace('_', '-');
      world.count("fault " + name);
      world.trace.line(Kind.FAULT, machine.place, name);
      switch (ailment) {
        case SLOW_SYNCS -> machine.diskSlowness(SLOW_SYNC_NANOS / world.settings.syncNanos);
        case HUNG_DISK -> machine.diskSlowness(HUNG_SYNC_NANOS / world.settings.syncNanos);
        case CRASH_LOOP -> crash();
      }
    }

    /** The machine is never away, and never there, for a whole voter timeout. */
    private void crash() {
      kill();
      later(
          () -> {
            machine.boot();
            later(this::crash);
          });
    }

    private void later(Runnable action) {
      long longest = Math.min(voterTimeoutNanos(), 2 * world.settings.electionNanos());
      world.schedule.after(
          random.between(longest / 2, longest),
          () -> {
            if (!ended) {
              world.trace.event(Kind.FAULT, -1);
              action.run();
            }
          });
    }

    private void kill() {
      if (machine.isUp()) {
        machine.kill();
      }
    }

    /** A write that hangs ends only with its process. */
    void end() {
      ended = true;
      machine.diskSlowness(1);
      if (ailment == Ailment.HUNG_DISK) {
        kill();
      }
      machine.boot();
    }
  }
}
