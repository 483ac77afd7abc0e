package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstElectionTest {

  private static final long ELECTION_NANOS = 1_000_000_000L;

  /** There is no leader for whose heartbeat they would have to wait. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void membersThatStartTogetherElectALeaderBeforeTheElectionTimeout(long seed) throws Exception {
    long nanos = nanosUntilLeader(new SimulatedCluster(seed, 3));
    assertTrue(nanos < ELECTION_NANOS, "seed " + seed + ": " + nanos + " ns");
  }

  /** {@code --initial-election-tick-advance=false}. */
  @Test
  void onRequestTheyWaitTheWholeTimeout() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(1, 3);
    for (int i = 0; i < cluster.size(); i++) {
      SimulatedMember machine = cluster.machine(i);
      machine.nodeConfig = NodeConfig.of(100, 1_000, false, 50, 20, 1 << 20, 0, "");
    }
    long nanos = nanosUntilLeader(cluster);
    assertTrue(nanos >= ELECTION_NANOS, nanos + " ns");
  }

  private static long nanosUntilLeader(SimulatedCluster cluster) throws Exception {
    cluster.stepNanos = 25_000_000;
    cluster.start();
    long began = cluster.machine(0).environment.clock().nanoTime();
    cluster.turnUntil(cluster::isUnited, "a leader");
    return cluster.machine(0).environment.clock().nanoTime() - began;
  }
}
