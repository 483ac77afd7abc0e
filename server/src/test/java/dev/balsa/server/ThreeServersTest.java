package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.services.StreamProbe;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.net.http.HttpResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The guarantees of a cluster of three servers. */
class ThreeServersTest extends ServerCluster {

  @Test
  void threeServersFormOneClusterAndEachTakesWritesAndLinearizableReads() throws Exception {
    form();
    Set<Long> leaders = new HashSet<>();
    Set<Long> clusters = new HashSet<>();
    for (int i = 0; i < SIZE; i++) {
      StatusResponse status = status(i);
      leaders.add(status.getLeader());
      clusters.add(status.getHeader().getClusterId());
      put(i, "key-" + i, "value-" + i);
      assertEquals(3, server(i).memberApi().cluster().members().size());
    }
    assertEquals(1, leaders.size());
    assertNotEquals(Set.of(0L), leaders);
    assertEquals(1, clusters.size());
    for (int i = 0; i < SIZE; i++) {
      assertEquals("value-" + (i + 1) % SIZE, get(i, "key-" + (i + 1) % SIZE));
      assertPeerPortListsMembers(i);
    }
  }

  /** Checks the HTTP/1.1 responses of the peer port, which are etcd's; members use HTTP/2 there. */
  private void assertPeerPortListsMembers(int i) throws Exception {
    String peerPort = "http://127.0.0.1:" + peerPort(i);
    HttpResponse<String> members = HttpCalls.get(peerPort + "/members");
    assertEquals(200, members.statusCode());
    assertEquals(
        Long.toHexString(server(i).memberApi().cluster().clusterId()),
        members.headers().firstValue("X-Etcd-Cluster-ID").orElse(""));
    JsonArray each = JsonParser.parseString(members.body()).getAsJsonArray();
    assertEquals(SIZE, each.size());
    for (JsonElement member : each) {
      JsonObject fields = member.getAsJsonObject();
      assertEquals(1, fields.getAsJsonArray("peerURLs").size(), members::body);
      assertTrue(fields.get("name").getAsString().startsWith("m"), members::body);
      assertEquals(
          List.of(clientUrl(Integer.parseInt(fields.get("name").getAsString().substring(1)))),
          fields.getAsJsonArray("clientURLs").asList().stream()
              .map(JsonElement::getAsString)
              .toList());
    }
    assertEquals(
        HttpCalls.get(server(i).endpoint() + "/version").body(),
        HttpCalls.get(peerPort + "/version").body());
    assertEquals(405, HttpCalls.post(peerPort + "/members", "", "").statusCode());
    assertEquals(404, HttpCalls.get(peerPort + "/raft/probing").statusCode());
  }

  @Test
  void aMemberWithoutAQuorumRejectsRequestsThatRequireALeader() throws Exception {
    form();
    put(0, "k", "v");
    assertEquals("v", get(0, "k"));
    Metadata wanted = new Metadata();
    wanted.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    Channel careful =
        ClientInterceptors.intercept(channel(0), MetadataUtils.newAttachHeadersInterceptor(wanted));
    StreamProbe<WatchResponse> watch = new StreamProbe<>();
    WatchGrpc.newStub(careful).watch(watch).onNext(watchOf("k"));
    stop(1);
    stop(2);
    watch.endsWith(EtcdError.NO_LEADER);
    awaitErrors("etcdserver: no leader");
    RangeRequest local = rangeOf("k").setSerializable(true).build();
    assertEquals(1, KVGrpc.newBlockingStub(channel(0)).range(local).getCount());
    fails(EtcdError.NO_LEADER, () -> KVGrpc.newBlockingStub(careful).range(local));
    start(1);
    assertEquals("v", get(0, "k"));
    assertEquals(1, KVGrpc.newBlockingStub(careful).range(local).getCount());
    assertEquals(List.of(), List.copyOf(status(0).getErrorsList()));
  }

  /**
   * Waits for the errors in a member's status. A watch ends as soon as the first leader is gone,
   * but its successor needs an election timeout to notice that it is alone.
   */
  private void awaitErrors(String expected) {
    Eventually.equal(List.of(expected), () -> status(0).getErrorsList());
  }

  private static WatchRequest watchOf(String key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  @Test
  void aLargeValueReachesEveryMember() throws Exception {
    form();
    String large = "x".repeat(1_400_000);
    put(0, "large", large);
    for (int i = 0; i < SIZE; i++) {
      assertEquals(large, get(i, "large"));
    }
  }
}
