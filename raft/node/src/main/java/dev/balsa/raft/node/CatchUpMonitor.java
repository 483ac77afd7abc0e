package dev.balsa.raft.node;

import dev.balsa.raft.RaftStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reports the progress of members that are served from the log on disk. Node agent only. */
final class CatchUpMonitor {

  private static final long INTERVAL_NANOS = 10_000_000_000L;

  private final NodeListener listener;
  private final long intervalTicks;

  /** How many entries each of them lacked at the last report. */
  private Map<Long, Long> lacked = Map.of();

  private long reportedAtTick;

  CatchUpMonitor(NodeListener listener, long tickNanos) {
    this.listener = listener;
    this.intervalTicks = INTERVAL_NANOS / tickNanos;
  }

  /** Reports at once when these members change, and otherwise at intervals. */
  void check(RaftStatus status, long tick) {
    Map<Long, Long> lacking = new TreeMap<>();
    for (RaftStatus.Peer peer : status.peers()) {
      // One that is nearly done takes turns between disk and memory.
      boolean goesOn = lacked.containsKey(peer.memberId());
      long next = goesOn ? peer.matchIndex() + 1 : peer.nextIndex();
      if (peer.state() == RaftStatus.PeerState.REPLICATE && next < status.firstIndex()) {
        lacking.put(peer.memberId(), status.commitIndex() - peer.matchIndex());
      }
    }
    boolean isDue = !lacking.isEmpty() && tick - reportedAtTick >= intervalTicks;
    if (isDue || !lacking.keySet().equals(lacked.keySet())) {
      List<NodeListener.CatchUp> members = new ArrayList<>();
      lacking.forEach(
          (id, entries) -> {
            boolean fallsBehind = isDue && entries > lacked.getOrDefault(id, entries);
            members.add(new NodeListener.CatchUp(id, entries, fallsBehind));
          });
      listener.onCatchUp(members);
      lacked = lacking;
      reportedAtTick = tick;
    }
  }
}
