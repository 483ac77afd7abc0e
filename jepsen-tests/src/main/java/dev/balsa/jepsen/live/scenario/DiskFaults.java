package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.cluster.BusyDisk;
import dev.balsa.jepsen.live.cluster.LogDamage;
import dev.balsa.jepsen.live.cluster.LoopDisk;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Faults of a member's disk and wall clock. */
final class DiskFaults {
  private static final List<Long> SECONDS_OFF = List.of(-86_400L, -3_600L, -30L, 30L, 86_400L);
  private static final int MAX_SECONDS_TO_REFUSE = 60;
  private static final int POLL_MILLIS = 50;

  /** Enough writes for a checkpoint of the store, which needs disk space. */
  private static final int FULL_WRITES = 3_000;

  /**
   * A server's messages when it cannot continue with its log, when the log ends before the store's
   * state, or when it dropped a torn end.
   */
  private static final List<String> WORDS =
      List.of("log damaged", "log and store do not belong together", "the original file was saved");

  private DiskFaults() {}

  /** The wall clock jumps, and jumps back; leases and elections must not be affected. */
  static void skew(ScenarioRun run, int member) throws IOException, InterruptedException {
    long off = SECONDS_OFF.get(run.random.nextInt(SECONDS_OFF.size()));
    run.awaitProgress();
    run.fault("date jumps", "member " + member + " by " + off + " s");
    run.cluster.clock(member).moveTo(off);
    LiveFaults.awaitTimeouts();
    run.awaitProgress();
    run.fault("date jumps back", "member " + member);
    run.cluster.clock(member).moveTo(0);
    LiveFaults.awaitTimeouts();
    run.awaitProgress();
  }

  /**
   * The disk is full; the others continue; then space is freed, and the member is restarted if it
   * ended.
   */
  static void full(ScenarioRun run, int member) throws IOException, InterruptedException {
    ServerProcess process = run.cluster.process(member);
    run.awaitProgress();
    process.terminate();
    try (LoopDisk disk = LoopDisk.under(run.cluster.data(member))) {
      process.start();
      run.awaitCaughtUp(member);
      run.fault("disk full", "member " + member);
      disk.fill();
      run.awaitWrites(FULL_WRITES);
      LiveFaults.awaitTimeouts();
      boolean ended = !process.isAlive();
      run.report(
          "member " + member + (ended ? " has ended" : " goes on") + "; the operator frees space");
      disk.makeRoom();
      process.kill();
      process.start();
      run.awaitCaughtUp(member);
      process.terminate();
    } finally {
      process.kill();
    }
    run.restartMember(member);
  }

  /** Every sync is slow on all members. */
  static void slow(ScenarioRun run) throws InterruptedException {
    run.awaitProgress();
    run.fault("disk busy", "all members");
    BusyDisk busy = new BusyDisk(run.cluster.directory());
    try {
      LiveFaults.awaitTimeouts();
    } finally {
      busy.end();
    }
    run.fault("disk free again", "all members");
    run.awaitProgress();
  }

  /**
   * A member with a damaged log must report it: it refuses to start, or it names what it dropped.
   * It may have lost votes or acknowledged entries, so it is replaced in either case.
   */
  static void damage(ScenarioRun run, int member) throws IOException, InterruptedException {
    List<LogDamage> kinds = List.of(LogDamage.values());
    LogDamage damage = kinds.get(run.random.nextInt(kinds.size()));
    ServerProcess process = run.cluster.process(member);
    Path data = run.cluster.data(member);
    run.awaitProgress();
    run.fault("log damaged", "member " + member);
    process.kill();
    String what = damage.inflict(data, run.random);
    run.report(what);
    run.cluster.links().isolate(member);
    int before = run.cluster.logOf(member).length();
    process.launch();
    String output = awaitDamageReport(run, member, before);
    process.kill();
    run.cluster.links().heal();
    if (output == null) {
      run.journal().violation("member " + member + " did not report its damaged log, " + what);
    } else {
      run.report("member " + member + " says: " + output);
    }
    Replacement.replace(run, member);
  }

  /** The log line that reports the damage; null if there is none. */
  private static String awaitDamageReport(ScenarioRun run, int member, int from)
      throws IOException, InterruptedException {
    for (int i = 0; i < MAX_SECONDS_TO_REFUSE * 1_000 / POLL_MILLIS; i++) {
      boolean ended = !run.cluster.process(member).isAlive();
      for (String line : run.cluster.logOf(member).substring(from).split("\n", -1)) {
        if (WORDS.stream().anyMatch(line::contains)) {
          return line;
        }
      }
      if (ended) {
        return null;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return null;
  }
}
