package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AlarmRequest.AlarmAction;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Read replicas in a cluster: their limit, and the removal of those that are gone. */
class ObserversTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT_NANOS = 20 * SECOND;

  private SimulatedCluster cluster;

  /** Whether members refuse changes that could cost the quorum, as they do by default. */
  private boolean isStrict;

  private void form(long seed, int voters) throws Exception {
    form(seed, voters, NodeConfig.of(100, 1_000, 20, 100_000, 1 << 20, 0));
  }

  private void form(long seed, int voters, NodeConfig config) throws Exception {
    cluster = new SimulatedCluster(seed, voters);
    for (int i = 0; i < voters; i++) {
      SimulatedMember machine = cluster.machine(i);
      machine.membership = new MemberConfig.Membership(isStrict, 1, false, List.of());
      machine.nodeConfig =
          config.withMaintenance(
              new AutoCompaction.Off(),
              0,
              new MaintenanceConfig(0, 1_000, 0, false, 0, 0, TIMEOUT_NANOS));
    }
    cluster.start();
    cluster.agree();
  }

  private CommandOutcome ask(MemberChange change) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    cluster.replica(cluster.leader()).membership().changeMembers(change, outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer to " + change);
    return outcomes.get(0);
  }

  private CommandOutcome add(String name, boolean observer) throws Exception {
    return ask(new MemberChange.Add(SimulatedMember.info(0, name).peerUrls(), true, observer));
  }

  private long addObserver(String name) throws Exception {
    return assertInstanceOf(CommandOutcome.MembersChanged.class, add(name, true)).memberId();
  }

  private int startObserver(String name) throws Exception {
    int place = cluster.addMachine(addObserver(name), name);
    SimulatedMember machine = cluster.machine(place);
    machine.membership = machine.membership.observing(true);
    cluster.start();
    cluster.agree();
    return place;
  }

  private List<Long> members() {
    return cluster.replica(cluster.leader()).cluster().members().stream()
        .map(MemberInfo::id)
        .toList();
  }

  private void write(int at) throws Exception {
    assertInstanceOf(CommandOutcome.Executed.class, put(at));
  }

  private CommandOutcome put(int at) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    cluster.put(at, "k", outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer to a put");
    return outcomes.get(0);
  }

  @Test
  void anyNumberOfObserversLeavesTheLimitToLearners() throws Exception {
    form(1, 1);
    for (int i = 0; i < 4; i++) {
      assertTrue(MemberIds.isObserver(addObserver("o" + i)));
    }
    long learner =
        assertInstanceOf(CommandOutcome.MembersChanged.class, add("l1", false)).memberId();
    assertFalse(MemberIds.isObserver(learner));
    assertEquals(new CommandOutcome.Failed(EtcdError.TOO_MANY_LEARNERS), add("l2", false));
    addObserver("o4");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void anObserverThatIsGoneForTooLongIsRemovedAndTheOthersStay(long seed) throws Exception {
    form(seed, 3);
    int stays = startObserver("stays");
    int goes = startObserver("goes");
    write(stays);
    cluster.crash(goes);
    cluster.pass(TIMEOUT_NANOS / 4); // the turns take time, too
    assertEquals(5, members().size());
    cluster.turnUntil(() -> members().size() == 4, "the removal");
    assertTrue(members().contains(cluster.ids.get(stays)));
    assertFalse(members().contains(cluster.ids.get(goes)));
    write(stays);
  }

  private void change(Alarm alarm, AlarmAction action) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    cluster
        .replica(cluster.leader())
        .writes()
        .propose(CommandKind.ALARM, alarm.request(action), outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer to the alarm");
    assertFalse(outcomes.get(0) instanceof CommandOutcome.Failed, outcomes::toString);
  }

  @Test
  void anAbsentObserverStaysUntilATieIsDecided() throws Exception {
    form(15, 3);
    int absent = startObserver("absent");
    change(DamagePolicy.TIE, AlarmAction.ACTIVATE);
    cluster.crash(absent);
    cluster.pass(2 * TIMEOUT_NANOS);
    assertTrue(members().contains(cluster.ids.get(absent)), "it may have the only right value");

    change(DamagePolicy.TIE, AlarmAction.DEACTIVATE);
    cluster.turnUntil(() -> members().size() == 3, "the removal");
  }

  @ParameterizedTest
  @CsvSource({"11, true, true", "12, true, false", "13, false, true", "14, false, false"})
  void anObserverTakesThePlaceOfALostVoterWhicheverChangeComesFirst(
      long seed, boolean leaderIsLost, boolean removedFirst) throws Exception {
    isStrict = true;
    form(seed, 3);
    int observer = startObserver("observer");
    int lost = leaderIsLost ? cluster.leader() : (cluster.leader() + 1) % 3;
    cluster.crash(lost);
    MemberChange promotion = new MemberChange.Promote(cluster.ids.get(observer));
    MemberChange removal = new MemberChange.Remove(cluster.ids.get(lost));
    for (MemberChange change :
        removedFirst ? List.of(removal, promotion) : List.of(promotion, removal)) {
      cluster.turnUntil(() -> cluster.leader() >= 0, "a leader");
      assertInstanceOf(CommandOutcome.MembersChanged.class, ask(change), change::toString);
    }
    write(observer);
    cluster.crash((lost + 1) % 3); // the observer's vote is needed now
    CommandOutcome outcome = put(observer);
    for (int i = 0; i < 5 && outcome instanceof CommandOutcome.Failed; i++) {
      outcome = put(observer); // the first ones may find no leader
    }
    assertInstanceOf(CommandOutcome.Executed.class, outcome);
  }

  /** Members whose logs are short, so that a new one needs a snapshot. */
  private void formWithShortLogs(long seed) throws Exception {
    form(seed, 3, NodeConfig.of(100, 1_000, 10, 1, 1 << 20, 0));
  }

  private void writeManyAt(int member) throws Exception {
    for (int i = 0; i < 40; i++) {
      write(member);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 6, 7})
  void anObserverCatchesUpWithASnapshotOfAnotherObserver(long seed) throws Exception {
    formWithShortLogs(seed);
    int first = startObserver("first");
    int second = startObserver("second");
    cluster.crash(second);
    writeManyAt(0);
    cluster.pass(1_000_000_000L); // only an observer that has caught up is asked
    cluster.network.snapshots.clear();
    cluster.start();
    cluster.agree();
    assertEquals(Set.of(cluster.ids.get(first)), cluster.network.snapshots.keySet());
  }

  @ParameterizedTest
  @ValueSource(longs = {8, 9, 10})
  void theLeaderSendsTheSnapshotIfTheOtherObserverCannot(long seed) throws Exception {
    formWithShortLogs(seed);
    int first = startObserver("first");
    int second = startObserver("second");
    cluster.crash(second);
    writeManyAt(0);
    cluster.network.snapshots.clear();
    cluster.network.cut(cluster.ids.get(first), cluster.ids.get(second));
    cluster.start();
    cluster.agree();
    assertEquals(Set.of(cluster.ids.get(cluster.leader())), cluster.network.snapshots.keySet());
  }

  @Test
  void anObserverThatAnAlarmNamesPassesItsDataToNoOther() throws Exception {
    formWithShortLogs(16);
    int first = startObserver("first");
    int second = startObserver("second");
    cluster.crash(second);
    writeManyAt(0);
    change(new Alarm(cluster.ids.get(first), Alarm.CORRUPT), AlarmAction.ACTIVATE);
    cluster.pass(SECOND);
    cluster.network.snapshots.clear();
    cluster.start();
    cluster.agree();
    assertEquals(Set.of(cluster.ids.get(cluster.leader())), cluster.network.snapshots.keySet());
  }

  @Test
  void withoutAnyOfItsObserversAClusterWritesAsBefore() throws Exception {
    form(4, 1);
    int first = startObserver("o1");
    int second = startObserver("o2");
    int third = startObserver("o3");
    cluster.pause(first);
    cluster.crash(second);
    cluster.crash(third);
    long term = cluster.replica(0).cluster().status().term();
    for (int i = 0; i < 20; i++) {
      write(0);
    }
    cluster.pass(5 * SECOND);
    assertEquals(term, cluster.replica(0).cluster().status().term());
    assertTrue(cluster.replica(0).cluster().status().leader());
  }
}
