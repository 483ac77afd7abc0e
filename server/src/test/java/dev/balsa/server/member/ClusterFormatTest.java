package dev.balsa.server.member;

import static dev.balsa.server.state.apply.ClusterFormat.FIRST;
import static dev.balsa.server.state.apply.ClusterFormat.LATEST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.upgrade.UpgradeFinisher;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus.Notice;
import dev.balsa.server.state.command.FormatProto.RaiseFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a cluster begins to use what older releases cannot read. */
class ClusterFormatTest {

  private static final long SECONDS = 1_000_000_000L;

  /** A cluster that was founded by an older release, and whose members all run this one now. */
  static SimulatedCluster upgraded(long seed, int size) throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(seed, size);
    cluster.network.olderReleases.addAll(cluster.ids);
    cluster.start().agree();
    cluster.pass(3 * SECONDS);
    cluster.network.olderReleases.clear();
    return cluster;
  }

  private static List<Integer> formats(SimulatedCluster cluster) {
    return IntStream.range(0, cluster.size())
        .mapToObj(i -> cluster.replica(i).cluster().format())
        .distinct()
        .toList();
  }

  private static void awaitLatest(SimulatedCluster cluster) throws Exception {
    cluster.turnUntil(() -> formats(cluster).equals(List.of(LATEST)), "the latest format");
  }

  @Test
  void aNewStandaloneMemberHasTheLatestFormatWhenItIsReady() throws Exception {
    for (long seed = 0; seed < 10; seed++) {
      SimulatedMember one = new SimulatedMember(seed).start();
      assertEquals(LATEST, one.member.api().cluster().format(), "seed " + seed);
    }
  }

  @Test
  void aNewClusterWaitsForItsLastFounderEvenAcrossRestarts() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(1, 3);
    cluster.boot(0);
    cluster.boot(1);
    cluster.turnUntil(() -> cluster.machine(0).isReady(), "a quorum");
    cluster.pass(3 * SECONDS);
    assertEquals(FIRST, cluster.replica(0).cluster().format());
    cluster.crash(0);
    cluster.crash(1);
    awaitLatest(cluster.start());
  }

  @Test
  void aClusterFoundedWithAnOlderReleaseKeepsItsFormatAfterThatMemberIsUpgraded() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(2, 3);
    cluster.network.olderReleases.add(cluster.ids.get(2));
    cluster.start().agree();
    cluster.pass(3 * SECONDS);
    cluster.crash(2);
    cluster.network.olderReleases.clear();
    cluster.start().agree();
    cluster.pass(3 * SECONDS);
    assertEquals(List.of(FIRST), formats(cluster));
  }

  @Test
  void aFounderThatStartsLateDoesNotFinishTheUpgradeOfTheOthers() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(3, 3);
    cluster.network.olderReleases.addAll(cluster.ids);
    cluster.boot(0);
    cluster.boot(1);
    cluster.turnUntil(() -> cluster.machine(0).isReady(), "a quorum");
    cluster.pass(3 * SECONDS);
    cluster.network.olderReleases.clear();
    cluster.start().agree();
    cluster.pass(3 * SECONDS);
    assertEquals(List.of(FIRST), formats(cluster));
  }

  private static List<String> notices(SimulatedCluster cluster) {
    return cluster.replica(0).membership().clusterStatus().getNoticesList().stream()
        .map(Notice::getKind)
        .toList();
  }

  private static List<String> finish(SimulatedCluster cluster) throws Exception {
    List<String> refusals = new ArrayList<>();
    UpgradeFinisher.finish(cluster.replica(0), refusals::add, outcome -> {});
    cluster.pass(SECONDS);
    return refusals;
  }

  @Test
  void anUpgradeIsPendingUntilItIsFinishedWithEveryMemberUpAndNew() throws Exception {
    SimulatedCluster cluster = upgraded(6, 3);
    assertTrue(notices(cluster).contains("upgrade"));
    cluster.network.olderReleases.add(cluster.ids.get(1));
    cluster.crash(2);
    assertEquals(
        List.of(
            "member b (m1) runs an older release: upgrade it; member c (m2) does not respond: start"
                + " it, or remove it"),
        finish(cluster));
    cluster.network.olderReleases.clear();
    cluster.start().agree();
    assertEquals(List.of(FIRST), formats(cluster));

    assertEquals(List.of(), finish(cluster));
    awaitLatest(cluster);
    cluster.turnUntil(() -> !notices(cluster).contains("upgrade"), "the end of the notice");
  }

  @Test
  void theFormatSurvivesACrashAndNeverFalls() throws Exception {
    SimulatedCluster cluster = upgraded(4, 3);
    for (int format : List.of(LATEST, FIRST)) {
      byte[] body = ClusterFormat.command(format);
      cluster.replica(0).writes().propose(CommandKind.RAISE_FORMAT, body, outcome -> {});
      awaitLatest(cluster);
    }
    cluster.crash(1);
    cluster.start().agree();
    assertEquals(List.of(LATEST), formats(cluster));
  }

  @Test
  void aMemberStopsAtAFormatThatItDoesNotKnow() throws Exception {
    SimulatedMember one = new SimulatedMember(5).start();
    RaiseFormat next = RaiseFormat.newBuilder().setFormat(LATEST + 1).build();
    String cause =
        assertThrows(IllegalStateException.class, () -> one.call(CommandKind.RAISE_FORMAT, next))
            .getMessage();
    assertTrue(cause.contains("too new for this release"), cause);
  }
}
