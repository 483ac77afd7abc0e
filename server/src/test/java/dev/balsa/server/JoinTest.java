package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.ClusterAdmin;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.member.MemberRemovedException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that all start with the same {@code --balsa-join}. */
class JoinTest extends ServerCluster {

  @Test
  void emptyMembersWaitBesideAStoppedOneAndRejoinUnderNewIds() throws Exception {
    start("a", 0);
    start("b", 1);
    awaitReason("a", "no answer from " + Ports.url(peerPort(2)));
    assertEquals("200 ok\n", page("a", "/livez"));
    assertTrue(page("a", "/v3/kv/range").startsWith("503"));
    start("c", 2);
    put("a", "kept");
    long clusterId = cluster("a").clusterId();
    long oldId = cluster("c").memberId();
    assertEquals("kept", get("b"));

    kill("c");
    wipe("c");
    start("c", 2);
    assertEquals("kept", get("c"));
    assertNotEquals(oldId, cluster("c").memberId());
    assertEquals(clusterId, cluster("c").clusterId());
    awaitVoters("a", "b", "c");

    kill("a", "b", "c");
    wipe("a");
    wipe("b");
    start("a", 0);
    start("b", 1);
    awaitReason("a", "no answer from " + Ports.url(peerPort(2)));
    start("c", 2);
    awaitReason("b", "has no leader to admit this member");
    kill("b");
    assertTrue(failureOf("b").getMessage().startsWith("the start was cancelled: "));
  }

  @Test
  void membersThatAllReturnAtOtherAddressesFindEachOther() {
    startThree();
    put("a", "kept");
    kill("a", "b", "c");

    flags.add(joinList(0, 1, 3));
    start("a", 1);
    start("b", 0);
    start("c", 3);
    assertEquals("kept", get("c"));
    Eventually.until(
        "the new URLs",
        () ->
            cluster("a").members().stream()
                .map(each -> each.name() + each.peerUrls())
                .sorted()
                .toList()
                .equals(List.of(listed("a", 1), listed("b", 0), listed("c", 3))));
  }

  private String listed(String name, int slot) {
    return name + List.of(Ports.url(peerPort(slot)));
  }

  @Test
  void theOthersFollowTheSurvivorOfALostMajority() throws Exception {
    String walDir = "--wal-dir=" + directory.resolve("log-of-b");
    start("a", 0);
    start("b", 1, walDir);
    start("c", 2);
    put("a", "kept");
    long oldId = cluster("b").memberId();
    kill("a", "b", "c");
    wipe("c");

    start("a", 0, "--force-new-cluster");
    put("a", "newer");
    start("b", 1, walDir);
    start("c", 2);
    assertEquals("newer", get("b"));
    assertEquals("newer", get("c"));
    String aside = "removed-" + Long.toHexString(oldId);
    assertTrue(Files.isDirectory(directory.resolve("b").resolve(aside).resolve("member/store")));
    assertTrue(Files.isDirectory(directory.resolve("log-of-b").resolve(aside)));
    awaitVoters("a", "b", "c");
  }

  @Test
  void aMemberThatAnOperatorRemovedStaysOut() throws Exception {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1"));
    start("a", 0);
    try (BalsaClient client = BalsaClient.connect(server("a").endpoint())) {
      var unused = new ClusterAdmin(client).setVoters(1);
    }
    start("b", 1, "--balsa-voters=3");
    String refusal = failureOf("b").getMessage();
    assertTrue(refusal.contains("--balsa-voters is 3, but the cluster has 1"), refusal);
    assertTrue(refusal.contains("balsactl cluster set-voters 3"), refusal);
    assertTrue(refusal.contains("ClusterAdmin.setVoters(3)"), refusal);
    assertEquals(1, cluster("a").members().size());

    start("b", 1);
    MemberRemoveRequest remove =
        MemberRemoveRequest.newBuilder().setID(cluster("b").memberId()).build();
    try (BalsaClient client = BalsaClient.connect(clientUrl(0))) {
      client.raw().write(ClusterGrpc.getMemberRemoveMethod(), remove).await();
    }
    server("b").awaitTermination();
    start("b", 1);
    assertInstanceOf(MemberRemovedException.class, failureOf("b"));
    assertEquals(1, cluster("a").members().size());
  }

  @Test
  void aClientPassesOverAWaitingMember() {
    start("a", 0, joinList(0), "--balsa-voters=1", "--initial-cluster-token=other");
    start("b", 1, joinList(0, 1), "--balsa-voters=2");
    awaitReason("b", "leads to 1 (ignoring 1 with another --initial-cluster-token)");
    try (BalsaClient client = BalsaClient.connect(clientUrl(1), server("a").endpoint())) {
      client.kv().put("key", "served").await();
    }
    assertEquals("served", get("a"));
  }

  @Test
  void twoClustersOfOneNameRaiseAnAlarmAndStayApart() throws Exception {
    flags.add("--balsa-voters=1");
    start("a", 0, joinList(0));
    start("b", 1, joinList(1));
    assertNotEquals(cluster("a").clusterId(), cluster("b").clusterId());
    long other = cluster("b").clusterId();
    put("a", "of a");
    put("b", "of b");
    start("c", 2, joinList(0, 1));
    awaitReason("c", "two clusters of this name answer");
    kill("c", "b");

    start("b", 1, joinList(0, 1));

    String why = failureOf("b").getMessage();
    assertTrue(why.contains("has data of its own"), why);
    Eventually.until("the alarm on a", () -> otherCluster("a") == other);
    assertEquals("of a", get("a"));
  }

  private long otherCluster(String name) {
    return server(name).memberApi().membership().clusterStatus().getOtherClusterId();
  }

  @Test
  void aMemberWithAMisplacedLogDoesNotCountAsEmpty() throws Exception {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1"));
    start("a", 0);
    put("a", "kept");
    server("a").close();
    start("a", 0, "--wal-dir=" + directory.resolve("elsewhere"));
    assertTrue(failureOf("a").getMessage().contains("is missing, but this member has run"));
    start("a", 0);
    assertEquals("kept", get("a"));
  }

  @Test
  @Tag("extended")
  void anExistingClusterOptsInAndOutByRollingRestarts() throws Exception {
    List<String> names = List.of("a", "b", "c");
    flags.clear();
    flags.add(
        "--initial-cluster=a=%s,b=%s,c=%s"
            .formatted(Ports.url(peerPort(0)), Ports.url(peerPort(1)), Ports.url(peerPort(2))));
    Files.writeString(directory.resolve("secret"), "0123456789abcdef".repeat(4));
    String secret = "--balsa-join-secret-file=" + directory.resolve("secret");
    for (int slot = 0; slot < 3; slot++) {
      start(names.get(slot), slot, advertised(slot));
    }
    put("a", "kept");
    for (int slot = 0; slot < 3; slot++) {
      server(names.get(slot)).close();
      start(names.get(slot), slot, advertised(slot), joinList(0, 1, 2), secret, "--balsa-insecure");
      assertEquals("kept", get(names.get(slot)));
    }
    start("d", 3, joinList(0, 1, 2), secret);
    assertTrue(failureOf("d").getMessage().contains("--initial-cluster contradicts"));
    start("d", 3, joinList(0, 1, 2), secret, "--initial-cluster=");
    assertEquals("kept", get("d"));
    kill("d");

    for (int slot = 0; slot < 3; slot++) {
      server(names.get(slot)).close();
      start(names.get(slot), slot, advertised(slot), secret);
      assertEquals("kept", get(names.get(slot)));
    }
    Eventually.until("the opt-out", () -> !cluster("a").autopilot().enabled());
  }

  private String advertised(int slot) {
    return "--initial-advertise-peer-urls=" + Ports.url(peerPort(slot));
  }
}
