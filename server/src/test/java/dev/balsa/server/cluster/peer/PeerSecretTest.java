package dev.balsa.server.cluster.peer;

import static dev.balsa.server.cluster.peer.PeerTransportTest.A;
import static dev.balsa.server.cluster.peer.PeerTransportTest.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.cluster.join.JoinSecret;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.tls.SecretTls;
import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The join secret between two members, in a cluster of the first format. */
@Timeout(60)
class PeerSecretTest {

  private static final String OLD = "0123456789abcdef".repeat(4);
  private static final String NEW = "fedcba9876543210".repeat(4);
  private static final long CLUSTER = 0xc1c1;
  private static final PeerTiming TIMING = PeerTiming.of(20_000_000L, 500, 5_000_000_000L);

  private final List<AutoCloseable> open = new ArrayList<>();
  private final StubHost a = new StubHost(A, CLUSTER);
  private final StubHost b = new StubHost(B, CLUSTER);

  @TempDir private Path directory;
  private Relay relay;
  private long sent;

  private record End(PeerTransport transport, SecretTls tls, Path file) {

    void change(String... secrets) throws IOException {
      Files.write(file, List.of(secrets));
      assertEquals(Optional.empty(), tls.check());
    }
  }

  private PeerTransport transport(StubHost host, Optional<PeerEncryption> encryption) {
    Environment environment = new SystemEnvironment("test");
    open.add(environment);
    PeerTls tls = new PeerTls(null, null, "", encryption);
    PeerTransport transport =
        new PeerTransport(
            new Metrics().network, environment, TIMING, done -> done.accept(true), tls, "");
    open.add(0, transport);
    transport.join(host);
    return transport;
  }

  /**
   * @param speaksTls false for a member that proves the secret in each call instead
   */
  private End end(StubHost host, boolean speaksTls, String... secrets) throws IOException {
    Path file = Files.write(directory.resolve("secret-" + host.memberId()), List.of(secrets));
    SecretTls tls = new SecretTls(file, () -> SharedSecrets.read(file), List.of());
    PeerTransport transport =
        transport(host, speaksTls ? Optional.of(new PeerEncryption(tls)) : Optional.empty());
    transport.prove(JoinSecret.following(tls::secrets), true);
    return new End(transport, tls, file);
  }

  private URI listen(End called) throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    PeerPort port = PeerPort.open(List.of(any), List.of(), called.transport());
    open.add(0, port);
    relay = new Relay(port.addresses().get(0).getPort());
    open.add(relay);
    String url = "http://127.0.0.1:" + relay.port();
    a.members = List.of(new MemberInfo(B, "b", List.of(url), List.of(), false));
    b.members = a.members;
    return URI.create(url);
  }

  private static void tickUntil(PeerTransport caller, String what, BooleanSupplier condition) {
    caller.setMembers(Members.ofVoters(A, B));
    Eventually.until(
        what,
        () -> {
          caller.tick();
          return condition.getAsBoolean();
        });
  }

  private void connect(End caller, End called) throws IOException {
    listen(called);
    tickUntil(caller.transport(), "a connection", () -> caller.transport().isConnected(B));
  }

  private void sendSome(End caller) {
    for (int i = 0; i < 100; i++) {
      Message next =
          new Message(MessageType.PROPOSE, A, B, 1, 0, 0, List.of(), 0, false, 0, sent++, null);
      caller.transport().send(List.of(next));
    }
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  @Test
  @Tag("extended")
  void aCallerThatHasOnlyARemovedSecretLosesItsConnections() throws Exception {
    End caller = end(a, true, OLD);
    End called = end(b, true, OLD, NEW);
    connect(caller, called);

    called.change(NEW);
    tickUntil(caller.transport(), "the end", () -> !called.transport().canReceiveFrom(A));
    tickUntil(caller.transport(), "a refusal", () -> !caller.transport().isConnected(B));
  }

  @Test
  @Tag("extended")
  void aMemberStopsSendingToOneThatHasOnlyARemovedSecret() throws Exception {
    End caller = end(a, true, OLD, NEW);
    connect(caller, end(b, true, OLD));

    caller.change(NEW);
    tickUntil(caller.transport(), "the end", () -> !caller.transport().isConnected(B));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void membersWithTheNextSecretReconnectAndLoseNoMessage(boolean callerRemoves) throws Exception {
    End caller = end(a, true, OLD);
    End called = end(b, true, OLD);
    connect(caller, called);
    int before = relay.connections();
    a.unreachable.clear();
    caller.change(NEW, OLD);
    called.change(NEW, OLD);

    (callerRemoves ? caller : called).change(NEW);
    tickUntil(
        caller.transport(),
        "new connections for both streams",
        () -> {
          sendSome(caller);
          return relay.connections() >= before + 2 && relay.openConnections() == 2;
        });
    sendSome(caller);

    Eventually.equal(sent, () -> (long) b.received.size());
    assertEquals(
        LongStream.range(0, sent).boxed().toList(),
        b.received.stream().map(Message::context).toList());
    assertEquals(List.of(), List.copyOf(a.unreachable));
  }

  private static ClusterLookup.Found members(PeerTransport caller, URI url) {
    return ClusterLookup.query(caller, url, 30_000, 30_000, () -> {}).join();
  }

  @Test
  void aCallerWithoutTheSecretGetsNeitherPagesNorTheMemberList() throws Exception {
    URI url = listen(end(b, true, OLD));
    PeerTransport stranger = transport(a, Optional.empty());

    for (String page : List.of("/members", "/version")) {
      IOException refused =
          assertThrows(IOException.class, () -> url.resolve(page).toURL().openStream().close());
      assertTrue(refused.getMessage().contains("code: 401"), refused::getMessage);
    }
    assertNull(members(stranger, url));
  }

  /** On 403, an etcd member stops, and tells its operator to delete its data. */
  @Test
  void anEtcdMemberWithAStaleAddressIsNotToldThatItWasRemoved() throws Exception {
    URI url = listen(end(b, false, OLD));
    HttpURLConnection message = (HttpURLConnection) url.resolve("/raft").toURL().openConnection();
    message.setRequestMethod("POST");

    assertEquals(HttpURLConnection.HTTP_UNAUTHORIZED, message.getResponseCode());
  }

  /** A port with an unchecked certificate of its own lacks the secret's TLS, too. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyHoldersOfTheSecretGetTheMemberList(boolean speaksTls) throws Exception {
    URI url = listen(end(b, speaksTls, OLD));

    assertNull(members(transport(a, Optional.empty()), url));
    assertNull(members(end(a, speaksTls, NEW).transport(), url));
    assertNotNull(members(end(a, speaksTls, OLD).transport(), url));
  }
}
