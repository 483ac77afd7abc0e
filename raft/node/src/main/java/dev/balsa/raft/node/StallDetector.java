package dev.balsa.raft.node;

import dev.balsa.raft.RaftCore;
import java.lang.System.Logger.Level;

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
  static final int BACKOFF = 10;

  private final RaftCore core;
  private final LogWriter log;
  private final LeaderTransfer transfers;
  private final NodeListener listener;
  private final int timeoutTicks;

  private int logTicks;
  private int applyTicks;
  private long lastApplied;
  private int backoffTicks;

  StallDetector(
      RaftCore core,
      LogWriter log,
      LeaderTransfer transfers,
      int electionTicks,
      NodeListener listener) {
    this.listener = listener;
    this.core = core;
    this.log = log;
    this.transfers = transfers;
    this.timeoutTicks = electionTicks;
  }

  /** Called when a batch of the log has become durable. */
  void logProgressed() {
    logTicks = 0;
  }

  /** Called at each tick. */
  void tick() {
    backoffTicks = Math.max(0, backoffTicks - 1);
    logTicks = log.isBusy() ? logTicks + 1 : 0;
    boolean applying = core.commitIndex() > core.appliedIndex();
    applyTicks = applying && core.appliedIndex() == lastApplied ? applyTicks + 1 : 0;
    lastApplied = core.appliedIndex();
    boolean stalled = logTicks >= timeoutTicks || applyTicks >= timeoutTicks;
    if (stalled && core.isLeader() && backoffTicks == 0 && !listener.handlesStalls()) {
      backoffTicks = BACKOFF * timeoutTicks;
      listener.log(
          Level.WARNING,
          "leader is stalled; transferring leadership",
          null,
          "waiting-for",
          logTicks >= timeoutTicks ? "log write" : "apply",
          "term",
          core.term());
      transfers.start(0, this::onTransferEnded);
    }
  }

  private void onTransferEnded(Failure failure) {
    if (failure != null) {
      listener.log(Level.WARNING, "failed to transfer leadership", null, "error", failure);
    }
  }
}
