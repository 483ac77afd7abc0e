package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lease requests that meet a change of leader. */
class LeaseHandoverTest {

  private static final long SEED = Long.getLong("balsa.seed", 1);
  private static final long ID = 7;
  private static final long TTL_SECONDS = 60;
  private static final long SECOND = 1_000_000_000L;

  private final List<Object> heard = new ArrayList<>();
  private SimulatedCluster cluster;
  private int old;
  private int successor;
  private int third;

  @BeforeEach
  void grant() throws Exception {
    System.out.println("balsa.seed=" + SEED);
    cluster = SimulatedCluster.formed(SEED, 3);
    old = cluster.leader();
    successor = (old + 1) % 3;
    third = (old + 2) % 3;
    List<CommandOutcome> granted = new ArrayList<>();
    byte[] grant =
        LeaseGrantRequest.newBuilder().setID(ID).setTTL(TTL_SECONDS).build().toByteArray();
    cluster.replica(old).writes().propose(CommandKind.LEASE_GRANT, grant, granted::add);
    cluster.turnUntil(() -> !granted.isEmpty() && cluster.isEven(), "the grant");
  }

  private long leaderOf(int member) {
    return cluster.replica(member).cluster().status().leaderId();
  }

  private void renewAt(int member) {
    cluster.replica(member).leases().keepAlive(ID, new RecordedReplies(heard));
  }

  private void beginHandover() {
    cluster.replica(old).membership().moveLeader(cluster.ids.get(successor), error -> {});
  }

  /** The successor has begun its campaign, and gets no vote. */
  private void stallElection() throws Exception {
    cluster.pause(third);
    beginHandover();
    cluster.turnUntil(() -> leaderOf(successor) == 0, "the campaign");
    cluster.pause(old);
  }

  @Test
  void everyMemberAnswersAtEveryStepOfAHandover() throws Exception {
    int asked = 0;
    beginHandover();
    for (int turn = 0; cluster.leader() != successor || !cluster.isUnited(); turn++) {
      assertTrue(turn < 10_000, "the handover does not end");
      renewAt(turn % 3);
      cluster.replica(turn % 3).leases().timeToLive(ID, false, new RecordedReplies(heard));
      asked += 2;
      cluster.turn();
    }
    int all = asked;
    cluster.turnUntil(() -> heard.size() >= all, "all answers");
    heard.forEach(answer -> assertTrue(assertInstanceOf(Long.class, answer) > 0));
    assertEquals(asked, heard.size());
  }

  @Test
  void aRenewalWaitsForAnElectionTimeoutAtMost() throws Exception {
    stallElection();
    renewAt(successor);
    cluster.pass(SECOND / 4);
    assertEquals(List.of(), heard);
    cluster.pass(SECOND);
    assertEquals(List.of(EtcdError.NO_LEADER), heard);
  }

  @Test
  void aMemberThatStopsAnswersTheRenewalsThatWait() throws Exception {
    stallElection();
    renewAt(successor);
    assertEquals(List.of(), heard);
    cluster.machine(successor).member.close();
    assertEquals(List.of(EtcdError.STOPPED), heard);
  }

  @Test
  void aLeaderThatWasCutOffRefusesAtOnceSoThatTheClientTurnsElsewhere() throws Exception {
    cluster.pause(successor);
    cluster.pause(third);
    cluster.pass(SECOND / 2);
    renewAt(old);
    assertEquals(List.of(), heard);
    cluster.turnUntil(() -> leaderOf(old) == 0, "the end of its leadership");
    renewAt(old);
    assertEquals(List.of(EtcdError.NO_LEADER, EtcdError.NO_LEADER), heard);
  }
}
