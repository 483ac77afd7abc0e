package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The last resort when a majority is lost: one member continues alone with its data. */
class ForceNewClusterTest {

  static List<Long> seeds() {
    return new SplittableRandom(20261122).longs(20).boxed().toList();
  }

  private static List<CommandOutcome> put(SimulatedCluster cluster, int at, String key) {
    List<CommandOutcome> outcomes = new ArrayList<>();
    cluster.put(at, key, outcomes::add);
    return outcomes;
  }

  private static boolean isDone(List<CommandOutcome> outcomes) {
    return !outcomes.isEmpty() && outcomes.get(0) instanceof CommandOutcome.Executed;
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void oneMemberOfThreeContinuesAloneWithAllItsData(long seed) throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(seed, 3).start();
    cluster.turnUntil(cluster::isUnited, "one leader");
    int survivor = cluster.random.nextInt(3);
    long lastRevision = 0;
    int writes = 1 + cluster.random.nextInt(40);
    for (int i = 0; i < writes; i++) {
      List<CommandOutcome> outcomes = put(cluster, survivor, "key-" + i);
      cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer");
      if (outcomes.get(0) instanceof CommandOutcome.Executed executed) {
        lastRevision = executed.result().revision();
      }
    }
    put(cluster, survivor, "in flight");
    cluster.turns(cluster.random.nextInt(60));
    for (int i = 0; i < 3; i++) {
      cluster.crash(i);
    }
    SimulatedMember machine = cluster.machine(survivor);
    machine.membership =
        new MemberConfig.Membership(true, 1, true, List.of("http://localhost:2380"));
    cluster.boot(survivor);
    cluster.turnUntil(
        () -> cluster.replica(survivor).cluster().status().leader(), "the survivor leads");
    List<CommandOutcome> again = put(cluster, survivor, "again");
    cluster.turnUntil(() -> isDone(again), "a write succeeds");
    assertAlone(cluster, survivor);
    assertTrue(machine.store.view().compactRevision() > lastRevision + 1, "no revision repeats");
    long shared = machine.member.lastRaise().from();
    assertTrue(shared >= lastRevision, "an acknowledged write is lost");
    // It also starts without the flag, or with it again.
    for (MemberConfig.Membership next :
        List.of(MemberConfig.Membership.DEFAULT, machine.membership)) {
      cluster.crash(survivor);
      machine.membership = next;
      cluster.boot(survivor);
      List<CommandOutcome> more = put(cluster, survivor, "more");
      cluster.turnUntil(() -> isDone(more), "it still serves");
      assertAlone(cluster, survivor);
    }
  }

  @Test
  void aForgottenFlagActsOnlyOnceUntilAStartWithoutIt() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(1, 1).start();
    cluster.turnUntil(cluster::isUnited, "one leader");
    SimulatedMember machine = cluster.machine(0);
    List<Long> raises = new ArrayList<>();
    for (boolean flag : List.of(true, true, true, false, true)) {
      cluster.crash(0);
      machine.membership =
          new MemberConfig.Membership(true, 1, flag, List.of("http://localhost:2380"));
      cluster.boot(0);
      List<CommandOutcome> outcomes = put(cluster, 0, "key");
      cluster.turnUntil(() -> isDone(outcomes), "it serves");
      raises.add(machine.member.lastRaise().index());
    }
    assertEquals(Collections.nCopies(4, raises.get(0)), raises.subList(0, 4));
    assertTrue(raises.get(0) > 0 && raises.get(4) > raises.get(0), raises::toString);
  }

  private static void assertAlone(SimulatedCluster cluster, int survivor) {
    List<MemberInfo> members = cluster.replica(survivor).cluster().members();
    assertEquals(List.of(cluster.ids.get(survivor)), members.stream().map(MemberInfo::id).toList());
  }
}
