package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.raft.RaftStatus;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader sends ahead. */
class LaggingMemberTest {

  private static final long SEED = 42;

  @Test
  void aMemberThatLagsIsSentOnlyWhatASmallHeapCanHold() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(SEED, 3);
    MemberApi leader = cluster.replica(cluster.leader());
    cluster.pause((cluster.leader() + 1) % 3);
    byte[] put = SimulatedMember.put("k", "v".repeat(1_000_000)).toByteArray();
    List<CommandOutcome> outcomes = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      leader.writes().propose(CommandKind.PUT, put, outcomes::add);
    }
    cluster.turnUntil(() -> outcomes.size() == 12, "all answers");
    List<RaftStatus> status = new ArrayList<>();
    ((LocalClusterView) leader.cluster()).node().awaitRaftStatus(any -> true, status::add);
    cluster.turnUntil(() -> !status.isEmpty(), "the status");
    long most =
        status.get(0).peers().stream().mapToLong(RaftStatus.Peer::inflightBytes).max().orElse(0);
    assertEquals(9e6, (double) most, 1e6);
  }
}
