package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members with different retentions and quotas. */
class ClusterCompactionTest {

  private static final long SECOND = 1_000_000_000L;
  private static final AutoCompaction BRIEF = new AutoCompaction.Periodic(Duration.ofSeconds(1));
  private static final AutoCompaction LONG = new AutoCompaction.Periodic(Duration.ofDays(3));

  private SimulatedCluster cluster;

  private static void set(
      SimulatedMember machine, AutoCompaction retention, SpaceCompaction mode, long quotaBytes) {
    machine.nodeConfig =
        NodeConfig.of(100, 1_000, 20, 100_000, 1 << 20, quotaBytes)
            .withMaintenance(
                retention, 0, new MaintenanceConfig(0, 1_000, 0, false, 0, 0, 0, mode, true));
  }

  private void start(AutoCompaction... retentions) throws Exception {
    cluster = new SimulatedCluster(5, retentions.length);
    for (int i = 0; i < retentions.length; i++) {
      set(cluster.machine(i), retentions[i], SpaceCompaction.NEVER, 0);
    }
    cluster.start().agree();
  }

  private CommandOutcome put(int at, String key, int valueBytes) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    byte[] body = SimulatedMember.put(key, "v".repeat(valueBytes)).toByteArray();
    cluster.replica(at).writes().propose(CommandKind.PUT, body, outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "the put");
    return outcomes.get(0);
  }

  private long compactedAfterAWrite() throws Exception {
    cluster.turnUntil(() -> cluster.leader() >= 0, "a leader");
    assertFalse(put(cluster.leader(), "k", 1) instanceof CommandOutcome.Failed);
    cluster.pass(4 * SECOND);
    return cluster.machine(0).store.view().compactRevision();
  }

  @Test
  void theLongestRetentionHoldsAlsoWhileItsVoterIsAwayAndTheOthersRestart() throws Exception {
    start(BRIEF, BRIEF, LONG);
    assertEquals(-1, compactedAfterAWrite());
    cluster.crash(2);
    for (int i = 0; i < 2; i++) {
      cluster.crash(i);
      cluster.boot(i);
      cluster.pass(5 * SECOND);
    }
    cluster.machine(0).environment.advance(600 * SECOND);
    cluster.machine(1).environment.advance(600 * SECOND);
    cluster.pass(3 * SECOND);
    assertEquals(-1, compactedAfterAWrite());
    set(cluster.machine(2), BRIEF, SpaceCompaction.NEVER, 0);
    cluster.start().agree();
    assertTrue(compactedAfterAWrite() > 0);
  }

  @Test
  void theRetentionOfAVoterThatReturnsLateFromAPowerCutHolds() throws Exception {
    start(BRIEF, BRIEF, LONG);
    assertEquals(-1, compactedAfterAWrite());
    for (int cut = 0; cut < 2; cut++) {
      for (int i = 0; i < 3 - cut; i++) {
        cluster.crash(i);
      }
      cluster.boot(0);
      cluster.boot(1);
      assertEquals(-1, compactedAfterAWrite());
    }
    cluster.machine(0).environment.advance(600 * SECOND);
    cluster.machine(1).environment.advance(600 * SECOND);
    cluster.pass(3 * SECOND);
    assertEquals(-1, compactedAfterAWrite());
    set(cluster.machine(2), BRIEF, SpaceCompaction.NEVER, 0);
    cluster.start().agree();
    assertTrue(compactedAfterAWrite() > 0);
  }

  @Test
  void aVoterThatIsNeverHeardOfDelaysCompactionsByMinutes() throws Exception {
    cluster = new SimulatedCluster(5, 3);
    for (int i = 0; i < 2; i++) {
      set(cluster.machine(i), BRIEF, SpaceCompaction.NEVER, 0);
      cluster.boot(i);
    }
    assertEquals(-1, compactedAfterAWrite());
    cluster.machine(0).environment.advance(300 * SECOND);
    cluster.machine(1).environment.advance(300 * SECOND);
    cluster.pass(3 * SECOND);
    assertTrue(compactedAfterAWrite() > 0);
  }

  @Test
  void aNewLeaderContinuesTheSchedule() throws Exception {
    start(BRIEF, BRIEF, BRIEF);
    long before = compactedAfterAWrite();
    cluster.crash(cluster.leader());
    cluster.start().agree();
    assertTrue(before > 0 && compactedAfterAWrite() > before);
  }

  @Test
  void anObserversSettingsAndQuotaNeitherCostHistoryNorStopWrites() throws Exception {
    start(new AutoCompaction.Off());
    List<CommandOutcome> outcomes = new ArrayList<>();
    var add = new MemberChange.Add(SimulatedMember.info(0, "small").peerUrls(), true, true);
    cluster.replica(0).membership().changeMembers(add, outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "the observer is added");
    long id = ((CommandOutcome.MembersChanged) outcomes.get(0)).memberId();
    SimulatedMember observer = cluster.machine(cluster.addMachine(id, "small"));
    observer.membership = observer.membership.observing(true);
    set(observer, BRIEF, SpaceCompaction.EARLY, 100_000);
    cluster.start().agree();
    for (int i = 0; i < 4; i++) {
      put(0, "rewritten", 50_000);
    }
    assertEquals(-1, compactedAfterAWrite());
    assertEquals(null, cluster.replica(1).writes().quotaError(CommandKind.PUT, new byte[0], 1_000));
  }

  @Test
  void historyGoesForAFollowersQuotaOnlyIfThatMakesRoom() throws Exception {
    cluster = new SimulatedCluster(5, 3);
    for (int i = 0; i < 3; i++) {
      set(cluster.machine(i), new AutoCompaction.Off(), SpaceCompaction.LAST_RESORT, 0);
    }
    cluster.start().agree();
    int small = (cluster.leader() + 1) % 3;
    cluster.crash(small);
    set(cluster.machine(small), new AutoCompaction.Off(), SpaceCompaction.EARLY, 1_000_000);
    cluster.start().agree();
    for (int i = 0; i < 12; i++) {
      put(cluster.leader(), "current/" + i, 50_000);
      put(cluster.leader(), "rewritten", 10);
    }
    assertEquals(-1, compactedAfterAWrite());
    for (int i = 0; i < 6; i++) {
      put(cluster.leader(), "rewritten", 50_000);
    }
    assertTrue(compactedAfterAWrite() > 0);
  }

  /** Leaves a store of a megabyte with current values and history, and has it refuse a write. */
  private void refuse(long costBytes, int currentBytes, int historyBytes) throws Exception {
    cluster = new SimulatedCluster(5, 1);
    set(cluster.machine(0), new AutoCompaction.Off(), SpaceCompaction.EARLY, 1_000_000);
    cluster.start().agree();
    put(0, "current", currentBytes);
    put(0, "rewritten", historyBytes);
    for (int i = 0; i < 30; i++) {
      put(0, "rewritten", 1);
    }
    cluster.pass(4 * SECOND);
    assertEquals(-1, cluster.machine(0).store.view().compactRevision());
    assertNotNull(cluster.replica(0).writes().quotaError(CommandKind.PUT, new byte[0], costBytes));
    cluster.pass(10 * SECOND);
  }

  @Test
  void historyGoesForALargeWriteThatThenFits() throws Exception {
    refuse(650_000, 150_000, 250_000);
    assertNull(cluster.replica(0).writes().quotaError(CommandKind.PUT, new byte[0], 650_000));
  }

  @Test
  void historyStaysIfALargeWriteWouldNotFitWithoutIt() throws Exception {
    refuse(800_000, 300_000, 120_000);
    assertEquals(-1, cluster.machine(0).store.view().compactRevision());
  }
}
