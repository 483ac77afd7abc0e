package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.balsa.api.LeaseCheckpoint;
import dev.balsa.api.LeaseCheckpointRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A lease keeps its time when leaders change and members restart. */
class LeaseTimeTest {

  private static final long ID = 7;
  private static final long SECOND = 1_000_000_000L;
  private static final long STEP = SECOND / 20;

  /** Without a checkpoint for four seconds; the rest is for the change of leader and the scans. */
  private static final long MOST_LATE = 7 * SECOND;

  private SimulatedCluster cluster;

  /** The time that has passed in {@link #pass}, and the part of it with a leader. */
  private long passed;

  private long led;

  static List<Long> seeds() {
    return new SplittableRandom(Long.getLong("balsa.seed", 65))
        .longs(Integer.getInteger("balsa.seeds", 1))
        .boxed()
        .toList();
  }

  private void form(long seed, int size) throws Exception {
    cluster = SimulatedCluster.formed(seed, size);
    cluster.turnUntil(() -> leader().cluster().has(ClusterFeature.LEASE_CHECKPOINTS), "the format");
  }

  private MemberApi leader() {
    return cluster.replica(cluster.leader());
  }

  private long now(int member) {
    return cluster.machine(member).environment.clock().nanoTime();
  }

  private void call(CommandKind kind, byte[] body) throws Exception {
    List<CommandOutcome> heard = new ArrayList<>();
    leader().writes().propose(kind, body, heard::add);
    cluster.turnUntil(() -> !heard.isEmpty() && cluster.isEven(), "an answer to " + kind);
    assertFalse(heard.get(0) instanceof CommandOutcome.Failed, heard::toString);
  }

  private void grant(long id, long ttlSeconds) throws Exception {
    MessageLite grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build();
    call(CommandKind.LEASE_GRANT, grant.toByteArray());
  }

  private Object renew() throws Exception {
    List<Object> heard = new ArrayList<>();
    leader().leases().keepAlive(ID, new RecordedReplies(heard));
    cluster.turnUntil(() -> !heard.isEmpty(), "an answer to the renewal");
    return heard.get(0);
  }

  private long secondsLeft() throws Exception {
    List<Object> heard = new ArrayList<>();
    leader().leases().timeToLive(ID, false, new RecordedReplies(heard));
    cluster.turnUntil(() -> !heard.isEmpty(), "the time to live");
    return assertInstanceOf(Long.class, heard.get(0));
  }

  /** Whether a leader has applied an entry of its own. */
  private boolean hasLeader() {
    return cluster.leader() >= 0
        && leader().reads().view().appliedTerm() == leader().cluster().status().term();
  }

  /** Whether the lease exists, as far as the leader has applied the log. */
  private boolean exists() {
    int leader = cluster.leader();
    return leader < 0
        || !cluster.machine(leader).isReady()
        || cluster.machine(leader).store.leases().contains(ID);
  }

  /** Lets time pass, until the lease is gone at the latest. All members must be running. */
  private void pass(long nanos) throws Exception {
    for (long end = passed + nanos; passed < end && exists(); ) {
      long before = now(0);
      boolean hadLeader = hasLeader();
      cluster.pass(STEP);
      passed += now(0) - before;
      led += hadLeader && hasLeader() ? now(0) - before : 0;
    }
  }

  private void restartLeader() throws Exception {
    cluster.crash(cluster.leader());
    cluster.start();
    awaitLeader();
  }

  private void restartAll() throws Exception {
    for (int i = 0; i < cluster.size(); i++) {
      cluster.crash(i);
    }
    cluster.start();
    awaitLeader();
  }

  private void awaitLeader() throws Exception {
    while (cluster.leader() < 0 || !cluster.machine(cluster.leader()).isReady()) {
      pass(STEP);
    }
  }

  private void moveLeader() throws Exception {
    var unused = cluster.machine(cluster.leader()).member.transferLeadership();
    pass(STEP);
    awaitLeader();
  }

  private interface Disruption {
    void run() throws Exception;
  }

  private void expiresInTime(long everyNanos, Disruption disruption) throws Exception {
    long start = now(0);
    grant(ID, 30);
    passed = now(0) - start;
    for (pass(everyNanos); exists(); pass(everyNanos)) {
      assertTrue(led <= 30 * SECOND + MOST_LATE, () -> "still there after " + led + " ns");
      disruption.run();
    }
    assertTrue(passed >= 30 * SECOND, () -> "expired after " + passed + " ns");
    assertTrue(led <= 30 * SECOND + MOST_LATE, () -> "expired after " + led + " ns");
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseExpiresInTimeHoweverOftenLeadershipMoves(long seed) throws Exception {
    form(seed, 3);
    expiresInTime(SECOND / 2, this::moveLeader);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseExpiresInTimeWhileLeadersCrash(long seed) throws Exception {
    form(seed, 3);
    expiresInTime(3 * SECOND, this::restartLeader);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseExpiresInTimeWhileTheWholeClusterCrashes(long seed) throws Exception {
    form(seed, 3);
    expiresInTime(3 * SECOND, this::restartAll);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseExpiresInTimeWhileASingleMemberCrashes(long seed) throws Exception {
    form(seed, 1);
    expiresInTime(2 * SECOND, this::restartAll);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aHolderThatRenewsKeepsItsLeaseThroughEveryKindOfChange(long seed) throws Exception {
    form(seed, 3);
    grant(ID, 15);
    for (Disruption each :
        List.<Disruption>of(this::moveLeader, this::restartLeader, this::restartAll)) {
      for (long wait : List.of(SECOND, 5 * SECOND)) {
        pass(wait);
        each.run();
        pass(wait);
        assertEquals(15L, renew());
      }
    }
  }

  @Test
  void theRenewalOfACheckpointedLeaseSurvivesACrashRightAfterItsAnswer() throws Exception {
    form(1, 3);
    grant(ID, 60);
    pass(20 * SECOND);
    restartAll();
    assertTrue(secondsLeft() < 42);
    assertEquals(60L, renew());
    restartAll();
    assertTrue(secondsLeft() >= 59);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseThatWasRenewedRarelyExpiresInTimeAfterItsLastRenewal(long seed) throws Exception {
    form(seed, 3);
    grant(ID, 30);
    for (int i = 0; i < 3; i++) {
      pass(10 * SECOND);
      long start = now(0);
      assertEquals(30L, renew());
      passed = now(0) - start;
      led = 0;
    }
    restartAll();
    pass(3 * SECOND);
    restartLeader();
    pass(60 * SECOND);
    assertTrue(passed >= 30 * SECOND, () -> "expired after " + passed + " ns");
    assertTrue(led <= 30 * SECOND + MOST_LATE, () -> "expired after " + led + " ns");
  }

  @Test
  void aRareRenewalMovesTheCheckpointAndAFrequentOneRemovesIt() throws Exception {
    form(9, 1);
    grant(ID, 60);
    pass(10 * SECOND);
    long before = cluster.machine(0).store.leases().stamp(ID);
    assertEquals(60L, renew());
    assertEquals(10_000, (double) (cluster.machine(0).store.leases().stamp(ID) - before), 500);
    pass(3 * SECOND);
    assertEquals(60L, renew());
    assertEquals(0, cluster.machine(0).store.leases().stamp(ID));
  }

  @Test
  void aStreamOfRareRenewalsSharesFewEntries() throws Exception {
    form(10, 1);
    for (long id = 1; id <= 400; id++) {
      grant(id, 600);
    }
    pass(10 * SECOND);
    cluster.machine(0).timeStandsStill = true;
    cluster.stepNanos = SECOND / 2_000;
    long index = leader().cluster().status().committedIndex();
    List<Object> heard = new ArrayList<>();
    for (long id = 1; id <= 400; id++) {
      leader().leases().keepAlive(id, new RecordedReplies(heard));
      if (id % 5 == 0) {
        cluster.pass(cluster.stepNanos);
      }
    }
    cluster.turnUntil(() -> heard.size() == 400, "all answers");
    assertEquals(Collections.nCopies(400, 600L), heard);
    long entries = leader().cluster().status().committedIndex() - index;
    assertTrue(entries <= 10, () -> entries + " entries");
  }

  @Test
  void anOutageDoesNotCountAgainstALease() throws Exception {
    form(2, 3);
    grant(ID, 20);
    pass(6 * SECOND);
    int leader = cluster.leader();
    cluster.crash((leader + 1) % 3);
    cluster.crash((leader + 2) % 3);
    cluster.pass(25 * SECOND);
    cluster.start().agree();
    assertEquals(20L, renew());
  }

  @Test
  void leasesThatAreRenewedOftenWriteNothing() throws Exception {
    form(3, 1);
    grant(ID, 10);
    pass(2 * SECOND);
    long index = leader().cluster().status().committedIndex();
    for (int i = 0; i < 4; i++) {
      assertEquals(10L, renew());
      pass(10 * SECOND / 3);
    }
    assertEquals(index, leader().cluster().status().committedIndex());
  }

  @Test
  void idleLeasesShareOneEntryASecond() throws Exception {
    form(4, 1);
    for (long id = 1; id <= 20; id++) {
      grant(id, 600);
    }
    pass(12 * SECOND);
    long index = leader().cluster().status().committedIndex();
    pass(10 * SECOND);
    assertEquals(10, (double) (leader().cluster().status().committedIndex() - index), 2);
  }

  @Test
  void theSessionOfAHolderThatLedEndsWithinASecondOfItsTime() throws Exception {
    form(5, 3);
    grant(ID, 10);
    assertEquals(10L, renew());
    restartLeader();
    led = 0;
    pass(20 * SECOND);
    assertTrue(led < 11_300_000_000L, () -> "expired after " + led + " ns");
  }

  /** The paused leader's successor started the lease's time long before. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaderThatWasReplacedDuringAPauseLeavesARenewalToItsSuccessor(long seed) throws Exception {
    form(seed, 3);
    grant(ID, 30);
    assertEquals(30L, renew());
    int old = cluster.leader();
    cluster.pause(old);
    cluster.turnUntil(() -> cluster.leader() != old, "another leader");
    pass(3 * SECOND);
    List<Object> heard = new ArrayList<>();
    cluster.replica(old).leases().keepAlive(ID, new RecordedReplies(heard));
    cluster.goOn(old);
    cluster.turnUntil(() -> !heard.isEmpty(), "an answer");
    // It refuses unless it has heard of its successor by then.
    assertTrue(heard.equals(List.of(EtcdError.NO_LEADER)) || secondsLeft() >= 29, heard::toString);
  }

  /** An earlier release may have renewed the lease since etcd wrote the checkpoint. */
  @Test
  void aCheckpointOfEtcdIsNotTrustedAndARenewalRemovesIt() throws Exception {
    cluster = ClusterFormatTest.upgraded(6, 3);
    grant(ID, 60);
    LeaseCheckpoint point = LeaseCheckpoint.newBuilder().setID(ID).setRemainingTTL(5).build();
    call(
        CommandKind.LEASE_CHECKPOINT,
        LeaseCheckpointRequest.newBuilder().addCheckpoints(point).build().toByteArray());
    restartLeader();
    assertTrue(secondsLeft() >= 59);
    assertEquals(60L, renew());
    assertEquals(0, cluster.machine(cluster.leader()).store.leases().get(ID).remainingTtlSeconds());
  }

  @Test
  void anUpgradedClusterWritesNothingNewUntilTheUpgradeIsFinished() throws Exception {
    cluster = ClusterFormatTest.upgraded(7, 3);
    grant(ID, 60);
    long index = leader().cluster().status().committedIndex();
    pass(10 * SECOND);
    assertEquals(index, leader().cluster().status().committedIndex());
    assertEquals(0, cluster.machine(cluster.leader()).store.leases().stamp(ID));
    call(CommandKind.RAISE_FORMAT, ClusterFormat.command(ClusterFormat.LATEST));
    pass(SECOND);
    restartAll();
    assertEquals(47, (double) secondsLeft(), 3);
  }

  @Test
  void aLeaderWithoutTheFeatureGateRestartsTheTimeAndStillRemovesCheckpoints() throws Exception {
    form(8, 1);
    grant(ID, 60);
    pass(20 * SECOND);
    SimulatedMember machine = cluster.machine(0);
    NodeConfig usual = machine.nodeConfig;
    MaintenanceConfig off =
        new MaintenanceConfig(
            0, 1_000, 0, false, 0, 0, 0, MaintenanceConfig.SpaceCompaction.NEVER, false);
    machine.nodeConfig = usual.withMaintenance(new AutoCompaction.Off(), 0, off);
    restartAll();
    assertTrue(secondsLeft() >= 59);
    assertEquals(60L, renew());
    machine.nodeConfig = usual;
    restartAll();
    assertTrue(secondsLeft() >= 59);
  }
}
