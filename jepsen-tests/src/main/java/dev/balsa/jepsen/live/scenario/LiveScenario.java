package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.jepsen.live.cluster.SlowSyncs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Scenarios for three members under 64 concurrent writers. Each one verifies that no acknowledged
 * write is lost, no linearizable read is stale, all members are equal afterwards, a watch on a
 * follower receives every event once and in order, and clients see only errors of etcd's
 * Unavailable family.
 */
public enum LiveScenario {
  /** The leader is killed with {@code kill -9}, repeatedly. */
  LEADER_KILLED(20, 2, run -> LiveFaults.kill(run, run.awaitLeader())),
  /** The leader is paused for a while and then continues as if no time had passed. */
  LEADER_PAUSED(20, 2, run -> LiveFaults.pause(run, run.awaitLeader())),
  /** One follower is down while the leader is killed and restarts. */
  FOLLOWER_DOWN(10, 1, LiveFaults::killLeaderOfTwo),
  /** The leader is cut off from both followers, and the cut heals. */
  LEADER_CUT_OFF(20, 2, run -> LiveFaults.cutOff(run, run.awaitLeader())),
  /** All traffic from the leader, or to it, is silently dropped; the other direction works. */
  CUT_ONE_WAY(
      7,
      1,
      run -> {
        for (int way = 0; way < 3; way++) {
          LiveFaults.oneWay(run, run.awaitLeader(), way);
        }
      }),
  /** The leader is stopped with SIGTERM and transfers leadership first. */
  LEADER_STOPS(20, 2, LiveFaults::transferLeadership),
  /** All members are restarted in turn, as for an upgrade. */
  ROLLING_RESTARTS(7, 1, LiveFaults::restartAll),
  /** All members are killed at once. */
  ALL_KILLED(10, 1, LiveFaults::killAll),
  /**
   * A member is down until the log no longer reaches back to its position; it catches up by
   * snapshot.
   */
  CATCH_UP_BY_SNAPSHOT(1, 1, run -> LiveFaults.away(run, run.pick(200_000, 8_000)), Soak.SHORT_LOG),
  /**
   * A dead member is removed and a new one is added as learner, catches up and is promoted, all
   * with etcdctl.
   */
  MEMBER_REPLACED(
      3,
      1,
      run -> {
        run.awaitWrites(run.pick(20_000, 3_000));
        Replacement.ofAFollower(run);
      },
      Soak.SHORT_LOG),
  /** A mix of faults, with watchers that must receive every event once and in order. */
  WATCH_ACROSS_ALL(
      3,
      1,
      run -> {
        LiveFaults.kill(run, run.randomFollower());
        LiveFaults.pause(run, run.randomFollower());
        LiveFaults.restart(run, run.randomFollower());
        LiveFaults.cutOff(run, run.randomFollower());
        LiveFaults.kill(run, run.awaitLeader());
      }),
  /** Two observers serve clients, too, and both are lost at once, in different ways. */
  OBSERVERS_LOST(9, 3, Observers::loseAll, Observers.FLAGS),
  /** Balsa members replace three etcds, one by one. */
  ROLL_FROM_ETCD(
      1,
      1,
      run -> new RollingReplacement(run).toAll(run.setup.program(), false),
      RollingReplacement.FLAGS),
  /** The way back: etcds replace the Balsa members that had replaced them. */
  ROLL_TO_ETCD(
      1,
      1,
      run -> new RollingReplacement(run).toAll(run.setup.etcd(), false),
      RollingReplacement.FLAGS),
  /** Both directions, with {@code kill -9} of members of both kinds after each step. */
  ROLL_AND_KILL(
      1,
      1,
      run -> {
        new RollingReplacement(run).toAll(run.setup.program(), true);
        new RollingReplacement(run).toAll(run.setup.etcd(), true);
      },
      RollingReplacement.FLAGS),
  /** Three etcds are restarted as Balsa on their data, and then as etcd again. */
  SWAP_BINARIES(1, 1, run -> new Swap(run).thereAndBack(), RollingReplacement.FLAGS),
  /** With {@code --balsa-join}: a follower's disk hangs, the leader's is slow, a voter crashes. */
  HALF_ALIVE(1, 1, null) {
    @Override
    public ScenarioResult play(Setup setup) throws IOException, InterruptedException {
      return HalfAliveMembers.play(toString(), setup, HalfAliveMembers::oneAtATime);
    }
  },
  /** All disks are slow, and then the load is heavy; leadership and votes must stay. */
  ALL_SLOW(1, 1, null) {
    @Override
    public ScenarioResult play(Setup setup) throws IOException, InterruptedException {
      return HalfAliveMembers.play(toString(), setup, HalfAliveMembers::allAtOnce);
    }
  },
  /** The files of members with {@code --balsa-join} are damaged, and they rebuild themselves. */
  DAMAGED_MEMBERS(1, 1, null) {
    @Override
    public ScenarioResult play(Setup setup) throws IOException, InterruptedException {
      return SelfManagement.play(
          toString(),
          setup,
          DamagedMembers.FLAGS,
          members -> new DamagedMembers(members).allSteps());
    }
  },
  /** Members with {@code --balsa-join} are added, lost, wiped, replaced and moved. */
  SELF_MANAGING(1, 1, null) {
    @Override
    public ScenarioResult play(Setup setup) throws IOException, InterruptedException {
      return SelfManagement.play(toString(), setup);
    }
  };

  private static final int MEMBERS = 3;
  private static final int OBSERVERS = 2;
  private static final int WRITERS = 64;

  private final int rounds;
  private final int roundsInBrief;

  @SuppressWarnings("ImmutableEnumChecker") // stateless
  private final LiveFaults.FaultAction action;

  @SuppressWarnings("ImmutableEnumChecker") // created by List.of
  private final List<String> flags;

  LiveScenario(int rounds, int roundsInBrief, LiveFaults.FaultAction action) {
    this(rounds, roundsInBrief, action, List.of());
  }

  LiveScenario(int rounds, int roundsInBrief, LiveFaults.FaultAction action, List<String> flags) {
    this.rounds = rounds;
    this.roundsInBrief = roundsInBrief;
    this.action = action;
    this.flags = flags;
  }

  private boolean isAmongEtcds() {
    return flags.equals(RollingReplacement.FLAGS);
  }

  private Path first(Setup setup) {
    return isAmongEtcds() ? setup.etcd() : setup.program();
  }

  /** What the scenario needs and this machine does not have; null if nothing is missing. */
  public String missing(Setup setup) {
    Path first = first(setup);
    if (!Files.isExecutable(first)) {
      return first + " does not exist";
    }
    boolean delaysSyncs = this == HALF_ALIVE || this == ALL_SLOW;
    if ((this == SELF_MANAGING || this == DAMAGED_MEMBERS || delaysSyncs)
        && first.endsWith("etcd")) {
      return "etcd has no --balsa-join";
    }
    if (delaysSyncs && !SlowSyncs.isAvailable()) {
      return "strace is not on the PATH, or may not attach to a process";
    }
    boolean changesMembers = isAmongEtcds() || this == MEMBER_REPLACED;
    return changesMembers && Program.ETCDCTL.find().isEmpty() ? "etcdctl is not on the PATH" : null;
  }

  private void load(ScenarioRun run) throws IOException, InterruptedException {
    for (int i = 0; this == OBSERVERS_LOST && i < OBSERVERS; i++) {
      Observers.add(run);
    }
    if (!isAmongEtcds()) {
      run.load(WRITERS, List.of(LiveWorkload.PUT, LiveWorkload.REGISTER), 0);
      return;
    }
    new RollingReplacement(run).secure();
    if (this == ROLL_TO_ETCD) {
      new RollingReplacement(run).toAll(run.setup.program(), false);
    }
    RollingReplacement.load(run);
  }

  /** Runs the scenario on a new cluster and judges what clients saw. */
  public ScenarioResult play(Setup setup) throws IOException, InterruptedException {
    try (ScenarioRun run =
        new ScenarioRun(toString(), setup, first(setup), MEMBERS, flags, Optional.empty())) {
      try {
        load(run);
        int times = setup.rounds() > 0 ? setup.rounds() : run.pick(rounds, roundsInBrief);
        for (int round = 0; round < times; round++) {
          action.happen(run);
        }
        return run.judged();
      } catch (AssertionError | RuntimeException | IOException e) {
        return run.broken(e);
      }
    }
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
