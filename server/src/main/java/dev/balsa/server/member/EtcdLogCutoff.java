package dev.balsa.server.member;

import dev.balsa.raft.RaftCore;
import dev.balsa.server.state.apply.EtcdMode;

/**
 * Withholds the first entry of the log once a move from etcd is finished, so that new members get a
 * snapshot. They know nothing of the move, and would apply etcd's entries by Balsa's rules.
 */
record EtcdLogCutoff(RaftCore core, EtcdMode mode) implements PeriodicTask {

  @Override
  public void tick(long nowNanos, boolean leads) {
    if (core.firstIndex() == 1 && core.appliedIndex() > 0 && mode.beganWithEtcd() && !mode.isOn()) {
      core.compactLog(1);
    }
  }
}
