package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static dev.balsa.server.api.services.Calls.withRetries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberAddResponse;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.EtcdError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Members are added and removed, with real ports, threads and files. */
class GrowingClusterTest extends ServerCluster {

  private String authToken = "simple";

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder.set(AuthSettings.AUTH_TOKEN, authToken);
  }

  private ClusterGrpc.ClusterBlockingStub cluster(int i) {
    return ClusterGrpc.newBlockingStub(channel(i));
  }

  private long add(int at, int i, boolean learner) {
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addPeerURLs(peerUrl(i)).setIsLearner(learner).build();
    MemberAddResponse added = withRetries(() -> cluster(at).memberAdd(request));
    assertEquals(List.of(peerUrl(i)), added.getMember().getPeerURLsList());
    assertTrue(added.getMembersList().contains(added.getMember()));
    return added.getMember().getID();
  }

  private List<Member> promote(int at, long id) {
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
    return withRetries(() -> cluster(at).memberPromote(request)).getMembersList();
  }

  private double countedPromotions(int i) throws Exception {
    String name = "etcd_server_learner_promote_successes ";
    return HttpCalls.get("http://127.0.0.1:" + server(i).clientPort() + "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  private void assertLearnerServesLittle(int i) {
    for (String path : List.of("/health", "/readyz?exclude=non_learner")) {
      Eventually.value(path, () -> page("m" + i, path), said -> said.startsWith("200"));
    }
    assertTrue(page("m" + i, "/readyz").contains("[-]non_learner"));
    withRetries(
        () -> KVGrpc.newBlockingStub(channel(i)).range(rangeOf("a").setSerializable(true).build()));
    assertTrue(status(i).getIsLearner());
    for (Executable refused :
        List.<Executable>of(
            () -> KVGrpc.newBlockingStub(channel(i)).range(rangeOf("a").build()),
            () -> KVGrpc.newBlockingStub(channel(i)).put(PutRequest.getDefaultInstance()),
            () -> cluster(i).memberList(MemberListRequest.getDefaultInstance()))) {
      fails(EtcdError.NOT_SUPPORTED_FOR_LEARNER, refused);
    }
  }

  @Test
  @Tag("extended")
  void oneMemberGrowsToThreeAndTheFirstLeaves() throws Exception {
    start(0, config(0, "new", 0));
    put(0, "a", "a");
    long second = add(0, 1, true);
    start(1, config(1, "existing", 0, 1));
    assertLearnerServesLittle(1);
    promote(0, second);
    assertEquals("a", get(1, "a"));
    long third = add(1, 2, true);
    start(2, config(2, "existing", 0, 1, 2));
    List<Member> promoted =
        promote(1, third); // through a follower or the leader, with the same result
    assertEquals(3, promoted.size());
    assertTrue(promoted.stream().noneMatch(Member::getIsLearner));
    assertEquals(2, countedPromotions(0) + countedPromotions(1));
    put(2, "b", "b");
    long first = server(0).memberApi().cluster().memberId();
    MemberRemoveRequest remove = MemberRemoveRequest.newBuilder().setID(first).build();
    assertEquals(2, withRetries(() -> cluster(1).memberRemove(remove)).getMembersCount());
    server(0).awaitTermination();
    assertTrue(server(0).wasRemoved());
    put(1, "c", "c");
    assertEquals("b", get(1, "b"));
    assertEquals("c", get(2, "c"));
    stop(0);
    IOException received = assertThrows(IOException.class, () -> start(0, config(0, "new", 0)));
    assertEquals("the member has been permanently removed from the cluster", received.getMessage());
  }

  @Test
  void anUnsafeChangeIsRefusedWithItsReasonEvenWithoutAQuorum() throws Exception {
    start(0, config(0, "new", 0));
    add(0, 1, false);
    MemberAddRequest third = MemberAddRequest.newBuilder().addPeerURLs(peerUrl(2)).build();
    fails(EtcdError.MEMBER_NOT_ENOUGH_STARTED, () -> cluster(0).memberAdd(third));
  }

  @Test
  void aNewMemberAcceptsTheSignedTokensOfTheOthers() throws Exception {
    Path secret = directory.resolve("secret");
    Files.writeString(secret, "a secret that all members have");
    authToken = "jwt,sign-method=HS256,priv-key=" + secret;
    start(0, config(0, "new", 0));
    long second = add(0, 1, true);
    start(1, config(1, "existing", 0, 1));
    promote(0, second);
    TestUsers people = new TestUsers(channel(0));
    people.enable();
    people.add("alice", Permission.Type.READWRITE, "a", ByteString.EMPTY);
    String token = people.logIn("alice");
    KVGrpc.KVBlockingStub there =
        KVGrpc.newBlockingStub(TestUsers.with("token", token, channel(1)));
    assertTrue(withRetries(() -> there.put(putOf("a", "").build())).hasHeader());
  }

  @Test
  void theDataOfAnotherClusterAreNotServedWhereTheOthersExpectAMember() throws Exception {
    start(1, config(1, "new", 1));
    put(1, "other", "cluster");
    stop(1);
    // Flags may be older than the cluster; a member starts unless the other members contradict
    // them.
    start(1, config(1, "existing", 0, 1));
    assertEquals("cluster", get(1, "other"));
    stop(1);
    start(0, config(0, "new", 0));
    add(0, 1, true);
    IOException refusal =
        assertThrows(IOException.class, () -> start(1, config(1, "existing", 0, 1)));
    String own = directory.resolve("m1").toString();
    assertTrue(refusal.getMessage().contains("is a cluster of its own"), refusal::getMessage);
    assertTrue(
        refusal.getMessage().contains("mv " + own + " " + own + ".other"), refusal::getMessage);
  }

  @Test
  void anUnknownMemberIsRejectedWithEtcdsMessage() throws Exception {
    start(0, config(0, "new", 0));
    add(0, 2, true);
    IOException unexpected =
        assertThrows(IOException.class, () -> start(1, config(1, "existing", 0, 1, 2)));
    assertTrue(unexpected.getMessage().endsWith("member count is unequal"), unexpected::getMessage);
    IOException another =
        assertThrows(IOException.class, () -> start(1, config(1, "existing", 0, 1)));
    assertTrue(another.getMessage().contains("no match found for existing member"));
    IOException nobody = assertThrows(IOException.class, () -> start(1, config(1, "existing", 1)));
    assertEquals(
        "cannot fetch cluster info from peer urls: could not retrieve cluster information from the"
            + " given URLs",
        nobody.getMessage());
    assertFalse(directory.resolve("m1/member/wal").toFile().exists());
  }
}
