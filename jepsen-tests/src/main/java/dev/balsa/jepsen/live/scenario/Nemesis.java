package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.cluster.LoopDisk;
import dev.balsa.programs.Program;
import dev.balsa.programs.cluster.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;

/** Random faults. Each one ends before the next starts. */
public enum Nemesis {
  KILL_LEADER(run -> LiveFaults.kill(run, run.awaitLeader())),
  KILL_FOLLOWER(run -> LiveFaults.kill(run, run.randomFollower())),
  KILL_ALL(LiveFaults::killAll),
  /** SIGTERM and a restart. */
  RESTART(run -> LiveFaults.restart(run, run.randomMember())),
  /** SIGSTOP for some seconds, then SIGCONT. */
  PAUSE(run -> LiveFaults.pause(run, run.randomMember())),
  CUT(run -> LiveFaults.cutOff(run, run.randomMember())),
  /** Traffic between two members, or all traffic of one member, is dropped in one direction. */
  ONE_WAY(run -> LiveFaults.oneWay(run, run.randomMember(), run.random.nextInt(3))),
  /** All traffic between members is delayed. */
  DELAY(LiveFaults::slowLinks),
  /** A member is down during many writes, and catches up. */
  AWAY(run -> LiveFaults.away(run, 5_000)),
  /** A member dies permanently and is replaced with etcdctl. */
  REPLACE(Replacement::ofAFollower),
  /** A member's wall clock jumps forward or back. */
  CLOCK_SKEW(run -> DiskFaults.skew(run, run.randomMember())),
  DISK_FULL(run -> DiskFaults.full(run, run.randomMember())),
  /** Other programs keep the disk of all members busy. */
  DISK_SLOW(DiskFaults::slow),
  /** A follower's log is damaged while it is down, and the member is replaced. */
  LOG_DAMAGED(run -> DiskFaults.damage(run, run.randomFollower())),
  ROLLING(LiveFaults::restartAll),
  AMID_COMPACTION(run -> MaintenanceWork.COMPACTION.killAmid(run, run.randomMember())),
  AMID_SNAPSHOT(run -> MaintenanceWork.SNAPSHOT.killAmid(run, run.randomMember())),
  AMID_DEFRAG(run -> MaintenanceWork.DEFRAG.killAmid(run, run.randomMember())),
  /** Killed during alternating compactions and defragmentations. */
  AMID_TURNS(run -> MaintenanceWork.TURNS.killAmid(run, run.randomMember())),
  /** Killed during a graceful stop that saves the key index. */
  AMID_INDEX(run -> MaintenanceWork.INDEX.killAmid(run, run.randomMember())),
  AMID_RESTORE(run -> KilledRestore.of(run, run.randomMember())),
  FINISH_MOVE(run -> new Deployment(run).finishMove()),
  // The mistakes of operators.
  SECOND_PROCESS(run -> SecondProcess.start(run, run.randomMember())),
  CHANGED_FLAGS(run -> ChangedFlags.restart(run, run.randomMember())),
  WIPE_ONE(run -> new WipedDisks(run).one()),
  /** A majority starts on empty disks while the rest runs. */
  WIPE_MOST(run -> new WipedDisks(run).wipeMajority()),
  /** A majority starts on empty disks while the rest is down; then the last copy returns. */
  LAST_COPY(run -> new WipedDisks(run).allButLastCopy()),
  RESTORE(run -> new RestoreUnderClients(run).restore());

  @SuppressWarnings("ImmutableEnumChecker") // stateless
  private final LiveFaults.FaultAction action;

  Nemesis(LiveFaults.FaultAction action) {
    this.action = action;
  }

  /** Injects the fault and waits for the recovery. */
  void inject(ScenarioRun run) throws IOException, InterruptedException {
    action.happen(run);
  }

  /** What the fault needs and this machine does not have; null if nothing is missing. */
  public String missing(Setup setup, int voters) throws IOException {
    return switch (this) {
      case REPLACE, LOG_DAMAGED ->
          Program.ETCDCTL.find().isPresent() ? null : "etcdctl is not on the PATH";
      case CLOCK_SKEW ->
          FakeClock.library().isPresent()
              ? null
              : "faketime is not installed (Debian: apt-get install faketime)";
      case DISK_FULL -> LoopDisk.obstacle(setup.directory());
      case FINISH_MOVE -> setup.has(Feature.FROM_ETCD) ? null : "the cluster is not from etcd";
      case WIPE_ONE, WIPE_MOST, LAST_COPY -> voters < 3 ? "it needs three members" : null;
      case AMID_RESTORE, RESTORE ->
          Files.isExecutable(setup.balsautl()) ? null : setup.balsautl() + " does not exist";
      default -> null;
    };
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
