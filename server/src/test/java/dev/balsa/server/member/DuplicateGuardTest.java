package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two of five voters are down, and each of the other two works with one copy of the fifth. */
class DuplicateGuardTest {
  private static final int COPIED = 2;

  @ParameterizedTest(name = "seed {0}: refused by member {1}")
  @CsvSource({"1, 0, true", "2, 1, false"})
  void onlyOneOfTwoProcessesStopsWhileTheQuorumNeedsTheirVote(long seed, int refuser, boolean stops)
      throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(seed, 5);
    cluster.crash(3);
    cluster.crash(4);
    long id = cluster.ids.get(COPIED);
    cluster.network.cut(cluster.ids.get(0), id);
    cluster.network.cut(cluster.ids.get(1), id);
    cluster.network.cut(id, cluster.ids.get(refuser));
    cluster.pass(5_000_000_000L);
    assertFalse(cluster.replica(COPIED).cluster().status().hasLeader());
    SimulatedMember copied = cluster.machine(COPIED);

    copied.member.duplicates().refusedBy(cluster.ids.get(refuser), "another process is connected");

    assertEquals(stops, copied.disk.exists(SimulatedMember.WAL.resolve("duplicate-1")));
  }
}
