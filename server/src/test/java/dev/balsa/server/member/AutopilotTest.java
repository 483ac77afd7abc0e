package dev.balsa.server.member;

import static dev.balsa.server.member.ManagedCluster.OBSERVER_TIMEOUT;
import static dev.balsa.server.member.ManagedCluster.SECOND;
import static dev.balsa.server.member.ManagedCluster.VOTER_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that manages its own membership, with real members in simulated time. */
class AutopilotTest {

  private static Set<Integer> swapped(int out, int in) {
    Set<Integer> voters = new TreeSet<>(Set.of(0, 1, 2, in));
    voters.remove(out);
    return voters;
  }

  @Test
  void itIsSwitchedOnWhenTheLastVoterOptsInAndOffWhenTheLastOptsOut() throws Exception {
    ManagedCluster cluster = new ManagedCluster(1, 3, 3, false);
    cluster.configure(2, AutopilotConfig.OFF);
    cluster.sim.start().agree();
    cluster.sim.pass(3 * SECOND);
    assertEquals(AutopilotState.OFF, cluster.state());
    var admit = new MemberChange.Admit(99, "new", List.of("http://new:2380"), "", false);
    assertEquals(
        new CommandOutcome.Failed(EtcdError.NOT_CAPABLE),
        cluster.call(reply -> cluster.leader().membership().changeMembers(admit, reply)));

    cluster.sim.crash(2);
    cluster.configure(2, new AutopilotConfig(true, 3, VOTER_TIMEOUT, false));
    assertEquals(3, cluster.start().state().voters());

    for (int i = 0; i < 3; i++) {
      assertTrue(cluster.state().enabled());
      cluster.stop(Set.of(i));
      cluster.configure(i, AutopilotConfig.OFF);
      cluster.sim.start().agree();
    }
    cluster.sim.turnUntil(() -> cluster.state().equals(AutopilotState.OFF), "it is off");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aLostLeaderIsSwappedSoonAfterTheTimeoutAndReturnsAsAnObserver(long seed) throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(seed, 1);
    int lost = cluster.sim.leader();
    long since = cluster.nowNanos(3);
    cluster.sim.crash(lost);
    cluster.awaitVoters(swapped(lost, 3));
    long took = cluster.nowNanos(3) - since;
    assertTrue(took >= VOTER_TIMEOUT && took <= VOTER_TIMEOUT + 5 * SECOND, took + " ns");

    cluster.sim.start().agree();
    assertEquals(Set.of(lost), cluster.observers());
    cluster.write(lost);
  }

  @Test
  void aLostVoterKeepsItsVoteUntilThereIsASuccessorAndIsRemovedLater() throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(3, 0);
    int lost = (cluster.sim.leader() + 1) % 3;
    cluster.sim.crash(lost);
    cluster.sim.pass(OBSERVER_TIMEOUT);
    assertEquals(Set.of(0, 1, 2), cluster.voters());
    assertEquals(
        "a new member: voter %x (m%d) was unreachable for --balsa-voter-timeout"
            .formatted(10 + lost, lost),
        cluster.leader().membership().waitingFor());

    cluster.awaitVoters(swapped(lost, cluster.admit("new")));
    cluster.sim.turnUntil(() -> cluster.observers().isEmpty(), "the lost member is removed");
    assertTrue(cluster.state().wasRemovedAutomatically(10 + lost));
  }

  @Test
  void anEmptyMemberReplacesItsLostSelfBeforeTheTimeout() throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(4, 0);
    int leader = cluster.sim.leader();
    int lost = (leader + 1) % 3;
    long since = cluster.nowNanos(leader);
    cluster.sim.crash(lost);
    cluster.awaitVoters(swapped(lost, cluster.admit("m" + lost)));
    cluster.sim.turnUntil(() -> cluster.observers().isEmpty(), "the lost self is removed");
    assertTrue(cluster.nowNanos(leader) - since < VOTER_TIMEOUT);
  }

  @Test
  void aNamesakeDoesNotReplaceAMemberThatRuns() throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(5, 0);
    int namesake = cluster.admit("m1");
    cluster.sim.pass(4 * SECOND);
    assertEquals(Set.of(0, 1, 2), cluster.voters());
    assertEquals(Set.of(namesake), cluster.observers());
    assertFalse(cluster.state().profile(11).replaced());
  }

  @Test
  void theNumberOfVotersFollowsTheSettingUnlessItIsPaused() throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(6, 2);
    cluster.call(reply -> cluster.sim.replica(3).membership().setPaused(true, reply));
    cluster.call(reply -> cluster.sim.replica(3).membership().setVoters(5, reply));
    cluster.sim.pass(4 * SECOND);
    assertEquals(Set.of(0, 1, 2), cluster.voters());
    cluster.call(reply -> cluster.leader().membership().setPaused(false, reply));
    cluster.awaitVoters(Set.of(0, 1, 2, 3, 4));
    cluster.call(reply -> cluster.leader().membership().setVoters(1, reply));
    cluster.awaitVoters(Set.of(cluster.sim.leader()));
    cluster.write(4);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void fourOfSevenMayStopAtOnceEvenAllVoters(long seed) throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(seed, 4);
    cluster.stop(Set.of(0, 1, 2, 3));
    assertEquals(Set.of(4, 5, 6), cluster.voters());
    for (int i = 4; i < 7; i++) { // they must not need the old voters after a restart either
      cluster.sim.crash(i);
    }
    for (int i = 4; i < 7; i++) {
      cluster.sim.boot(i);
    }
    cluster.write(4);
  }

  @Test
  void aStoppingVoterWaitsForOthersThatStallForSomeSeconds() throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(11, 1);
    int stopping = (cluster.sim.leader() + 1) % 3;
    List<Integer> others = List.of((stopping + 1) % 3, (stopping + 2) % 3);
    others.forEach(cluster.sim::pause);
    var retired = cluster.sim.machine(stopping).member.retire();
    long since = cluster.nowNanos(3);
    cluster.sim.turnUntil(() -> cluster.nowNanos(3) - since > 7 * SECOND, "the stall ends");
    others.forEach(cluster.sim::goOn);
    cluster.sim.turnUntil(retired::isDone, "the handover");
    assertEquals(swapped(stopping, 3), cluster.voters());
  }

  @Test
  void theOnlyVoterHandsTheClusterToAnObserver() throws Exception {
    ManagedCluster cluster = new ManagedCluster(7, 1, 1, false).start();
    int next = cluster.admit("next");
    cluster.stop(Set.of(0));
    assertEquals(Set.of(next), cluster.voters());
    cluster.write(next);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void membersWithTemporaryDataLeaveSoThatTheLastKeepsAQuorum(long seed) throws Exception {
    ManagedCluster cluster = new ManagedCluster(seed, 3, 3, true).start();
    int last = (cluster.sim.leader() + 1) % 3;
    cluster.stop(Set.of((last + 1) % 3, (last + 2) % 3));
    assertEquals(Set.of(last), cluster.voters());
    assertEquals(Set.of(), cluster.observers());
    cluster.write(last);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allMembersMayStopAtOnceWithoutWaitingForATimeout(boolean ephemeral) throws Exception {
    ManagedCluster cluster = new ManagedCluster(8, 3, 3, ephemeral).start();
    int leader = cluster.sim.leader();
    long since = cluster.nowNanos(leader);
    cluster.stop(Set.of(0, 1, 2));
    assertTrue(cluster.nowNanos(leader) - since < 4 * SECOND);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aSwapEndsAlthoughAllMembersCrashInTheMiddleOfIt(long seed) throws Exception {
    ManagedCluster cluster = swapping(seed);
    Set<Integer> voters = cluster.voters();
    voters.forEach(cluster.sim::crash);
    cluster.sim.start();
    cluster.sim.turnUntil(() -> cluster.voters().size() == 3, "a leader");
    cluster.write(3);
    cluster.sim.agree();
    assertFalse(cluster.state().isSwapping());
    assertEquals(3, cluster.voters().size());
  }

  @Test
  void aSnapshotCarriesASwapInProgress() throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(10, 2);
    int leader = cluster.sim.leader();
    cluster.sim.crash(4);
    for (int i = 0; i < 30; i++) {
      cluster.write(leader);
    }
    cluster.sim.crash((leader + 1) % 3);
    cluster.sim.turnUntil(() -> cluster.state().isSwapping(), "a swap");
    cluster.sim.crash((leader + 2) % 3); // the swap cannot end without it
    int sent = cluster.snapshotsSent();
    cluster.sim.boot(4);
    cluster.sim.turnUntil(
        () -> cluster.sim.replica(4).cluster().autopilot().isSwapping(), "the swap arrives");
    assertTrue(cluster.snapshotsSent() > sent);
    assertEquals(-1, cluster.sim.replica(4).membership().clusterStatus().getFailuresTolerated());

    cluster.sim.crash(4);
    cluster.sim.start().agree();
    cluster.awaitVoters(swapped((leader + 1) % 3, 3));
    cluster.write(4);
  }

  @Test
  void aForcedNewClusterEndsASwapAndLetsTheOthersJoinAgain() throws Exception {
    ManagedCluster cluster = swapping(9);
    int survivor = cluster.sim.leader();
    for (int i : cluster.voters()) {
      cluster.sim.machine(i).shutDown();
      cluster.sim.crash(i);
    }
    cluster.sim.machine(survivor).membership =
        new MemberConfig.Membership(true, 1, true, List.of());
    cluster.configure(survivor, new AutopilotConfig(true, 3, VOTER_TIMEOUT, false));
    cluster.sim.boot(survivor);
    cluster.awaitVoters(Set.of(survivor));
    cluster.write(survivor);
    assertEquals(3, cluster.state().removedAutomatically().size());
  }

  /** A cluster whose leader has just entered a joint configuration. */
  private static ManagedCluster swapping(long seed) throws Exception {
    ManagedCluster cluster = ManagedCluster.ofThree(seed, 1);
    cluster.sim.crash((cluster.sim.leader() + 1) % 3);
    cluster.sim.turnUntil(() -> cluster.state().isSwapping(), "a swap");
    return cluster;
  }
}
