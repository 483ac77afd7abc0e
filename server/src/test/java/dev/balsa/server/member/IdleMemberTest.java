package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class IdleMemberTest {

  private static final long SECOND = 1_000_000_000L;

  @Test
  void aMemberWithoutPeersWakesTenTimesPerSecond() throws Exception {
    SimulatedMember member = new SimulatedMember(1).start();
    long untilNanos = member.environment.clock().nanoTime() + 10 * SECOND;
    int wakeUps = 0;
    while (member.environment.clock().nanoTime() < untilNanos) {
      member.environment.sleep();
      wakeUps++;
    }
    int counted = wakeUps;
    assertTrue(wakeUps <= 110, () -> counted + " wake-ups in 10 s");
  }

  @Test
  void membersOfAClusterWakeLittleMoreOftenThanForHeartbeats() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(1, 3);
    long untilNanos = cluster.machine(0).environment.clock().nanoTime() + 10 * SECOND;
    int wakeUps = 0;
    for (int next = earliest(cluster); nanoTime(cluster, next) < untilNanos; wakeUps++) {
      cluster.machine(next).environment.sleep();
      cluster.network.step();
      next = earliest(cluster);
    }
    int counted = wakeUps;
    assertTrue(wakeUps <= 3 * 250, () -> counted + " wake-ups of three members in 10 s");
  }

  private static int earliest(SimulatedCluster cluster) {
    int earliest = 0;
    for (int i = 1; i < cluster.size(); i++) {
      earliest = nanoTime(cluster, i) < nanoTime(cluster, earliest) ? i : earliest;
    }
    return earliest;
  }

  private static long nanoTime(SimulatedCluster cluster, int member) {
    return cluster.machine(member).environment.clock().nanoTime();
  }
}
