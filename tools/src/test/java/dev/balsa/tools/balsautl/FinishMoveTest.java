package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerCluster;
import dev.balsa.server.SingleServer;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.tools.balsactl.Operator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster that came from a real etcd becomes a full Balsa cluster; see {@link EtcdSwapTest}. */
@Timeout(300)
@Needs(Program.ETCD)
class FinishMoveTest extends ServerCluster {

  private final Operator operator = new Operator(this);

  FinishMoveTest() {
    peerAutoTls = true;
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  /** Writes a key until a new second has begun, and returns that second. */
  private Instant writeIntoNextSecond(int member, String key) {
    Instant next = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Eventually.until(
        "the next second",
        () -> {
          operator.ok(member, "put", key, "filler");
          return !Instant.now().isBefore(next);
        });
    return next;
  }

  /** Retries a command through an election. */
  private void awaitLeader(int member) {
    Eventually.value(
        "a leader", () -> operator.run(member, "put", "probe", "x"), put -> put.exit() == 0);
  }

  @Test
  @Tag("extended")
  void aClusterWithTlsAndUsersGetsTimesAndObserversAndKeepsItsIds() throws Exception {
    startEtcds();
    operator.ok(0, "put", "key", "from etcd");
    operator.enableUsers(0);
    String members = operator.ok(0, "member", "list");
    startBalsa(0);
    startBalsa(1);
    long clusterId = server(0).memberApi().cluster().clusterId();
    assertContains("(m2) runs etcd", operator.refused(0, "finish-move", "--yes"));
    assertContains("this endpoint runs etcd", operator.refused(2, "finish-move", "--yes"));
    stop(2);
    awaitLeader(0);
    assertContains("(m2) does not respond", operator.refused(0, "finish-move", "--yes"));
    startBalsa(2);

    assertContains("move from etcd is unfinished", operator.run(2, "endpoint", "status").err());
    assertContains("unfinished", operator.refused(2, "undo", "key", "--to=1s", "--yes"));
    assertEquals(Optional.empty(), timeOfNewest(2));
    assertContains("denied", operator.refused(0, "finish-move", "--yes", "--user=ann:secret"));
    assertContains("cannot roll back to etcd member by member", operator.refused(0, "finish-move"));
    String before = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    finishWhileRenewingALease();
    assertContains("Nothing to finish", operator.ok(2, "finish-move"));
    assertEquals("", operator.run(2, "endpoint", "status").err());
    assertContains(
        "times are known from", operator.refused(0, "undo", "key", "--to", before, "-y"));
    assertEquals(members, operator.ok(0, "member", "list"));

    stop(2);
    awaitLeader(0);
    operator.ok(0, "put", "key", "good");
    Instant good = writeIntoNextSecond(0, "other");
    operator.ok(0, "put", "key", "BAD");
    startBalsa(2);
    operator.addObserver(0, 3);
    operator.addObserver(2, 4);
    Optional<Instant> time = timeOfNewest(0);
    assertTrue(time.isPresent());
    for (int member : List.of(1, 2, 3, 4)) {
      assertEquals(time, timeOfNewest(member), "m" + member);
      assertEquals(clusterId, server(member).memberApi().cluster().clusterId());
      assertContains("known from", operator.refused(member, "undo", "key", "--to", before, "-y"));
    }
    operator.ok(2, "undo", "key", "--to", good.toString(), "--yes");
    assertEquals("key\ngood\n", operator.ok(4, "get", "key"));
    Eventually.equal("3.7.0", () -> server(0).memberApi().cluster().clusterVersion());
  }

  /** Followers pass renewals on to the leader, which does not switch at the same moment. */
  private void finishWhileRenewingALease() {
    long lease =
        Long.parseUnsignedLong(operator.ok(0, "lease", "grant", "600").split(" ", -1)[1], 16);
    long term = server(0).memberApi().cluster().status().term();
    CompletableFuture<String> finish =
        CompletableFuture.supplyAsync(() -> operator.ok(1, "finish-move", "--yes"));
    List<MemberApi> replicas = Stream.of(0, 1, 2).map(i -> server(i).memberApi()).toList();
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

  private Optional<Instant> timeOfNewest(int member) {
    operator.ok(member, "get", "key");
    MemberApi replica = server(member).memberApi();
    return replica.reads().times().timeOf(replica.reads().view().revision());
  }

  @Test
  void aMemberWithASecretSpeaksEtcdsProtocolOnlyOnRequest() throws Exception {
    String secret = "--balsa-join-secret=" + "0123456789abcdef".repeat(4);
    peerAutoTls = false; // which is refused beside a secret
    founders = 1;
    startEtcds();
    operator.ok(0, "put", "key", "from etcd");
    assertRefusedFor(secret);
    startEtcds(); // the directory is still etcd's

    startBalsa(0, secret, "--balsa-insecure");
    assertRefusedFor(secret);
    startBalsa(0, secret, "--balsa-insecure");
    operator.ok(0, "finish-move", "--yes");
    startBalsa(0, secret);
    assertEquals("key\nfrom etcd\n", operator.ok(0, "get", "key"));
  }

  @Test
  void aMemberWithASecretJoinsARunningEtcdOnlyOnRequest() throws Exception {
    String secret = "--balsa-join-secret=" + "0123456789abcdef".repeat(4);
    peerAutoTls = false;
    founders = 1;
    startEtcds();
    operator.ok(0, "put", "key", "from etcd");
    operator.ok(0, "member", "add", "m1", "--peer-urls=" + peerUrl(1));
    founders = 2;
    String existing = "--initial-cluster-state=existing";

    Exception refusal = assertThrows(Exception.class, () -> startBalsa(1, existing, secret));
    assertContains("until the move from etcd is finished", refusal.getMessage());
    assertFalse(Files.exists(data(1).resolve("member/wal")), "a log was created");

    startBalsa(1, existing, secret, "--balsa-insecure");
    assertEquals("key\nfrom etcd\n", operator.ok(1, "get", "key"));
  }

  private void assertRefusedFor(String secret) {
    Exception refusal = assertThrows(Exception.class, () -> startBalsa(0, secret));
    assertContains("until the move from etcd is finished", refusal.getMessage());
  }

  @Test
  @Tag("extended")
  void aMemberThatMissedTheFinishCatchesUpWithOthersThatHaveRestarted() throws Exception {
    founders = 1;
    startEtcds();
    operator.ok(0, "put", "key", "from etcd");
    startBalsa(0);
    operator.addObserver(0, 1);
    stop(1);
    // As if it had stopped right after answering the check.
    Path missed = directory.resolve("missed");
    Operator.copy(data(1), missed);
    startBalsa(1, "--balsa-observer");
    operator.ok(0, "finish-move", "--yes");
    stop(1);
    operator.ok(0, "put", "key", "afterwards");
    startBalsa(0);

    Scratch.delete(data(1));
    Files.move(missed, data(1));
    startBalsa(1, "--balsa-observer");
    assertEquals("key\nafterwards\n", operator.ok(1, "get", "key"));
    assertTrue(timeOfNewest(0).isPresent());
    assertEquals(timeOfNewest(0), timeOfNewest(1));
  }

  @Test
  @Needs(Program.ETCDCTL)
  void backupsContinueAfterTheFinishAndAreTheOnlyRollback() throws Exception {
    Path backups = directory.resolve("backups");
    founders = 1;
    startEtcds();
    startBalsa(0, "--balsa-backup-dir=" + backups, "--balsa-backup-lag=1s");
    Eventually.until(
        "a backup",
        () -> {
          operator.ok(0, "put", "other", "until there is a backup");
          return UtlRun.of("snapshot verify --backup-dir", backups).exit() == 0;
        });
    Instant unfinished = writeIntoNextSecond(0, "other");
    operator.ok(0, "finish-move", "--yes");
    operator.ok(0, "put", "key", "good");
    Instant good = writeIntoNextSecond(0, "other");
    operator.ok(0, "put", "key", "BAD");
    stop(0);

    assertContains("finish-move", UtlRun.refused("convert-to-etcd --data-dir", data(0)));
    String restore = "snapshot restore --bump-revision=0 --backup-dir";
    Path restored = directory.resolve("restored");
    assertContains(
        "move from etcd was unfinished",
        UtlRun.refused(restore, backups, "--at", unfinished, "--data-dir", restored));
    UtlRun.ok(restore, backups, "--at", good, "--data-dir", restored);
    try (BalsaServer balsa = SingleServer.onFreePort(restored).start()) {
      assertEquals("key\ngood", Etcdctl.output(balsa.clientPort(), "get", "key").strip());
    }

    startBalsa(0);
    Path backup = directory.resolve("backup.db");
    operator.ok(0, "snapshot", "save", backup.toString());
    stop(0);
    Scratch.delete(data(0));
    Etcdctl.output(
        0,
        "snapshot",
        "restore",
        backup.toString(),
        "--data-dir=" + data(0),
        "--name=m0",
        "--initial-cluster=m0=" + peerUrl(0),
        "--initial-advertise-peer-urls=" + peerUrl(0));
    startEtcds();
    assertEquals("key\nBAD\n", operator.ok(0, "get", "key"));
    startBalsa(0);
    assertContains("unfinished", operator.run(0, "endpoint", "status").err());
  }
}
