package dev.balsa.server.etcdcompat.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.mvcc.HashKv;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.cluster.peer.PeerTiming;
import dev.balsa.server.cluster.peer.PeerTls;
import dev.balsa.server.cluster.peer.StubHost;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The answers to etcd members on the peer port. etcd takes some of them as its own removal and
 * stops permanently, so only removed members may get them.
 */
class PeerRequestHandlerTest {
  private static final long SELF = 0xa1;
  private static final long OTHER = 0xb2;
  private static final long REMOVED = 0xc3;
  private static final long STRANGER = 0xd4;
  private static final long CLUSTER = 0xfedcba9876543210L;

  private final SystemEnvironment environment = new SystemEnvironment("reception-test");
  private final HttpClient http = HttpClient.newHttpClient();
  private final Host host = new Host(SELF);
  private EtcdLink link;
  private EtcdPort port;

  @BeforeEach
  void open() throws IOException {
    link =
        new EtcdLink(
            environment,
            PeerTiming.of(25_000_000L, 40, 5_000_000_000L),
            PeerTls.NONE,
            List.of("http://127.0.0.1:1"));
    link.join(host, List.of());
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    port = EtcdPort.open(List.of(any), List.of(), link);
  }

  @AfterEach
  void close() {
    port.close();
    link.close();
    environment.close();
  }

  private HttpRequest.Builder request(String path, long from, long cluster) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + port.addresses().get(0).getPort() + path))
        .header("X-Server-From", Long.toHexString(from))
        .header("X-Server-Version", "3.4.23")
        .header("X-Etcd-Cluster-ID", Long.toHexString(cluster));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> post(long from, long to, long cluster) throws Exception {
    Message heartbeat =
        new Message(MessageType.HEARTBEAT, from, to, 1, 0, 0, List.of(), 0, false, 0, 0, null);
    return send(
        request("/raft", from, cluster)
            .POST(HttpRequest.BodyPublishers.ofByteArray(RaftMessageCodec.write(heartbeat))));
  }

  private HttpResponse<String> listen(long from, long to, long cluster) throws Exception {
    String path = "/raft/stream/message/" + Long.toHexString(from);
    return send(request(path, from, cluster).header("X-Raft-To", Long.toHexString(to)));
  }

  @Test
  void reportsARemovalOnlyToRemovedMembers() throws Exception {
    assertEquals(403, post(REMOVED, SELF, CLUSTER).statusCode());
    assertEquals(410, listen(REMOVED, SELF, CLUSTER).statusCode());

    assertEquals(412, post(OTHER, STRANGER, CLUSTER).statusCode());
    assertEquals(412, listen(OTHER, STRANGER, CLUSTER).statusCode());
    assertEquals(404, listen(STRANGER, SELF, CLUSTER).statusCode());
    assertEquals(204, post(STRANGER, SELF, CLUSTER).statusCode());
  }

  @Test
  void rejectsAnotherClusterWithEtcdsMessage() throws Exception {
    assertEquals("cluster ID mismatch", post(OTHER, SELF, 7).body().strip());
    HttpResponse<String> refused = listen(OTHER, SELF, 7);
    assertEquals("cluster ID mismatch", refused.body().strip());
    assertEquals("3.4.0", refused.headers().firstValue("X-Server-Version").orElse(""));
  }

  @Test
  void refusesBrowsers() throws Exception {
    for (String path : List.of("/members/promote/b2", "/leases", "/raft")) {
      HttpResponse<String> refused =
          send(
              request(path, OTHER, CLUSTER)
                  .header("Origin", "http://site.example")
                  .POST(HttpRequest.BodyPublishers.noBody()));
      assertEquals(400, refused.statusCode());
      assertEquals("this port is for members; open a client URL", refused.body().strip());
    }
  }

  @Test
  void aPostedMessageReachesConsensus() throws Exception {
    assertEquals(204, post(OTHER, SELF, CLUSTER).statusCode());
    Message arrived = host.received.poll(60, TimeUnit.SECONDS);
    assertEquals(MessageType.HEARTBEAT, arrived.type());
    assertEquals(OTHER, arrived.from());
  }

  /** Status codes and texts are those of etcd 3.7.1. */
  @Test
  void everyPathRefusesWhatEtcdRefuses() throws Exception {
    for (String path : List.of("/raft", "/raft/snapshot", "/leases", "/members/promote/5")) {
      assertEquals(405, send(request(path, OTHER, CLUSTER)).statusCode(), path);
    }
    HttpRequest.BodyPublisher one = HttpRequest.BodyPublishers.ofByteArray(new byte[1]);
    for (String path : List.of("/members/hashkv", "/members", "/version")) {
      HttpResponse<String> refused = send(request(path, OTHER, CLUSTER).POST(one));
      assertEquals(405, refused.statusCode(), path);
      assertEquals("GET", refused.headers().firstValue("Allow").orElse(""));
    }
    for (String path : List.of("/raft", "/raft/snapshot")) {
      assertRefused(412, "cluster ID mismatch", request(path, OTHER, 7).POST(one));
      HttpRequest.Builder old =
          request(path, OTHER, CLUSTER).setHeader("X-Server-Version", "2.3.8");
      assertRefused(412, "incompatible version", old.POST(one));
    }
    assertRefused(412, "cluster ID mismatch", request("/members/hashkv", OTHER, 7));
    HttpRequest.Builder letters = request("/members/hashkv", OTHER, CLUSTER);
    assertRefused(
        400,
        "error unmarshalling request",
        letters.method("GET", HttpRequest.BodyPublishers.ofString("{\"revision\":\"a\"}")));
    assertRefused(
        400,
        "failed to decode raft message (unexpected EOF)",
        request("/raft/snapshot", OTHER, CLUSTER).POST(one));
    HttpRequest.BodyPublisher large = HttpRequest.BodyPublishers.ofByteArray(new byte[100_000]);
    assertRefused(413, "request body too large", request("/leases", OTHER, CLUSTER).POST(large));
  }

  private void assertRefused(int status, String why, HttpRequest.Builder request) throws Exception {
    HttpResponse<String> refused = send(request);
    assertEquals(why, refused.body().strip());
    assertEquals(status, refused.statusCode());
  }

  /** For any other text etcd retries until its client gives up. */
  @Test
  void rejectsAPromotionWithEtcdsMessage() throws Exception {
    HttpRequest.Builder promote =
        request("/members/promote/5", OTHER, CLUSTER).POST(HttpRequest.BodyPublishers.noBody());
    host.promotion = EtcdError.LEARNER_NOT_READY;
    assertRefused(
        412, "etcdserver: can only promote a learner member which is in sync with leader", promote);
    host.promotion = EtcdError.MEMBER_NOT_LEARNER;
    assertRefused(412, "membership: can only promote a learner member", promote);
    host.promotion = EtcdError.MEMBER_NOT_FOUND;
    assertRefused(404, "membership: ID not found", promote);
  }

  @Test
  void rejectsRandomBytesWithoutEffect() throws Exception {
    byte[] noise = {1, 2, 3, 4, 5};
    HttpRequest.Builder request =
        request("/raft", OTHER, CLUSTER).POST(HttpRequest.BodyPublishers.ofByteArray(noise));
    assertEquals(400, send(request).statusCode());
    assertEquals(400, send(request("/members/hashkv", OTHER, CLUSTER)).statusCode());
    assertEquals(404, send(request("/nothing", OTHER, CLUSTER)).statusCode());
    assertTrue(host.received.isEmpty());
  }

  @Test
  void aHashComesWithTheHeaderThatEtcdReads() throws Exception {
    HttpRequest.Builder request =
        request("/members/hashkv", OTHER, CLUSTER)
            .method("GET", HttpRequest.BodyPublishers.ofString("{\"revision\":0}"));
    assertEquals(
        "{\"header\":{\"revision\":9},\"hash\":4294967295,\"compact_revision\":2,"
            + "\"hash_revision\":8}",
        send(request).body());
  }

  @Test
  void reportsTheClusterVersionSoThatEtcdCanRejoin() throws Exception {
    assertEquals(
        "{\"etcdserver\":\"3.4.0\",\"etcdcluster\":\"3.4.0\",\"rulesof\":\"3.4.23\",\"canfinishmove\":\"%x\"}"
            .formatted(SELF),
        send(request("/version", OTHER, CLUSTER)).body());
    assertEquals(
        "[{\"id\":178,\"peerURLs\":[\"http://127.0.0.1:1\"],\"name\":\"b\"}]",
        send(request("/members", OTHER, CLUSTER)).body().strip());
  }

  /**
   * The first member reports the first release of its minor version, but applies the log by the
   * rules of another one.
   */
  @Test
  void aSecondBalsaMemberLearnsTheApplyRules() throws Exception {
    EtcdVersions told = EtcdVersions.read(send(request("/version", OTHER, CLUSTER)).body());
    assertEquals("3.4.23", told.rules());
    String etcds = "{\"etcdserver\":\"3.5.7\",\"etcdcluster\":\"3.5.0\"}";
    assertEquals("3.5.7", EtcdVersions.read(etcds).rules());
    assertTrue(EtcdVersions.isOfBalsa(told.write(SELF)) && !EtcdVersions.isOfBalsa(etcds));
  }

  @Test
  void forwardsTheTokenOfAPromotionToAnEtcdLeader() throws Exception {
    BlockingQueue<String> shown = new LinkedBlockingQueue<>();
    HttpServer leader =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    leader.createContext(
        "/members/promote/" + Long.toUnsignedString(-5L),
        call -> {
          shown.add(call.getRequestHeaders().getFirst("Authorization"));
          byte[] members = "[]".getBytes(StandardCharsets.UTF_8);
          call.sendResponseHeaders(200, members.length);
          call.getResponseBody().write(members);
          call.close();
        });
    leader.start();
    try {
      String url = "http://127.0.0.1:" + leader.getAddress().getPort();
      link.loop().submit(() -> link.caller(identity(STRANGER, url))).get();
      BlockingQueue<CommandOutcome> outcomes = new LinkedBlockingQueue<>();
      link.promote(STRANGER, -5, "a token", outcomes::add);
      assertEquals("a token", shown.poll(60, TimeUnit.SECONDS));
      assertInstanceOf(CommandOutcome.MembersChanged.class, outcomes.poll(60, TimeUnit.SECONDS));
    } finally {
      leader.stop(0);
    }
  }

  /**
   * Only if the end of a process is reported, its followers can elect another leader before the
   * election timeout.
   */
  @Test
  @Timeout(60)
  void logsAPeerWithOtherRulesAndReportsItsExitAtOnce() throws Exception {
    Host other = new Host(STRANGER);
    other.release = "3.4.44";
    PeerTiming timing = PeerTiming.of(25_000_000L, 40, 5_000_000_000L);
    EtcdLink theirs = new EtcdLink(environment, timing, PeerTls.NONE, List.of());
    theirs.join(other, List.of());
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    EtcdPort theirPort = EtcdPort.open(List.of(any), List.of(), theirs);
    String url = "http://127.0.0.1:" + theirPort.addresses().get(0).getPort();
    Message heartbeat =
        new Message(
            MessageType.HEARTBEAT, STRANGER, SELF, 1, 0, 0, List.of(), 0, false, 0, 0, null);
    try (LogTap log = new LogTap(EtcdPeer.class.getName())) {
      link.loop().submit(() -> link.caller(identity(STRANGER, url))).get();
      theirs.loop().submit(() -> theirs.caller(identity(SELF, "http://127.0.0.1:1"))).get();
      do {
        theirs.send(List.of(heartbeat)); // arrives as soon as the stream is open
      } while (host.received.poll(20, TimeUnit.MILLISECONDS) == null || log.lines.isEmpty());
      String line = log.lines.get(0);
      assertTrue(line.endsWith("remote-rules-of=3.4.44 local-rules-of=3.4.23"), line);
    }
    assertTrue(host.gone.isEmpty());
    theirPort.close();
    theirs.close();
    assertEquals(STRANGER, host.gone.poll(60, TimeUnit.SECONDS));
  }

  private static PeerIdentityHeaders identity(long id, String url) {
    return new PeerIdentityHeaders(id, CLUSTER, "3.5.33", List.of(url));
  }

  /** A cluster with one other member, and one that was removed. */
  private static final class Host extends StubHost {

    private volatile EtcdError promotion;
    private String release = "3.4.23";

    Host(long id) {
      super(id, CLUSTER);
    }

    @Override
    public void promote(long learnerId, CommandReply reply) {
      reply.done(new CommandOutcome.Failed(promotion));
    }

    @Override
    public String version() {
      return "3.4.0";
    }

    @Override
    public EtcdMode etcdMode() {
      return EtcdMode.of(release, 1, 1, this::cluster);
    }

    @Override
    public ClusterSnapshot cluster() {
      MemberInfo other =
          new MemberInfo(OTHER, "b", List.of("http://127.0.0.1:1"), List.of(), false);
      return new ClusterSnapshot(List.of(other), List.of(REMOVED), List.of(), "3.4.0");
    }

    @Override
    public void hashKv(long revision, HashReply reply) {
      reply.hash(new HashKv(-1, 2, 8, 9));
    }
  }
}
