package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose heartbeats continue while its disk or its state machine is stalled. */
class SlowLeaderTest {

  private final SimulatedCluster cluster = new SimulatedCluster(42, 3);
  private final List<CommandOutcome> outcomes = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"balsa-wal", "balsa-apply"})
  void handsLeadershipOverOnceAndWritesGoOn(String agent) throws Exception {
    cluster.start();
    cluster.turnUntil(
        () ->
            cluster.isUnited()
                && cluster.isEven()
                && cluster.replica(0).cluster().members().size() == 3,
        "agreement");
    cluster.turns(2_000);
    int old = cluster.leader();
    long term = cluster.replica(old).cluster().status().term();
    cluster.machine(old).environment.stalledAgent = agent;
    cluster.put(old, "stalled", outcomes::add);
    cluster.turnUntil(() -> cluster.leader() >= 0 && cluster.leader() != old, "another leader");
    int next = cluster.leader();
    assertEquals(term + 1, cluster.replica(next).cluster().status().term());
    outcomes.clear();
    cluster.put(next, "k", outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer");
    assertInstanceOf(CommandOutcome.Executed.class, outcomes.get(0));
    cluster.machine(old).environment.stalledAgent = null;
    cluster.turnUntil(() -> cluster.isUnited() && cluster.isEven(), "agreement");
    assertNotEquals(old, cluster.leader());
  }
}
