package dev.balsa.server.api.pages;

import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.platform.env.FileDescriptors;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;

/** {@code /debug/vars}: the variables that etcd publishes there, as far as they apply to a JVM. */
final class DebugVars {

  private DebugVars() {}

  static PageResponse answer(ClusterView cluster) {
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    return PageResponse.ok(
        PageResponse.JSON + "; charset=utf-8",
        "{\n\"file_descriptor_limit\": "
            + FileDescriptors.limit()
            + ",\n\"memstats\": {\"HeapAlloc\":"
            + heap.getUsed()
            + ",\"HeapSys\":"
            + heap.getCommitted()
            + "},\n\"raft.status\": "
            + raft(cluster.memberId(), cluster.status())
            + "\n}\n");
  }

  private static String raft(long memberId, ConsensusStatus status) {
    String state =
        status.leader() ? "StateLeader" : status.learner() ? "StateLearner" : "StateFollower";
    return "{\"id\":\""
        + Long.toHexString(memberId)
        + "\",\"term\":"
        + status.term()
        + ",\"commit\":"
        + status.committedIndex()
        + ",\"lead\":\""
        + Long.toHexString(status.leaderId())
        + "\",\"raftState\":\""
        + state
        + "\",\"applied\":"
        + status.appliedIndex()
        + "}";
  }
}
