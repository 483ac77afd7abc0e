package dev.balsa.jepsen.live.scenario;

import dev.balsa.api.StatusResponse;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.Links;
import java.io.IOException;
import java.util.List;

/** Faults of members: each one starts, lasts for a while, and ends. */
final class LiveFaults {
  private static final int LULL_MILLIS = 2_500;

  /**
   * The limit for a graceful stop of the leader: both the transfer of leadership and the end of the
   * process.
   */
  private static final double MAX_LEADS_MILLIS = 500;

  private static final double MAX_GONE_MILLIS = 1_500;

  private LiveFaults() {}

  /** A fault with its recovery. */
  interface FaultAction {
    void happen(ScenarioRun run) throws IOException, InterruptedException;
  }

  private static void begin(ScenarioRun run, int member, String what) throws InterruptedException {
    run.awaitProgress();
    String role = run.awaitLeader() == member ? "leader " : "follower ";
    run.fault(role + what, "member " + member);
  }

  /** {@code kill -9}; the others continue; the member restarts and catches up. */
  static void kill(ScenarioRun run, int member) throws IOException, InterruptedException {
    begin(run, member, "killed");
    run.cluster.process(member).kill();
    run.awaitProgress();
    run.restartMember(member);
  }

  /** The leader is killed and restarts while a follower is down. */
  static void killLeaderOfTwo(ScenarioRun run) throws IOException, InterruptedException {
    int down = run.randomFollower();
    begin(run, down, "killed");
    run.cluster.process(down).kill();
    int leader = run.awaitLeader();
    run.awaitProgress();
    run.fault("leader of two killed", "member " + leader);
    run.cluster.process(leader).kill();
    run.cluster.process(leader).start();
    run.awaitProgress();
    run.restartMember(down);
  }

  /** All members are killed at the same moment, and all restart. */
  static void killAll(ScenarioRun run) throws IOException, InterruptedException {
    run.awaitWrites(1 + run.random.nextInt(ScenarioRun.WRITES_AFTER_FAULT));
    run.fault("all killed", "at once");
    for (int member : run.members) {
      run.cluster.process(member).kill();
    }
    for (int member : run.members) {
      run.cluster.process(member).launch();
    }
    for (int member : run.members) {
      run.cluster.process(member).awaitReady();
    }
    run.awaitProgress();
  }

  /** SIGSTOP until the others continue, then SIGCONT. */
  static void pause(ScenarioRun run, int member) throws IOException, InterruptedException {
    begin(run, member, "paused");
    run.cluster.process(member).pause();
    awaitTimeouts();
    run.awaitProgress();
    run.fault("paused member goes on", "member " + member);
    run.cluster.process(member).resume();
    run.awaitCaughtUp(member);
  }

  /** SIGTERM, which lets a leader transfer leadership, and a restart on the same data. */
  static void restart(ScenarioRun run, int member) throws IOException, InterruptedException {
    begin(run, member, "restarted");
    run.cluster.process(member).terminate();
    run.restartMember(member);
  }

  /** Restarts all members in turn, as for an upgrade. */
  static void restartAll(ScenarioRun run) throws IOException, InterruptedException {
    for (int member : List.copyOf(run.members)) {
      restart(run, member);
    }
  }

  /**
   * The leader is stopped with SIGTERM: a follower must become leader in the next term, and the
   * process must end. Both times are measured from the signal, from outside.
   */
  static void transferLeadership(ScenarioRun run) throws IOException, InterruptedException {
    int leader = run.awaitLeader();
    List<Integer> others = run.others(leader);
    long term = run.admin.status(leader).getRaftTerm();
    ServerProcess process = run.cluster.process(leader);
    begin(run, leader, "asked to end");
    long began = System.nanoTime();
    process.requestShutdown();
    int next = run.admin.awaitLeader(others);
    double leads = (System.nanoTime() - began) / 1e6;
    process.terminate();
    double gone = (System.nanoTime() - began) / 1e6;
    String times = "a follower became leader after %.0f ms, the process exited after %.0f ms";
    run.report(times.formatted(leads, gone));
    if (run.pick(1, 0) == 1 && (leads > MAX_LEADS_MILLIS || gone > MAX_GONE_MILLIS)) {
      run.journal().violation("too late: " + times.formatted(leads, gone));
    }
    StatusResponse now = run.admin.status(next);
    if (now == null || now.getRaftTerm() != term + 1) {
      run.journal().violation("after term " + term + " member " + next + " says: " + now);
    }
    run.restartMember(leader);
  }

  /** The connections to all others break, also new ones, until the cut heals. */
  static void cutOff(ScenarioRun run, int member) throws InterruptedException {
    begin(run, member, "cut off");
    run.cluster.links().isolate(member);
    awaitOthers(run, member);
  }

  /**
   * Traffic in one direction is silently dropped.
   *
   * @param way 0: all traffic from the member, 1: all traffic to it, 2: traffic from it to one
   *     other member
   */
  static void oneWay(ScenarioRun run, int member, int way) throws InterruptedException {
    Links links = run.cluster.links();
    if (way == 0) {
      begin(run, member, "cannot send to any member");
      links.mute(member);
    } else if (way == 1) {
      begin(run, member, "receives from no member");
      links.dropInbound(member);
    } else {
      begin(run, member, "cannot send to one member");
      links.hold(member, run.others(member).get(0));
      awaitTimeouts();
      heal(run);
      return;
    }
    awaitOthers(run, member);
  }

  /** Waits until the other members have a leader and continue; then heals the network. */
  private static void awaitOthers(ScenarioRun run, int alone) throws InterruptedException {
    run.report("member " + run.admin.awaitLeader(run.others(alone)) + " leads");
    run.awaitProgress();
    awaitTimeouts();
    heal(run);
    run.awaitCaughtUp(alone);
  }

  /** All traffic between members is delayed. */
  static void slowLinks(ScenarioRun run) throws InterruptedException {
    int millis = 10 + run.random.nextInt(90);
    run.fault("links slow", millis + " ms and more, each way");
    for (int from : run.members) {
      run.others(from).forEach(to -> run.cluster.links().delay(from, to, millis));
    }
    awaitTimeouts();
    run.awaitWrites(1);
    heal(run);
  }

  private static void heal(ScenarioRun run) throws InterruptedException {
    run.fault("links heal", "all");
    run.cluster.links().heal();
    run.awaitProgress();
  }

  /** A follower is down during many writes, and catches up while they continue. */
  static void away(ScenarioRun run, int writes) throws IOException, InterruptedException {
    int member = run.randomFollower();
    begin(run, member, "away for long");
    run.cluster.process(member).kill();
    run.awaitWrites(writes);
    run.report("member " + member + " comes back after " + writes + " writes");
    run.restartMember(member);
  }

  /** Waits long enough for every timeout that a fault may trigger. */
  static void awaitTimeouts() throws InterruptedException {
    Thread.sleep(LULL_MILLIS);
  }
}
