package dev.balsa.server.member;

import dev.balsa.raft.RaftCore;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;

/**
 * Detects that this leader's disk or state machine is stalled although its heartbeats continue, and
 * then transfers leadership: all writes wait for the leader's log or state machine, while a stalled
 * follower holds up no write. Node agent only.
 *
 * <p>Stalled means that one batch of the log, or the same committed entry, has been pending for a
 * whole election timeout. After a transfer, successful or not, the next one is tried much later, so
 * that members with slow disks do not pass leadership around.
 */
final class StallDetector {

  /** Election timeouts between two transfers. */
  static final int REST = 10;

  private static final Log LOG = Log.of(StallDetector.class);

  private final RaftCore core;
  private final LogWriter log;
  private final LeaderTransfer transfers;
  private final int patienceTicks;

  private int logTicks;
  private int applyTicks;
  private long lastApplied;
  private int restTicks;

  StallDetector(RaftCore core, LogWriter log, LeaderTransfer transfers, int electionTicks) {
    this.core = core;
    this.log = log;
    this.transfers = transfers;
    this.patienceTicks = electionTicks;
  }

  /** Called when a batch of the log has become durable. */
  void logProgressed() {
    logTicks = 0;
  }

  /** Called at each tick. */
  void tick() {
    restTicks = Math.max(0, restTicks - 1);
    logTicks = log.isBusy() ? logTicks + 1 : 0;
    boolean applying = core.commitIndex() > core.appliedIndex();
    applyTicks = applying && core.appliedIndex() == lastApplied ? applyTicks + 1 : 0;
    lastApplied = core.appliedIndex();
    boolean stalled = logTicks >= patienceTicks || applyTicks >= patienceTicks;
    if (stalled && core.isLeader() && restTicks == 0) {
      restTicks = REST * patienceTicks;
      LOG.warn(
          "this leader stands still and hands leadership over",
          "waiting-for",
          logTicks >= patienceTicks ? "the disk of its log" : "its state machine",
          "term",
          core.term());
      transfers.start(0, StallDetector::told);
    }
  }

  private static void told(EtcdError failure) {
    if (failure != null) {
      LOG.warn("leadership could not be handed over", "error", failure.text());
    }
  }
}
