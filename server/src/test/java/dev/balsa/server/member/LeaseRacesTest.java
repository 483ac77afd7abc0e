package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What clients are told about their leases while members have applied different parts of the log.
 */
class LeaseRacesTest {

  private static final long ID = 7;
  private static final long TTL_SECONDS = 30;
  private static final long SECOND = 1_000_000_000L;

  static List<Long> seeds() {
    return new SplittableRandom(Long.getLong("balsa.seed", 55))
        .longs(Integer.getInteger("balsa.seeds", 10))
        .boxed()
        .toList();
  }

  private static void grant(MemberApi replica, List<Object> heard) {
    byte[] grant =
        LeaseGrantRequest.newBuilder().setID(ID).setTTL(TTL_SECONDS).build().toByteArray();
    replica.writes().propose(CommandKind.LEASE_GRANT, grant, heard::add);
  }

  private static void renewAndRevoke(MemberApi replica, List<Object> heard) {
    replica.leases().keepAlive(ID, new RecordedReplies(heard));
    byte[] revoke = LeaseRevokeRequest.newBuilder().setID(ID).build().toByteArray();
    replica.writes().propose(CommandKind.LEASE_REVOKE, revoke, heard::add);
  }

  private static SimulatedCluster united(long seed) throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(seed, 3).start();
    cluster.turnUntil(cluster::isUnited, "a leader");
    return cluster;
  }

  /** Clients renew a lease one last time and revoke it right afterwards, without waiting. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void requestsAreDecidedInTheOrderOfTheirArrival(long seed) throws Exception {
    SimulatedMember alone = new SimulatedMember(seed).start();
    SimulatedCluster cluster = united(seed);
    for (int round = 0; round < 10; round++) {
      List<Object> heard = new ArrayList<>();
      grant(alone.member.api(), heard);
      alone.turnUntil(() -> heard.size() == 1, "the grant");
      renewAndRevoke(alone.member.api(), heard);
      alone.turnUntil(() -> heard.size() == 3, "both answers");
      assertEquals(TTL_SECONDS, heard.get(1), "alone");

      List<Object> heardOfThree = new ArrayList<>();
      MemberApi leader = cluster.replica(cluster.leader());
      grant(leader, heardOfThree);
      cluster.turnUntil(() -> heardOfThree.size() == 1, "the grant");
      renewAndRevoke(leader, heardOfThree);
      cluster.turnUntil(() -> heardOfThree.size() == 3, "both answers");
      // The answer to the renewal may wait until the leader is confirmed.
      heardOfThree.removeIf(CommandOutcome.class::isInstance);
      assertEquals(List.of(TTL_SECONDS), heardOfThree, "three members");
    }
  }

  /**
   * A follower may apply a grant, and answer its client, before the leader has applied it. The
   * leader must not say then that there is no such lease. Found by seed 134 of the simulator.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseThatWasJustGrantedIsKnownToTheLeader(long seed) throws Exception {
    SimulatedCluster cluster = united(seed);
    int leader = cluster.leader();
    MemberApi follower = cluster.replica((leader + 1) % 3);
    // The others' disks are a majority; the leader does not apply what is not on its own disk.
    cluster.machine(leader).environment.stalledAgent = "balsa-wal";
    List<Object> granted = new ArrayList<>();
    grant(follower, granted);
    cluster.turnUntil(() -> !granted.isEmpty(), "the grant");
    assertTrue(granted.get(0) instanceof CommandOutcome.LeaseGranted, () -> "" + granted);
    List<Object> renewed = new ArrayList<>();
    List<Object> left = new ArrayList<>();
    follower.leases().keepAlive(ID, new RecordedReplies(renewed));
    follower.leases().timeToLive(ID, false, new RecordedReplies(left));
    cluster.turns(200);
    cluster.machine(leader).environment.stalledAgent = null;
    cluster.turnUntil(() -> !renewed.isEmpty() && !left.isEmpty(), "both answers");
    assertEquals(List.of(TTL_SECONDS), renewed);
    assertTrue(left.get(0) instanceof Long seconds && seconds > 0, () -> "left: " + left);
  }

  /**
   * The leader still has the expired lease: it must neither answer for the new one nor revoke it.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseThatWasJustGrantedAgainOutlivesItsPredecessor(long seed) throws Exception {
    SimulatedCluster cluster = united(seed);
    SimulatedMember leader = cluster.machine(cluster.leader());
    SimulatedMember follower = cluster.machine((cluster.leader() + 1) % 3);
    List<Object> granted = new ArrayList<>();
    grant(follower.member.api(), granted);
    cluster.turnUntil(() -> leader.store.leases().contains(ID), "the grant");
    long almostExpired = leader.environment.clock().nanoTime() + TTL_SECONDS * SECOND - SECOND / 5;
    cluster.turnUntil(() -> leader.environment.clock().nanoTime() >= almostExpired, "the time");
    leader.environment.stalledAgent = "balsa-wal";
    byte[] revoke = LeaseRevokeRequest.newBuilder().setID(ID).build().toByteArray();
    follower.member.api().writes().propose(CommandKind.LEASE_REVOKE, revoke, outcome -> {});
    grant(follower.member.api(), granted);
    cluster.turnUntil(() -> granted.size() == 2, "the second grant");
    leader.environment.advance(SECOND / 5);
    assertTrue(granted.get(1) instanceof CommandOutcome.LeaseGranted, () -> "" + granted);
    List<Object> renewed = new ArrayList<>();
    follower.member.api().leases().keepAlive(ID, new RecordedReplies(renewed));
    cluster.turns(200);
    leader.environment.stalledAgent = null;
    cluster.turnUntil(() -> !renewed.isEmpty(), "an answer");
    assertEquals(List.of(TTL_SECONDS), renewed);
  }

  /**
   * A follower may apply a revocation, and answer its client, before the leader has applied it. The
   * leader must not say then that the lease still exists.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaseThatWasJustRevokedIsGoneForTheLeaderToo(long seed) throws Exception {
    SimulatedCluster cluster = united(seed);
    int leader = cluster.leader();
    MemberApi follower = cluster.replica((leader + 1) % 3);
    List<Object> heard = new ArrayList<>();
    grant(follower, heard);
    cluster.turnUntil(() -> !heard.isEmpty() && cluster.isEven(), "the grant");
    cluster.machine(leader).environment.stalledAgent = "balsa-wal";
    byte[] revoke = LeaseRevokeRequest.newBuilder().setID(ID).build().toByteArray();
    follower.writes().propose(CommandKind.LEASE_REVOKE, revoke, heard::add);
    cluster.turnUntil(() -> heard.size() == 2, "the revocation");
    List<Object> left = new ArrayList<>();
    follower.leases().timeToLive(ID, true, new RecordedReplies(left));
    cluster.turns(200);
    cluster.machine(leader).environment.stalledAgent = null;
    cluster.turnUntil(() -> !left.isEmpty(), "an answer");
    assertEquals(List.of(-1L), left);
  }

  /**
   * A leader is paused until another one leads, and resumes with a clock by which every lease has
   * expired. Clients have renewed their leases with the new leader, which must not be made to
   * revoke them. Found by seeds 500381 and 500505 of the simulator.
   */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaderThatStoodStillRevokesNothingThatAnotherOneKeeps(long seed) throws Exception {
    SimulatedCluster cluster = united(seed);
    int old = cluster.leader();
    List<Object> granted = new ArrayList<>();
    grant(cluster.replica(old), granted);
    cluster.turnUntil(() -> !granted.isEmpty() && cluster.isEven(), "the grant");

    cluster.pause(old);
    cluster.turnUntil(() -> cluster.leader() != old, "another leader");
    int leader = cluster.leader();
    for (int i = 0; i < TTL_SECONDS + 10; i++) { // paused for longer than the lease's time to live
      cluster.pass(SECOND);
      renew(cluster, leader);
    }
    cluster.goOn(old);
    cluster.turns(3_000);
    cluster.turnUntil(() -> cluster.isUnited() && cluster.isEven(), "all are together again");
    assertNotEquals(old, cluster.leader());
    renew(cluster, cluster.leader());
  }

  /** A client that is told so gives up its locks, although their keys stay. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaderThatStoodStillDoesNotCallALeaseGoneThatAnotherOneKeeps(long seed) throws Exception {
    SimulatedCluster cluster = united(seed);
    int old = cluster.leader();
    List<Object> granted = new ArrayList<>();
    grant(cluster.replica(old), granted);
    cluster.turnUntil(() -> !granted.isEmpty() && cluster.isEven(), "the grant");

    cluster.pause(old);
    cluster.turnUntil(() -> cluster.leader() != old, "another leader");
    for (int i = 0; i <= TTL_SECONDS; i++) {
      cluster.pass(SECOND);
      renew(cluster, cluster.leader());
    }
    List<Object> left = new ArrayList<>();
    cluster.replica(old).leases().keepAlive(ID, new RecordedReplies(left));
    cluster.goOn(old);
    cluster.turnUntil(() -> !left.isEmpty(), "an answer");
    assertTrue(List.of(EtcdError.NO_LEADER, TTL_SECONDS).containsAll(left), left::toString);
  }

  /** Only the leader knows the time that is left; a follower would tell the time granted. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aLeaderThatIsReplacedWhileItLooksUpALeaseDoesNotGuessItsTime(long seed) throws Exception {
    SimulatedCluster cluster = united(seed);
    int old = cluster.leader();
    List<Object> granted = new ArrayList<>();
    grant(cluster.replica(old), granted);
    cluster.turnUntil(() -> !granted.isEmpty() && cluster.isEven(), "the grant");

    cluster.pause(old);
    List<Object> left = new ArrayList<>();
    cluster.replica(old).leases().timeToLive(ID, false, new RecordedReplies(left));
    cluster.turnUntil(() -> cluster.leader() != old, "another leader");
    cluster.pass(2 * SECOND);
    cluster.goOn(old);
    cluster.turnUntil(() -> !left.isEmpty(), "an answer");
    assertTrue(
        left.get(0) instanceof Long seconds
            ? seconds < TTL_SECONDS
            : left.get(0) == EtcdError.NO_LEADER,
        left::toString);
  }

  private static void renew(SimulatedCluster cluster, int leader) throws Exception {
    List<Object> left = new ArrayList<>();
    cluster.replica(leader).leases().keepAlive(ID, new RecordedReplies(left));
    cluster.turnUntil(() -> !left.isEmpty(), "an answer to the keepalive");
    assertEquals(List.of(TTL_SECONDS), left, "what is left of the lease");
    assertTrue(cluster.replica(leader).cluster().status().leader());
  }
}
