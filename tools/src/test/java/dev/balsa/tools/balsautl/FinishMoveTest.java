package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.OnPath;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.tools.balsactl.OperatedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster that came from a real etcd becomes a full Balsa cluster; see {@link EtcdSwapTest}. */
@Timeout(300)
class FinishMoveTest extends OwnDirectory {

  @BeforeEach
  void needsEtcd() {
    OnPath.assume("etcd");
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  /** Writes a key until a new second has begun, and returns that second. */
  private static Instant writeIntoNextSecond(OperatedCluster cluster, String member, String key) {
    Instant next = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    while (Instant.now().isBefore(next)) {
      cluster.ok(member, "put", key, "filler");
    }
    return next;
  }

  /** Retries a command through an election. */
  private static void awaitLeader(OperatedCluster cluster, String member) {
    while (cluster.run(member, "put", "probe", "x").exit() != 0) {
      assertFalse(Thread.interrupted(), "no leader");
    }
  }

  @Test
  void aClusterWithTlsAndUsersGetsTimesAndObserversAndKeepsItsIds() throws Exception {
    try (OperatedCluster cluster = OperatedCluster.withPeerTls(directory, "a", "b", "c")) {
      cluster.startEtcds("a", "b", "c");
      cluster.ok("a", "put", "key", "from etcd");
      cluster.enableUsers("a");
      String members = cluster.ok("a", "member", "list");
      cluster.startBalsa("a");
      cluster.startBalsa("b");
      long clusterId = cluster.balsa("a").memberApi().cluster().clusterId();
      assertContains("(c) runs etcd", cluster.refused("a", "finish-move", "--yes"));
      assertContains("this endpoint runs etcd", cluster.refused("c", "finish-move", "--yes"));
      cluster.stop("c");
      awaitLeader(cluster, "a");
      assertContains("(c) does not respond", cluster.refused("a", "finish-move", "--yes"));
      cluster.startBalsa("c");

      assertContains("move from etcd is unfinished", cluster.run("c", "endpoint", "status").err());
      assertContains("unfinished", cluster.refused("c", "undo", "key", "--to=1s", "--yes"));
      assertEquals(Optional.empty(), timeOfNewest(cluster, "c"));
      assertContains("denied", cluster.refused("a", "finish-move", "--yes", "--user=ann:secret"));
      assertContains(
          "cannot roll back to etcd member by member", cluster.refused("a", "finish-move"));
      String before = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
      finishWhileRenewingALease(cluster);
      assertContains("Nothing to finish", cluster.ok("c", "finish-move"));
      assertEquals("", cluster.run("c", "endpoint", "status").err());
      assertContains(
          "times are known from", cluster.refused("a", "undo", "key", "--to", before, "-y"));
      assertEquals(members, cluster.ok("a", "member", "list"));

      cluster.stop("c");
      awaitLeader(cluster, "a");
      cluster.ok("a", "put", "key", "good");
      Instant good = writeIntoNextSecond(cluster, "a", "other");
      cluster.ok("a", "put", "key", "BAD");
      cluster.startBalsa("c");
      cluster.addObserver("a", "first");
      cluster.addObserver("c", "second");
      Optional<Instant> time = timeOfNewest(cluster, "a");
      assertTrue(time.isPresent());
      for (String member : List.of("b", "c", "first", "second")) {
        assertEquals(time, timeOfNewest(cluster, member), member);
        assertEquals(clusterId, cluster.balsa(member).memberApi().cluster().clusterId());
        assertContains("known from", cluster.refused(member, "undo", "key", "--to", before, "-y"));
      }
      cluster.ok("c", "undo", "key", "--to", good.toString(), "--yes");
      assertEquals("key\ngood\n", cluster.ok("second", "get", "key"));
      while (!cluster.balsa("a").memberApi().cluster().clusterVersion().equals("3.7.0")) {
        cluster.ok("a", "get", "key"); // until the cluster version has risen
      }
    }
  }

  /** Followers pass renewals on to the leader, which does not switch at the same moment. */
  private static void finishWhileRenewingALease(OperatedCluster cluster) {
    long lease =
        Long.parseUnsignedLong(cluster.ok("a", "lease", "grant", "600").split(" ", -1)[1], 16);
    long term = cluster.balsa("a").memberApi().cluster().status().term();
    CompletableFuture<String> finish =
        CompletableFuture.supplyAsync(() -> cluster.ok("b", "finish-move", "--yes"));
    List<MemberApi> replicas =
        Stream.of("a", "b", "c").map(name -> cluster.balsa(name).memberApi()).toList();
    boolean switched = false;
    while (!switched && !finish.isCompletedExceptionally()) {
      switched = true;
      for (MemberApi replica : replicas) {
        EtcdError error = renew(replica, lease);
        // A busy machine may cause an election, during which renewals do fail.
        assertTrue(
            error == null
                || replica.cluster().status().leaderId() == 0
                || replica.cluster().status().term() > term,
            () -> "" + error);
        CompletableFuture<Object> status = new CompletableFuture<>();
        // Only Balsa's protocol has this query.
        long other = replicas.get(replicas.indexOf(replica) == 0 ? 1 : 0).cluster().memberId();
        replica.membership().queriesTo(other).status(status::complete);
        switched &= status.join() != null;
      }
    }
    assertContains("is finished", finish.join());
  }

  private static EtcdError renew(MemberApi replica, long lease) {
    CompletableFuture<EtcdError> outcome = new CompletableFuture<>();
    replica
        .leases()
        .keepAlive(
            lease,
            new LeaseReply() {
              @Override
              public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
                outcome.complete(ttl > 0 ? null : EtcdError.LEASE_NOT_FOUND);
              }

              @Override
              public void failed(EtcdError error) {
                outcome.complete(error);
              }
            });
    return outcome.join();
  }

  private static Optional<Instant> timeOfNewest(OperatedCluster cluster, String member) {
    cluster.ok(member, "get", "key");
    MemberApi replica = cluster.balsa(member).memberApi();
    return replica.reads().times().timeOf(replica.reads().view().revision());
  }

  @Test
  void aMemberThatMissedTheFinishCatchesUpWithOthersThatHaveRestarted() throws Exception {
    try (OperatedCluster cluster = OperatedCluster.withPeerTls(directory, "a")) {
      cluster.startEtcds("a");
      cluster.ok("a", "put", "key", "from etcd");
      cluster.startBalsa("a");
      cluster.addObserver("a", "late");
      cluster.stop("late");
      // As if it had stopped right after answering the check.
      Path missed = directory.resolve("missed");
      OperatedCluster.copy(cluster.data("late"), missed);
      cluster.startBalsa("late", "--balsa-observer");
      cluster.ok("a", "finish-move", "--yes");
      cluster.stop("late");
      cluster.ok("a", "put", "key", "afterwards");
      cluster.startBalsa("a");

      Scratch.delete(cluster.data("late"));
      Files.move(missed, cluster.data("late"));
      cluster.startBalsa("late", "--balsa-observer");
      assertEquals("key\nafterwards\n", cluster.ok("late", "get", "key"));
      assertTrue(timeOfNewest(cluster, "a").isPresent());
      assertEquals(timeOfNewest(cluster, "a"), timeOfNewest(cluster, "late"));
    }
  }

  @Test
  void backupsContinueAfterTheFinishAndAreTheOnlyRollback() throws Exception {
    Path backups = directory.resolve("backups");
    try (OperatedCluster cluster = OperatedCluster.withPeerTls(directory, "a")) {
      cluster.startEtcds("a");
      cluster.startBalsa("a", "--balsa-backup-dir=" + backups, "--balsa-backup-lag=1s");
      while (UtlRun.of("snapshot verify --backup-dir", backups).exit() != 0) {
        cluster.ok("a", "put", "other", "until there is a backup");
      }
      Instant unfinished = writeIntoNextSecond(cluster, "a", "other");
      cluster.ok("a", "finish-move", "--yes");
      cluster.ok("a", "put", "key", "good");
      Instant good = writeIntoNextSecond(cluster, "a", "other");
      cluster.ok("a", "put", "key", "BAD");
      cluster.stop("a");

      assertContains(
          "finish-move", UtlRun.refused("convert-to-etcd --data-dir", cluster.data("a")));
      String restore = "snapshot restore --backup-dir";
      Path restored = cluster.data("restored");
      assertContains(
          "move from etcd was unfinished",
          UtlRun.refused(restore, backups, "--at", unfinished, "--data-dir", restored));
      UtlRun.ok(restore, backups, "--at", good, "--data-dir", restored);
      try (BalsaServer balsa = Balsa.start(restored)) {
        assertEquals("key\ngood", Etcdctl.output(balsa.clientPort(), "get", "key").strip());
      }

      cluster.startBalsa("a");
      Path backup = directory.resolve("backup.db");
      cluster.ok("a", "snapshot", "save", backup.toString());
      cluster.stop("a");
      Scratch.delete(cluster.data("a"));
      Etcdctl.output(
          0,
          "snapshot",
          "restore",
          backup.toString(),
          "--data-dir=" + cluster.data("a"),
          "--name=a",
          "--initial-cluster=a=" + cluster.peerUrl("a"),
          "--initial-advertise-peer-urls=" + cluster.peerUrl("a"));
      cluster.startEtcds("a");
      assertEquals("key\nBAD\n", cluster.ok("a", "get", "key"));
      cluster.startBalsa("a");
      assertContains("unfinished", cluster.run("a", "endpoint", "status").err());
    }
  }
}
