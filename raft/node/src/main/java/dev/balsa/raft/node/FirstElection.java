package dev.balsa.raft.node;

import dev.balsa.raft.RaftCore;
import java.util.List;

/**
 * Shortens the first election timeout after a start. The timeout gives a leader time to be heard,
 * but members that start together have none. Node agent only.
 */
final class FirstElection {

  private final RaftCore core;
  private final Transport peers;

  /** Ticks for which this member still has to reach a majority: a leader sends a heartbeat then. */
  private int ticksLeft;

  FirstElection(RaftCore core, Transport peers, NodeSettings settings) {
    this.core = core;
    this.peers = peers;
    this.ticksLeft = settings.shortFirstElection() ? settings.raft().heartbeatTicks() + 1 : 0;
  }

  /** Called at each tick. */
  void tick() {
    if (ticksLeft > 0 && reachesMajority() && --ticksLeft == 0) {
      core.reportGone(0); // does nothing if this member follows a leader
    }
  }

  private boolean reachesMajority() {
    List<Long> voters = core.members().voters();
    long reached =
        voters.stream().filter(id -> id == core.memberId() || peers.isConnected(id)).count();
    return 2 * reached > voters.size();
  }
}
