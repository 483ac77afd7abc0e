package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.mvcc.View;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterTest {

  private static final long SEED = 42;

  private SimulatedCluster cluster;
  private final List<Object> answers = new ArrayList<>();

  private final RecordedReplies heard = new RecordedReplies(answers);

  @BeforeEach
  void form() throws Exception {
    cluster = SimulatedCluster.formed(SEED, 3);
  }

  private int follower() {
    return (cluster.leader() + 1) % cluster.size();
  }

  private Object answer() throws Exception {
    cluster.turnUntil(() -> !answers.isEmpty(), "an answer");
    return answers.remove(0);
  }

  private Object put(int at, String key) throws Exception {
    cluster.put(at, key, answers::add);
    return answer();
  }

  @Test
  void threeFreshMembersFormOneClusterAndKnowEachOther() throws Exception {
    for (int i = 0; i < 3; i++) {
      MemberApi replica = cluster.replica(i);
      assertEquals(cluster.replica(0).cluster().clusterId(), replica.cluster().clusterId());
      assertEquals(
          List.of("m0", "m1", "m2"),
          replica.cluster().members().stream().map(m -> m.name()).toList());
      assertTrue(replica.cluster().members().stream().noneMatch(m -> m.clientUrls().isEmpty()));
      assertEquals("3.7.0", replica.cluster().clusterVersion());
    }
  }

  @Test
  void oneWriteAfterAnotherThroughAFollowerNeverWaitsForTimeToPass() throws Exception {
    int follower = follower();
    cluster.stepNanos = 0;
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).timeStandsStill = true;
    }
    for (int i = 0; i < 4; i++) {
      assertInstanceOf(CommandOutcome.Executed.class, put(follower, "k" + i));
    }
  }

  @Test
  void aReadThatSkipsTheApplyThreadSeesEveryAcknowledgedWrite() throws Exception {
    ReadReply passing =
        new ReadReply() {
          @Override
          public boolean passesViewOn() {
            return true;
          }

          @Override
          public void ready(View view) {
            answers.add(view.revision());
          }

          @Override
          public void failed(EtcdError error) {
            answers.add(error);
          }
        };
    for (int i = 0; i < 90; i++) {
      assertInstanceOf(CommandOutcome.Executed.class, put(i % 3, "k" + i));
      cluster.replica(i / 3 % 3).reads().linearize(passing);
      assertEquals(i + 2L, answer());
    }
  }

  @Test
  void aReadIsAskedAgainWhenTheAnswerWasLost() throws Exception {
    int follower = follower();
    long leaderId = cluster.ids.get(cluster.leader());
    cluster.network.cut(cluster.ids.get(follower), leaderId);
    cluster.replica(follower).reads().linearize(heard);
    cluster.turns(300);
    assertTrue(answers.isEmpty());
    cluster.network.heal();
    assertEquals(1L, answer());
  }

  @Test
  void aReadWithoutAnAnswerIsGivenUpAndNotServed() throws Exception {
    int follower = follower();
    long leaderId = cluster.ids.get(cluster.leader());
    cluster.network.cut(cluster.ids.get(follower), leaderId);
    cluster.replica(follower).reads().linearize(heard);
    assertInstanceOf(EtcdError.class, answer());
  }

  @Test
  void aWriteThatTheOldLeaderTookWithItIsProposedAgainAsSoonAsThatIsSure() throws Exception {
    int old = cluster.leader();
    int follower = follower();
    cluster.crash(old);
    long beforeNanos = cluster.machine(follower).environment.clock().nanoTime();
    cluster.put(follower, "k", answers::add);
    assertInstanceOf(CommandOutcome.Executed.class, answer());
    long waitedNanos = cluster.machine(follower).environment.clock().nanoTime() - beforeNanos;
    assertTrue(waitedNanos < 5_000_000_000L, "waited " + waitedNanos);
    assertEquals(2, cluster.replica(follower).reads().view().revision());
  }

  @Test
  void leadershipMovesToTheMemberThatWasAskedForWithinOneTerm() throws Exception {
    int target = follower();
    long term = cluster.replica(target).cluster().status().term();
    cluster
        .replica(cluster.leader())
        .membership()
        .moveLeader(cluster.ids.get(target), failure -> answers.add(String.valueOf(failure)));
    assertEquals("null", answer());
    cluster.turnUntil(() -> cluster.leader() == target, "the target leads");
    assertEquals(term + 1, cluster.replica(target).cluster().status().term());
  }

  @Test
  void aFollowerCannotMoveLeadership() throws Exception {
    cluster
        .replica(follower())
        .membership()
        .moveLeader(cluster.ids.get(follower()), failure -> answers.add(failure));
    assertEquals(EtcdError.NOT_LEADER, answer());
  }

  @Test
  void aLeaderThatStopsHandsOverFirst() throws Exception {
    int old = cluster.leader();
    long term = cluster.replica(old).cluster().status().term();
    CompletableFuture<Void> done = cluster.machine(old).member.transferLeadership();
    cluster.turnUntil(done::isDone, "somebody else leads");
    cluster.turnUntil(cluster::isUnited, "all follow");
    assertNotEquals(old, cluster.leader());
    assertEquals(term + 1, cluster.replica(old).cluster().status().term());
  }

  @Test
  void aFollowerRenewsLeasesThroughTheLeader() throws Exception {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(5).setTTL(10).build();
    cluster
        .replica(follower())
        .writes()
        .propose(CommandKind.LEASE_GRANT, grant.toByteArray(), answers::add);
    assertInstanceOf(CommandOutcome.LeaseGranted.class, answer());
    cluster.replica(follower()).leases().keepAlive(5, heard);
    assertEquals(10L, answer());
    cluster.replica(follower()).leases().timeToLive(5, false, heard);
    assertNotEquals(-1L, answer());
  }

  @Test
  void theLeaderForgetsAndEveryMemberFollows() throws Exception {
    long seed = 20_261_121L;
    SimulatedCluster cluster = new SimulatedCluster(seed, 3);
    for (int i = 0; i < 3; i++) {
      SimulatedMember machine = cluster.machine(i);
      machine.nodeConfig =
          machine.nodeConfig.withMaintenance(
              new AutoCompaction.Periodic(Duration.ofSeconds(20)), 0, MaintenanceConfig.DEFAULT);
    }
    cluster.start().turnUntil(cluster::isUnited, "a leader; seed " + seed);
    int[] answered = {0};
    for (int i = 0; i < 20; i++) {
      byte[] put = SimulatedMember.put("key", "value " + i).toByteArray();
      cluster
          .replica(cluster.leader())
          .writes()
          .propose(CommandKind.PUT, put, outcome -> answered[0]++);
    }
    cluster.turnUntil(() -> answered[0] == 20, "all puts answered; seed " + seed);
    cluster.turnUntil(
        () -> {
          for (int i = 0; i < 3; i++) {
            if (cluster.replica(i).reads().view().compactRevision() < 21) {
              return false;
            }
          }
          return true;
        },
        "the first 20 revisions are forgotten everywhere; seed " + seed);
    assertEquals(1, cluster.replica(0).reads().view().keyCount());
  }
}
