package dev.balsa.server.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What clients notice of a change of leader: no command is applied twice, and no client waits for
 * long.
 */
class LeaderChangeTest {

  private static final long ELECTION_NANOS = 1_000_000_000L;

  private final List<Object> answers = new ArrayList<>();
  private final RecordedReplies heard = new RecordedReplies(answers);

  private static SimulatedCluster formed(long seed) throws Exception {
    return SimulatedCluster.formed(seed, 3);
  }

  private static long versionOf(SimulatedCluster cluster, int at, String key) {
    var kvs =
        cluster
            .replica(at)
            .reads()
            .view()
            .range(Op.Range.of(KeyRange.single(key.getBytes(UTF_8)), 0))
            .kvs();
    return kvs.isEmpty() ? 0 : kvs.get(0).version();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void whileLeadershipMovesToAndFroNoWriteIsRefusedLostOrDoneTwice(long seed) throws Exception {
    SimulatedCluster cluster = formed(seed);
    TreeMap<String, CommandOutcome> outcomes = new TreeMap<>();
    int proposed = 0;
    for (int move = 0; move < 6; move++) {
      int leader = cluster.leader();
      long target = cluster.ids.get((leader + 1 + move % 2) % 3);
      cluster.replica(leader).membership().moveLeader(target, failure -> {});
      for (int i = 0; i < 30; i++) {
        String key = "k" + proposed++;
        cluster.put(proposed % 3, key, outcome -> outcomes.put(key, outcome));
        cluster.turns(5);
      }
      cluster.turnUntil(cluster::isUnited, "one leader");
    }
    int all = proposed;
    cluster.turnUntil(() -> outcomes.size() == all && cluster.isEven(), "all answers");
    for (Map.Entry<String, CommandOutcome> each : outcomes.entrySet()) {
      assertInstanceOf(CommandOutcome.Executed.class, each.getValue(), "seed " + seed + " " + each);
      assertEquals(1, versionOf(cluster, 0, each.getKey()), "seed " + seed + " " + each);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
  void whenTheLeaderDiesWritesSucceedAgainWithinOneAndAHalfElectionTimeouts(long seed)
      throws Exception {
    SimulatedCluster cluster = formed(seed);
    cluster.stepNanos = 10_000_000L; // the network and the disks are fast compared to the timeout
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).timeStandsStill = true; // all clocks run at the same speed
    }
    cluster.turns(2_000);
    int old = cluster.leader();
    int[] survivors = {(old + 1) % 3, (old + 2) % 3};
    cluster.crash(old);
    long diedNanos = nanos(cluster, survivors[0]);
    List<CommandOutcome> done = new ArrayList<>();
    while (done.stream().noneMatch(CommandOutcome.Executed.class::isInstance)) {
      for (int at : survivors) {
        cluster.put(at, "k", done::add);
      }
      cluster.turns(10);
    }
    long gapNanos = nanos(cluster, survivors[0]) - diedNanos;
    assertTrue(gapNanos <= ELECTION_NANOS * 3 / 2, "seed " + seed + " gap " + gapNanos);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void writesThroughOtherMembersSucceedOnceWhenTheLeaderStopsRightAfterItsTransfer(long seed)
      throws Exception {
    SimulatedCluster cluster = formed(seed);
    cluster.pass(ELECTION_NANOS / 4);
    int old = cluster.leader();
    int survivor = (old + 1) % 3;
    List<Object> transferred = new ArrayList<>();
    cluster.replica(old).membership().moveLeader(0, transferred::add);
    int proposed = 0;
    while (transferred.isEmpty()) {
      cluster.put((old + 1 + proposed % 2) % 3, "k" + proposed++, answers::add);
      cluster.turns(3);
    }
    cluster.crash(old);

    assertEachAppliedOnce(cluster, survivor, proposed);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void writesThatADeposedLeaderCouldNotCommitAreProposedAgain(long seed) throws Exception {
    SimulatedCluster cluster = formed(seed);
    int old = cluster.leader();
    for (long other : cluster.ids) {
      cluster.network.cut(cluster.ids.get(old), other);
    }
    for (int i = 0; i < 5; i++) {
      cluster.put(old, "k" + i, answers::add);
    }
    cluster.turnUntil(() -> cluster.leader() >= 0 && cluster.leader() != old, "another leader");
    cluster.network.heal();

    assertEachAppliedOnce(cluster, old, 5);
  }

  private void assertEachAppliedOnce(SimulatedCluster cluster, int at, int count) throws Exception {
    cluster.turnUntil(() -> answers.size() == count, "all answers");
    cluster.pass(ELECTION_NANOS);
    for (int i = 0; i < count; i++) {
      assertInstanceOf(CommandOutcome.Executed.class, answers.get(i), answers::toString);
      assertEquals(1, versionOf(cluster, at, "k" + i));
    }
  }

  @Test
  void aWriteForwardedToALeaderOfAnOlderReleaseIsNotProposedAgain() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(7, 3);
    cluster.network.olderLeader = true;
    cluster.start().agree();
    int follower = (cluster.leader() + 1) % 3;
    cluster.crash(cluster.leader());
    cluster.put(follower, "k", answers::add);
    cluster.turnUntil(() -> !answers.isEmpty(), "an answer");
    assertEquals(List.of(new CommandOutcome.Failed(EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL)), answers);
  }

  private static long nanos(SimulatedCluster cluster, int at) {
    return cluster.machine(at).environment.clock().nanoTime();
  }

  @Test
  void aWriteWithoutALeaderWaitsForOneAndSucceeds() throws Exception {
    SimulatedCluster cluster = formed(7);
    int old = cluster.leader();
    int follower = (old + 1) % 3;
    cluster.crash(old);
    cluster.turnUntil(() -> !cluster.replica(follower).cluster().status().hasLeader(), "no leader");
    cluster.put(follower, "k", answers::add);
    cluster.turnUntil(() -> !answers.isEmpty(), "an answer");
    assertInstanceOf(CommandOutcome.Executed.class, answers.get(0));
  }

  @Test
  void aReadWithoutALeaderWaitsForOneAndSucceeds() throws Exception {
    SimulatedCluster cluster = formed(7);
    int old = cluster.leader();
    int follower = (old + 1) % 3;
    cluster.replica(follower).reads().linearize(heard);
    cluster.crash(old);
    cluster.turnUntil(() -> !cluster.replica(follower).cluster().status().hasLeader(), "no leader");
    cluster.replica(follower).reads().linearize(heard);
    cluster.turnUntil(() -> answers.size() == 2, "answers");
    assertEquals(List.of(1L, 1L), answers);
  }

  @Test
  void withoutAMajorityWritesAndReadsEndWithTheRequestTimeout() throws Exception {
    SimulatedCluster cluster = formed(7);
    cluster.crash((cluster.leader() + 1) % 3);
    cluster.crash((cluster.leader() + 2) % 3);
    int left = cluster.leader();
    cluster.turnUntil(() -> !cluster.replica(left).cluster().status().hasLeader(), "no leader");
    cluster.put(left, "k", answers::add);
    cluster.replica(left).reads().linearize(heard);
    long sinceNanos = nanos(cluster, left);
    cluster.turnUntil(() -> answers.size() == 2, "answers");
    assertTrue(answers.contains(new CommandOutcome.Failed(EtcdError.TIMEOUT)), answers::toString);
    assertTrue(answers.contains(EtcdError.TIMEOUT), answers::toString);
    long waitedNanos = nanos(cluster, left) - sinceNanos;
    assertTrue(waitedNanos >= 7_000_000_000L && waitedNanos < 8_000_000_000L, "" + waitedNanos);
  }
}
