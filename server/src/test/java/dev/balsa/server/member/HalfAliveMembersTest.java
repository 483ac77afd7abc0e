package dev.balsa.server.member;

import static dev.balsa.server.member.ManagedCluster.SECOND;
import static dev.balsa.server.member.ManagedCluster.VOTER_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that hang, are slow or keep crashing, under a write load in simulated time. */
class HalfAliveMembersTest {

  private static final String LOG = "balsa-wal";
  private static final long STEP = 100_000_000L;

  /** For how many steps each member's log is blocked before it runs for one. */
  private final Map<Integer, Integer> slowDisks = new TreeMap<>();

  private ManagedCluster managed;
  private SimulatedCluster sim;
  private long steps;

  private void startManaged(int observers) throws Exception {
    managed = ManagedCluster.ofThree(66, observers);
    sim = managed.sim;
    warmUp();
  }

  private void startPlain(int... priorities) throws Exception {
    sim = new SimulatedCluster(66, 3);
    for (int i = 0; i < priorities.length; i++) {
      var config = AutopilotConfig.OFF.withLeaderPriority(priorities[i]);
      sim.machine(i).membership = sim.machine(i).membership.managing(config);
    }
    sim.start().agree();
    warmUp();
  }

  /** From now on all clocks run at the same pace, and a healthy log write takes milliseconds. */
  private void warmUp() throws Exception {
    sim.stepNanos = 20_000_000L;
    for (int i = 0; i < sim.size(); i++) {
      sim.machine(i).timeStandsStill = true;
    }
    run(4);
  }

  /** One write, and a tenth of a second. */
  private void step() throws Exception {
    steps++;
    slowDisks.forEach(
        (i, blocked) ->
            sim.machine(i).environment.stalledAgent = steps % (blocked + 1) == 0 ? null : LOG);
    if (sim.leader() >= 0) {
      sim.put(sim.leader(), "k", outcome -> {});
    }
    long end = now() + STEP;
    sim.turnUntil(() -> now() >= end, "time passes");
  }

  private long now() {
    return sim.machine(sim.size() - 1).environment.clock().nanoTime();
  }

  private void run(int seconds) throws Exception {
    for (long end = now() + seconds * SECOND; now() < end; ) {
      step();
    }
  }

  private void within(int seconds, String what, BooleanSupplier condition) throws Exception {
    for (long end = now() + seconds * SECOND; !condition.getAsBoolean(); step()) {
      assertTrue(now() < end, () -> "never: " + what + "\n" + status(0));
    }
  }

  private ClusterStatus status(int at) {
    return sim.replica(at).membership().clusterStatus();
  }

  private String health(int of, int at) {
    return status(at).getMembersList().stream()
        .filter(member -> member.getId() == sim.ids.get(of))
        .findFirst()
        .orElseThrow()
        .getHealth();
  }

  private boolean allSay(int of, String health, int tolerated) {
    for (int at = 0; at < sim.size(); at++) {
      if (!health(of, at).equals(health) || status(at).getFailuresTolerated() != tolerated) {
        return false;
      }
    }
    return true;
  }

  private long term() {
    return sim.replica(0).cluster().status().term();
  }

  private int follower() {
    return (sim.leader() + 1) % 3;
  }

  private boolean hasLostItsVote(int member) {
    Set<Integer> others = new TreeSet<>(Set.of(0, 1, 2, 3));
    others.remove(member);
    return managed.voters().equals(others) && !managed.state().isSwapping();
  }

  private void heal(int member) {
    slowDisks.remove(member);
    sim.machine(member).environment.stalledAgent = null;
  }

  @ParameterizedTest
  @CsvSource({"balsa-wal, stalled, 5", "balsa-apply, lagging, 8"})
  void aFollowerThatHangsIsLostInEveryStatusAndThenLosesItsVote(
      String agent, String health, int seconds) throws Exception {
    startManaged(1);
    int hung = follower();
    long since = now();
    sim.machine(hung).environment.stalledAgent = agent;
    within(seconds, "all know", () -> allSay(hung, health, 0));
    within(12, "the vote moves", () -> hasLostItsVote(hung));
    assertTrue(now() - since >= VOTER_TIMEOUT);
    assertEquals(1, status(sim.leader()).getFailuresTolerated());

    heal(hung);
    within(6, "it recovers", () -> allSay(hung, "healthy", 1));
  }

  @Test
  void withoutJoinAHungFollowerKeepsItsVoteAndTheNextFailureShowsAsALostQuorum() throws Exception {
    startPlain();
    int leader = sim.leader();
    int hung = follower();
    sim.machine(hung).environment.stalledAgent = LOG;
    within(5, "all know", () -> allSay(hung, "stalled", 0));
    sim.network.leave(sim.ids.get((leader + 2) % 3));
    within(1, "no quorum", () -> status(leader).getFailuresTolerated() == -1);
  }

  @Test
  void aLeaderWhoseDiskHangsStaysStalledAfterTheHandoverUntilItRecovers() throws Exception {
    startPlain();
    int hung = sim.leader();
    sim.machine(hung).environment.stalledAgent = LOG;
    run(10);
    assertNotEquals(hung, sim.leader());
    assertTrue(allSay(hung, "stalled", 0), () -> status(hung).toString());

    heal(hung);
    within(6, "it recovers", () -> allSay(hung, "healthy", 1));
  }

  @Test
  void aFollowerWhoseDiskHangsStaysStalledAcrossAnElectionUntilItIsCutOff() throws Exception {
    startPlain();
    int hung = follower();
    int next = (hung + 1) % 3;
    sim.machine(hung).environment.stalledAgent = LOG;
    run(3);
    sim.replica(sim.leader()).membership().moveLeader(sim.ids.get(next), error -> {});
    run(10);
    assertEquals(next, sim.leader());
    assertTrue(allSay(hung, "stalled", 0), () -> status(hung).toString());

    sim.network.leave(sim.ids.get(hung));
    within(1, "the leader knows", () -> health(hung, next).equals("unreachable"));
  }

  @Test
  void aFollowerThatWorksOnlyForMomentsLosesItsVote() throws Exception {
    startManaged(1);
    int sick = follower();
    slowDisks.put(sick, 80);
    within(40, "the vote moves", () -> hasLostItsVote(sick));
  }

  @ParameterizedTest
  @CsvSource({"8, 2", "1, 8"})
  void aVoterThatKeepsCrashingWithinTheTimeoutLosesItsVote(int down, int up) throws Exception {
    startManaged(1);
    int sick = follower();
    for (int crash = 0; crash < 3; crash++) {
      sim.crash(sick);
      run(down);
      sim.machine(sick).environment.advance(down * SECOND);
      sim.boot(sick);
      run(up);
    }
    assertEquals("flapping", health(sick, 3));
    within(10, "the vote moves", () -> hasLostItsVote(sick));
    within(22, "it has stayed up", () -> allSay(sick, "healthy", 1));
  }

  @Test
  void aMemberThatIsCutOffAgainAndAgainDoesNotBlameTheOthers() throws Exception {
    startPlain(1, 1, 5);
    for (int cut = 0; cut < 4; cut++) {
      for (int other = 0; other < 2; other++) {
        sim.network.cut(sim.ids.get(1), sim.ids.get(2 * other));
      }
      run(1);
      sim.network.heal();
      run(1);
    }
    sim.replica(2).membership().moveLeader(sim.ids.get(1), error -> {});
    within(1, "it leads", () -> sim.leader() == 1);
    run(1);
    assertEquals(List.of("healthy", "healthy"), List.of(health(0, 1), health(2, 1)));
  }

  @Test
  void aSlowLeaderHandsOverAndLeadsAgainOnlyAfterARest() throws Exception {
    startPlain(5, 1, 1);
    within(5, "the preferred member leads", () -> sim.leader() == 0);
    slowDisks.put(0, 4);
    within(10, "the handover", () -> sim.leader() > 0);
    long term = term() + (sim.replica(0).cluster().status().leader() ? 1 : 0);
    within(6, "all know", () -> allSay(0, "slow", 1));

    heal(0);
    run(45);
    assertTrue(allSay(0, "healthy", 1));
    assertEquals(term, term());
    within(20, "it leads again", () -> sim.leader() == 0);
  }

  @Test
  @Tag("extended")
  void priorityDoesNotReturnLeadershipToAMemberThatKeepsPausing() throws Exception {
    startPlain(5, 1, 1);
    within(5, "the preferred member leads", () -> sim.leader() == 0);
    for (int pause = 0; pause < 7; pause++) {
      sim.pause(0);
      run(3);
      sim.goOn(0);
      run(9);
      assertNotEquals(0, sim.leader(), "after pause " + pause);
    }
    within(60, "it leads again once it has stopped pausing", () -> sim.leader() == 0);
  }

  @Test
  void aLeaderThatWasCutOffRestsBeforePriorityReturnsLeadershipToIt() throws Exception {
    startPlain(5, 1, 1);
    within(5, "the preferred member leads", () -> sim.leader() == 0);
    sim.network.cut(sim.ids.get(0), sim.ids.get(1));
    sim.network.cut(sim.ids.get(0), sim.ids.get(2));
    run(3);
    sim.network.heal();
    run(8);
    assertNotEquals(0, sim.leader());
  }

  @Test
  void aLeaderThatAnOperatorHasMovedDoesNotRest() throws Exception {
    startPlain(5, 1, 1);
    within(5, "the preferred member leads", () -> sim.leader() == 0);
    sim.replica(0).membership().moveLeader(sim.ids.get(1), error -> {});
    within(1, "the move", () -> sim.leader() == 1);
    within(6, "it leads again", () -> sim.leader() == 0);
  }

  @Test
  void aSlowLeaderEndsAsAnObserver() throws Exception {
    startManaged(1);
    int slow = sim.leader();
    slowDisks.put(slow, 4);
    within(30, "the vote moves", () -> hasLostItsVote(slow));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 12, 35})
  void leadershipAndVotesStayWhenAllDisksAreSlow(int blockedSteps) throws Exception {
    startManaged(1);
    long term = term();
    for (int i = 0; i < sim.size(); i++) {
      slowDisks.put(i, blockedSteps);
    }
    run(25);
    assertEquals(term, term());
    assertEquals(Set.of(0, 1, 2), managed.voters());
  }

  @Test
  void membersThatAllTakeSecondsForEachBatchAreNeitherLostNorPassLeadershipAround()
      throws Exception {
    startManaged(1);
    long term = term();
    for (int batch = 0; batch < 10; batch++) {
      for (int i = 0; i < sim.size(); i++) {
        sim.machine(i).environment.stalledAgent = "balsa-apply";
      }
      run(2);
      assertTrue(status(3).getMembersList().stream().noneMatch(ClusterStatus.Member::getLost));
      for (int i = 0; i < sim.size(); i++) {
        heal(i);
      }
      step();
    }
    assertEquals(term, term());
    assertEquals(Set.of(0, 1, 2), managed.voters());
  }

  @Test
  void theVoterWithTheHighestPriorityLeadsAndZeroOnlyIfNoOtherCan() throws Exception {
    startPlain(3, 2, 0);
    within(5, "the highest leads", () -> sim.leader() == 0);
    run(3);
    var handedOver = sim.machine(0).member.transferLeadership();
    within(1, "the handover", handedOver::isDone);
    assertEquals(1, sim.leader());
    run(5);
    assertEquals(1, sim.leader(), "a member that is stopping does not get it back");

    sim.crash(0);
    sim.machine(1).environment.stalledAgent = "balsa-apply";
    within(3, "the last resort", () -> sim.leader() == 2);
    sim.boot(0);
    within(8, "the highest leads again", () -> sim.leader() == 0);
  }

  @Test
  void aMemberIsDamagedOnItsOwnWordButNotOnThatOfAnother() throws Exception {
    startManaged(1);
    int leader = sim.leader();
    sim.replica(3).cluster().health().report(sim.ids.get(leader), Condition.DAMAGED, "hearsay");
    sim.replica(3).cluster().health().alarm("disk", "replace the disk");
    run(12);
    assertEquals(leader, sim.leader());
    assertFalse(hasLostItsVote(leader));
    assertEquals("replace the disk", status(follower()).getNotices(0).getText());

    sim.replica(leader).cluster().health().report(sim.ids.get(leader), Condition.DAMAGED, "");
    within(4, "leadership and vote move", () -> hasLostItsVote(leader));
    assertNotEquals(leader, sim.leader());
  }
}
