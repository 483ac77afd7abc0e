package dev.balsa.jepsen.sim;

import static dev.balsa.jepsen.sim.ClusterStage.MILLI;
import static dev.balsa.jepsen.sim.ClusterStage.SECOND;
import static dev.balsa.jepsen.sim.SimFeature.FROM_ETCD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.jepsen.sim.HalfAliveFaults.Ailment;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.state.apply.CommandKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.logging.LogManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts of rare situations, which the cluster, the simulator and its checks must get through. */
@Tag("extended")
class ClusterSituationsTest {

  /** Makes even the fastest sync take longer than a script. */
  private static final long HUNG = 1_000_000_000L;

  /** Until the members have been connected for five seconds, they refuse a removal. */
  private static final long CONNECTED_NANOS = 6 * SECOND;

  private static final String RESTARTS_IN_PARTITION = "restarts due in the partition";

  @BeforeAll
  static void silence() {
    LogManager.getLogManager().reset(); // members' log output would hide the findings
  }

  @Test
  void aRunGoesOnIfAuthenticationWasEnabledByACommandThatTimedOut() {
    ClusterStage.play(
        voters(3, SimFeature.USERS),
        cluster -> {
          SimWorld world = cluster.world;
          Machine leader = cluster.leader();
          Machine asked = world.machine(0);
          cluster.require("a follower that gets the commands", !asked.leads());
          world.network.ordersProposals = true;
          world.network.wire(leader.place, asked.place).cut = true;
          SimUsers users = new SimUsers(world);
          users.enable();
          cluster.await("authentication", () -> leader.api().authority().isEnabled());
          cluster.run.pass(world.settings.node.requestTimeoutNanos() + SECOND);
          cluster.require("a command that times out", !users.isEnabled());
          world.network.heal();
          cluster.expect("the run notices that authentication is enabled", users::isEnabled);
        });
  }

  @Test
  void aClusterCompactsAgainWhenTheOnlyVoterWithARetentionIsReplaced() {
    ClusterStage.play(
        voters(3, SimFeature.SMALL_SHARES),
        cluster -> {
          SimWorld world = cluster.world;
          world.operator.start();
          cluster.commitFiller(1);
          cluster.beforeBoot =
              first -> {
                List<Machine> keepers =
                    world.members().stream().filter(ClusterSituationsTest::hasRetention).toList();
                cluster.require("a single voter with a retention", keepers.size() == 1);
                loseSegment(keepers.get(0));
                cluster.beforeBoot = later -> {};
              };
          new SmallShares(cluster.run, world, cluster.run.timeoutNanos()).play();
          cluster.require("a replacement", world.machines.stream().anyMatch(Machine::isRetired));
          cluster.requireMark("writes that waited for a compaction");
          assertTrue(cluster.leader().store().view().compactRevision() > 1, "a compaction");
        });
  }

  private static boolean hasRetention(Machine machine) {
    return machine.flags instanceof SpaceFlags flags && flags.mode() == SpaceCompaction.NEVER;
  }

  @Test
  void aFormerLeaderWhoseDiskHangsBeforeItHasWrittenTheNewTermCountsAsStalled() {
    ClusterStage.play(
        voters(3),
        cluster -> {
          SimWorld world = cluster.world;
          cluster.run.pass(SECOND); // no write is under way
          Machine former = cluster.leader();
          former.pause();
          cluster.await(
              "a successor", () -> world.members().stream().filter(Machine::leads).count() == 2);
          former.diskSlowness(HUNG);
          former.resume();
          cluster.await("a leader that steps down", () -> !former.leads());
          cluster.run.pass(10 * SECOND);
          Machine leader = cluster.leader();
          cluster.require(
              "an unwritten term", world.logFiles.acknowledgedTerm(former) < status(leader).term());
          assertEquals("stalled", health(leader, former));
          new HalfAliveFaults(cluster.run, world)
              .injectUntilCoped(Ailment.HUNG_DISK, former, 3, cluster.run.timeoutNanos());
        });
  }

  private static String health(Machine asked, Machine subject) {
    return asked.api().membership().clusterStatus().getMembersList().stream()
        .filter(member -> member.getId() == subject.id())
        .findFirst()
        .orElseThrow()
        .getHealth();
  }

  @Test
  void noDiskHangsWhileAnotherVoterHasYetToNoticeALostFile() {
    ClusterStage.play(
        voters(3),
        cluster -> {
          cluster.world.operator.start();
          cluster.world.clients.forEach(Client::start); // only writes reveal a bad disk
          HalfAliveFaults faults = new HalfAliveFaults(cluster.run, cluster.world);
          faults.playAlone(cluster.run.timeoutNanos());
          cluster.requireMark("half-alive voters noticed"); // so only the damage prevents the next
          cluster.expect("the voter is back", cluster.run::hasOneLeader);
          loseSegment(cluster.follower());
          faults.playAlone(cluster.run.timeoutNanos());
          assertEquals(1, cluster.count("half-alive voters noticed"));
          cluster.world.clients.forEach(Client::stop);
        },
        Fault.SLOW_DISK);
  }

  @Test
  void theOperatorAsksAgainWhenAProcessEndsThatHasHeldItsReadForLong() {
    ClusterStage.play(
        voters(3, FROM_ETCD),
        cluster -> {
          Operator operator = cluster.world.operator;
          Machine lagging = followerWithoutSnapshot(cluster);
          List<Message> reads = new ArrayList<>();
          cluster.beforeSend =
              message -> {
                if (message.type() == MessageType.READ_INDEX && message.from() == lagging.id()) {
                  reads.add(message);
                }
              };
          assertTrue(operator.replace(cluster.follower(lagging)));
          operator.start();
          cluster.await("a read at the member that lags", () -> !reads.isEmpty());
          cluster.run.pass(25 * SECOND);
          cluster.require(
              "an operator that waits for its first read",
              reads.size() == 1 && memberCount(cluster.leader()) == 3);
          lagging.kill();
          cluster.world.nemesis.end();
          cluster.expect("the operator replaces the member", operator::isSettled);
        });
  }

  @Test
  void noVoterLosesItsLogWhileAnotherCannotReceiveASnapshot() {
    assertWaitsForTheMove(
        victim -> victim.world.logFiles.lose(victim, LogFileFaults.newestSegment(victim)));
  }

  @Test
  void noBitFlipsInTheLogOfAVoterWhileAnotherCannotReceiveASnapshot() {
    assertWaitsForTheMove(victim -> victim.world.nemesis.rotInLog(victim));
  }

  private static void assertWaitsForTheMove(Consumer<Machine> damage) {
    ClusterStage.play(
        voters(3, FROM_ETCD),
        cluster -> {
          Machine victim = cluster.follower(followerWithoutSnapshot(cluster));
          damage.accept(victim);
          assertFalse(victim.isDamaged(), "the quorum needs this voter to finish the move");
          finishMove(cluster);
          damage.accept(victim);
          assertTrue(victim.isDamaged(), "only the move has held the fault back");
          cluster.world.operator.start();
        });
  }

  @Test
  void aMoveIsFinishedAlthoughARemovalLeavesNoQuorumWithoutASnapshot() {
    ClusterStage.play(
        voters(3, FROM_ETCD),
        cluster -> {
          Machine lagging = followerWithoutSnapshot(cluster);
          Machine leader = cluster.leader();
          Machine removed = cluster.follower(lagging);
          cluster.requestRemoval(removed);
          cluster.await("the removal", () -> memberCount(leader) == 2);
          removed.retire();
          cluster.require("a quorum that needs a snapshot", cluster.lags(lagging));
          cluster.world.nemesis.end();
          finishMove(cluster);
        });
  }

  @Test
  void aMemberOfAClusterFromEtcdGetsASnapshotBeforeTheFaultsBegin() {
    ClusterStage.play(
        voters(3, FROM_ETCD),
        cluster -> {
          Machine lagging = cluster.laggingFollower();
          cluster.expect("the member catches up", () -> !cluster.lags(lagging));
          cluster.requireMark("snapshots for etcd replaced");
        });
  }

  /** While the faults last, a simulated member cannot install a snapshot in etcd's format. */
  private static Machine followerWithoutSnapshot(ClusterStage cluster) {
    cluster.world.nemesis.start();
    Machine lagging = cluster.laggingFollower();
    cluster.run.pass(CONNECTED_NANOS);
    cluster.require("a voter that waits for a snapshot", cluster.lags(lagging));
    return lagging;
  }

  private static void finishMove(ClusterStage cluster) {
    cluster.world.operator.finishMoveLater();
    cluster.expect("the move is finished", () -> cluster.count(Operator.MOVES_FINISHED) > 0);
    cluster.expectAgreement();
  }

  @Test
  void theLastVoterLeadsAlthoughTheRemovedOneWasElectedAgain() {
    ClusterStage.play(
        voters(2),
        cluster -> {
          cluster.run.pass(CONNECTED_NANOS);
          Machine last = cluster.leader();
          Machine removed = cluster.follower();
          long committed = status(last).committedIndex();
          // The removal reaches only the other log, so only that member can be elected.
          last.diskSlowness(HUNG);
          cluster.requestRemoval(removed);
          cluster.run.pass(200 * MILLI);
          last.losePower("before it has written the removal");
          last.diskSlowness(1);
          last.boot();
          cluster.await("the election of the voter that is to go", removed::leads);
          cluster.await("the commit", () -> status(removed).committedIndex() > committed);
          removed.retire();
          last.losePower("as the removal is committed");
          cluster.run.pass(SECOND); // it misses the messages that are under way
          last.boot();
          cluster.expect("the last voter leads", () -> last.leads() && memberCount(last) == 1);
        });
  }

  @Test
  void aTransferEndsWhenItsPausedReceiverLosesPower() {
    ClusterStage.play(
        voters(3),
        cluster -> {
          Machine receiver = cluster.laggingFollower();
          long copied = cluster.count("snapshots copied");
          cluster.await("a snapshot", () -> cluster.count("snapshots copied") > copied);
          receiver.pause();
          cluster.run.pass(1_500 * MILLI);
          receiver.losePower("while it is paused");
          receiver.boot();
          cluster.expect("the receiver gets another snapshot", () -> !cluster.lags(receiver));
          cluster.requireMark("transfers dropped by their receiver");
        });
  }

  @Test
  void noEmptyMemberStartsBeforeBothRecoveriesAreReachable() {
    ClusterStage.play(
        new SimDeployment(Set.of(), Set.of(), true),
        cluster -> {
          SimWorld world = cluster.world;
          Episode episode = new Episode(cluster.run, world, cluster.run.timeoutNanos());
          cluster.require("three voters", episode.voters().size() >= 3);
          restartEmptyMembersInPartition(world);
          new TwoRecoveries(episode).play();
          cluster.requireMark(RESTARTS_IN_PARTITION);
          cluster.requireMark("clusters recovered twice");
        });
  }

  /** Acts as the timers that earlier faults have left behind. */
  private static void restartEmptyMembersInPartition(SimWorld world) {
    List<Machine> leaders = world.members().stream().filter(Machine::leads).toList();
    if (leaders.size() == 2 && world.network.isCut(leaders.get(0).place, leaders.get(1).place)) {
      for (Machine empty : world.members()) {
        if (!leaders.contains(empty)) {
          world.count(RESTARTS_IN_PARTITION);
          empty.boot();
          assertFalse(empty.isUp(), "an empty member would find only one of the clusters");
        }
      }
    }
    world.schedule.after(100 * MILLI, () -> restartEmptyMembersInPartition(world));
  }

  @Test
  void aLeaseMayLastLongerWithEachCrashOfTheOnlyVoter() {
    ClusterStage.play(
        voters(1),
        cluster -> {
          new UpgradeFinisher(cluster.world).attempt();
          cluster.await("checkpoints of leases", () -> cluster.count("upgrades finished") > 0);
          Machine voter = cluster.leader();
          long id = 7;
          cluster.commit(
              CommandKind.LEASE_GRANT, LeaseGrantRequest.newBuilder().setID(id).setTTL(5));
          // Without crashes, the lease would be late after 13 seconds of a working leader.
          for (long worked = 0; worked < 15 * SECOND; ) {
            cluster.commitFiller(1);
            long start = cluster.now();
            cluster.run.pass(150 * MILLI); // too short for the leader to record it
            cluster.commitFiller(1);
            worked += cluster.now() - start;
            cluster.require("a lease that lasts", voter.store().leases().contains(id));
            voter.kill();
            voter.boot();
          }
          cluster.commitFiller(1); // the log is replayed
          cluster.expect("the lease expires", () -> !voter.store().leases().contains(id));
        });
  }

  private static SimDeployment voters(int count, SimFeature... features) {
    return new SimDeployment(Set.of(features), Set.of(), false, count);
  }

  private static void loseSegment(Machine machine) {
    machine.expectDamage(true);
    machine.world.logFiles.loseNewestSegment(machine);
  }

  private static ConsensusStatus status(Machine machine) {
    return machine.api().cluster().status();
  }

  private static int memberCount(Machine machine) {
    return machine.api().cluster().members().size();
  }
}
