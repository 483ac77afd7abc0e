package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Tls;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.tls.SecretAuthority;
import dev.balsa.client.tls.SecretAuthority.Role;
import dev.balsa.client.tls.SecretTrust;
import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import dev.balsa.server.platform.logging.LogTap;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One secret authenticates and encrypts both ports, and is added and replaced without an outage.
 */
class OneSecretTest extends ServerCluster {

  private static final String OLD = "0123456789abcdef".repeat(4);
  private static final String NEW = "fedcba9876543210".repeat(4);

  private Path write(String name, String... secrets) throws IOException {
    return Files.write(directory.resolve(name + ".secret"), List.of(secrets));
  }

  /** Starts a member whose client port has only TLS, as the default one has on a network. */
  private void startWithSecret(String name, int slot, String secret) throws IOException {
    String url = clientUrl(slot).replace("http:", "https:");
    start(
        name,
        slot,
        "--balsa-join-secret-file=" + write(name, secret),
        "--listen-client-urls=" + url,
        "--advertise-client-urls=" + url);
  }

  private void startPair() throws IOException {
    flags.addAll(List.of(joinList(0, 1), "--balsa-voters=2"));
    startWithSecret("a", 0, OLD);
    startWithSecret("b", 1, OLD);
    List.of("a", "b").forEach(this::server);
  }

  private BalsaClient.Builder client(int slot, Tls tls) {
    return BalsaClient.builder().endpoints(clientUrl(slot)).tls(tls);
  }

  private void assertServes(int slot, Tls tls) {
    try (BalsaClient client = client(slot, tls).requestTimeout(Duration.ofMinutes(1)).build()) {
      client.kv().put("key", "value").await();
      assertEquals("value", client.kv().get("key").await().orElseThrow().value().toString());
    }
  }

  /** Returns the certificate of a secret and a role, for a caller that accepts the members. */
  private static SocketFactory holder(String secret, Role role) throws GeneralSecurityException {
    KeyPairFiles own =
        new SecretAuthority(secret.getBytes(StandardCharsets.UTF_8), role)
            .issue(SecretAuthority.newKey(), List.of());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {new OwnKeys(() -> own)},
        new TrustManager[] {new SecretTrust(SharedSecrets.of(OLD + "\n" + NEW), Role.MEMBER)},
        null);
    return context.getSocketFactory();
  }

  private static boolean answers(SocketFactory caller, int port) {
    try (Socket socket = caller.createSocket(InetAddress.getLoopbackAddress(), port)) {
      String request = "GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      byte[] status = socket.getInputStream().readNBytes(12);
      return new String(status, StandardCharsets.UTF_8).equals("HTTP/1.1 200");
    } catch (IOException refused) {
      return false;
    }
  }

  /** Whether a peer port speaks HTTP/2 without TLS. */
  private boolean allowsPlainPeers(int slot) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), peerPort(slot))) {
      String preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
      socket.getOutputStream().write(preface.getBytes(StandardCharsets.UTF_8));
      return socket.getInputStream().read() >= 0;
    } catch (IOException refused) {
      return false;
    }
  }

  private int clientPort(int slot) {
    return URI.create(clientUrl(slot)).getPort();
  }

  private String notices(String name) {
    var status = new CompletableFuture<String>();
    server(name).memberApi().membership().queryClusterStatus(it -> status.complete(it.toString()));
    return status.join();
  }

  @Test
  void eachPortServesOnlyItsOwnRoleOfTheSecretWhateverTheClockSays() throws Exception {
    clockShift = Duration.ofDays(-40 * 365);
    startPair();
    assertServes(1, Tls.secret(OLD));

    assertTrue(answers(holder(OLD, Role.MEMBER), peerPort(0)));
    assertTrue(answers(holder(OLD, Role.CLIENT), clientPort(0)));
    assertFalse(answers(holder(OLD, Role.CLIENT), peerPort(0)));
    assertFalse(allowsPlainPeers(0));
    for (int port : List.of(peerPort(0), clientPort(0))) {
      assertFalse(answers(SocketFactory.getDefault(), port));
      assertFalse(answers(holder(NEW, Role.MEMBER), port));
      assertFalse(answers(holder(NEW, Role.CLIENT), port));
    }
    try (BalsaClient other =
        client(0, Tls.secret(NEW)).requestTimeout(Duration.ofMillis(300)).build()) {
      Eventually.contains(
          "another join secret",
          () -> assertThrows(BalsaException.class, () -> other.kv().get("key").await()).toString());
    }
  }

  @Test
  void aClientWithoutTheSecretIsToldThatItNeedsIt() throws Exception {
    startPair();
    String http2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
    for (String request : List.of("GET /version HTTP/1.1\r\nConnection: close\r\n\r\n", http2)) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPort(0))) {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        String reply = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(
            reply.contains("HTTPS server. Give the client the cluster's join secret"), reply);
      }
    }
  }

  @Test
  @Tag("extended")
  void aSecretIsReplacedWithoutARestartAndASkippedStepRaisesTheAlarm() throws Exception {
    startPair();
    write("a", NEW, OLD);
    Eventually.contains("the join secrets differ", () -> notices("a"));
    assertServes(1, Tls.secret(OLD));

    write("b", OLD, NEW);
    Eventually.value("the alarm ends", () -> notices("a"), all -> !all.contains("differ"));
    Tls both = Tls.secretFile(write("client", OLD, NEW));
    assertServes(0, both);
    assertServes(1, both);

    write("b", NEW, OLD);
    write("a", NEW);
    write("b", NEW);
    write("client", NEW);
    assertServes(0, both);
    assertFalse(answers(holder(OLD, Role.MEMBER), peerPort(0)));
    assertFalse(answers(holder(OLD, Role.CLIENT), clientPort(1)));

    write("a", "too short");
    Eventually.contains("cannot load its join secret", () -> notices("a"));
    assertServes(0, Tls.secret(NEW));
  }

  @Test
  @Tag("extended")
  void aRemovedSecretEndsTheWatchesOfItsClientsAndThoseWithTheNextOneGoOn() throws Exception {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1"));
    startWithSecret("a", 0, OLD);
    server("a");
    Path file = write("client", OLD);
    BlockingQueue<WatchBatch> seen = new LinkedBlockingQueue<>();
    try (Socket old =
            holder(OLD, Role.CLIENT).createSocket(InetAddress.getLoopbackAddress(), clientPort(0));
        BalsaClient moving = client(0, Tls.secretFile(file)).build()) {
      String body = "{\"create_request\":{\"key\":\"a2V5\"}}";
      String watch =
          "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(body.length(), body);
      old.setSoTimeout(30_000);
      old.getOutputStream().write(watch.getBytes(StandardCharsets.UTF_8));
      assertEquals(
          "HTTP/1.1 200", new String(old.getInputStream().readNBytes(12), StandardCharsets.UTF_8));
      moving.watches().listen(Watch.key("key"), seen::add).started().await();

      write("client", NEW, OLD);
      write("a", NEW);
      old.getInputStream().transferTo(OutputStream.nullOutputStream());
      moving.kv().put("key", "value").await();
      assertEquals(1, seen.take().events().size());
    }
  }

  @Test
  @Tag("extended")
  void anOpenClusterGetsASecretOneMemberAtATimeAndThenRefusesPlainPeers() throws Exception {
    flags.addAll(List.of(joinList(0, 1), "--balsa-voters=2"));
    start("a", 0);
    start("b", 1);
    put("a", "before");

    kill("a");
    start("a", 0, "--balsa-join-secret=" + OLD, "--balsa-insecure");
    put("b", "between");
    Eventually.contains("remove --balsa-insecure once all", () -> notices("a"));

    kill("b");
    startWithSecret("b", 1, OLD);
    server("b");
    kill("a");
    startWithSecret("a", 0, OLD);
    server("a");
    for (int slot : List.of(0, 1)) {
      Eventually.until("refusal", () -> !allowsPlainPeers(slot));
      assertServes(slot, Tls.secret(OLD));
    }
  }

  @Test
  @Tag("extended")
  void aClusterGivesUpJoiningAndThenItsSecretOneMemberAtATime() throws Exception {
    startPair();
    assertServes(0, Tls.secret(OLD));
    flags.clear();
    for (String secret : List.of(OLD, "")) {
      for (int slot : List.of(0, 1)) {
        String name = List.of("a", "b").get(slot);
        server(name).close();
        start(
            name,
            slot,
            "--initial-advertise-peer-urls=" + peerUrl(slot),
            "--balsa-join-secret=" + secret,
            "--balsa-insecure");
        put(name, name + secret.length());
        assertEquals(name + secret.length(), get(name));
      }
    }
  }

  /** A restored member has no such file, either. */
  @Test
  void aMemberWithoutItsJoinFileIsClosedWhileItWaitsForTheOthers() throws Exception {
    startPair();
    assertServes(0, Tls.secret(OLD));
    server("a").close();
    kill("b");
    try (Stream<Path> files = Files.walk(directory.resolve("a"))) {
      Files.delete(files.filter(file -> file.endsWith("join")).findAny().orElseThrow());
    }

    startWithSecret("a", 0, OLD);
    SocketFactory member = holder(OLD, Role.MEMBER);
    Eventually.until("the peer port", () -> answers(member, peerPort(0)));
    Eventually.until("refusal", () -> !allowsPlainPeers(0));
  }

  @Test
  void aSecretAlsoClosesThePeerPortOfFixedMembers() throws Exception {
    flags.clear();
    flags.add("--initial-cluster=a=%s,b=%s".formatted(peerUrl(0), peerUrl(1)));
    flags.add("--balsa-join-secret=" + OLD);
    start("a", 0, "--initial-advertise-peer-urls=" + peerUrl(0));
    start("b", 1, "--initial-advertise-peer-urls=" + peerUrl(1));
    put("a", "replicated");
    Eventually.until("refusal", () -> !allowsPlainPeers(0));
    assertEquals("replicated", get("b"));
  }

  /** It would write a log, and vote under its old ID once its secret is corrected. */
  @Test
  void aFixedMemberThatLostItsDiskDoesNotStartWithAnotherSecretOrNone() throws Exception {
    flags.clear();
    flags.add("--initial-cluster=a=%s,b=%s".formatted(peerUrl(0), peerUrl(1)));
    flags.add("--balsa-join-secret=" + OLD);
    String urlOfB = "--initial-advertise-peer-urls=" + peerUrl(1);
    start("a", 0, "--initial-advertise-peer-urls=" + peerUrl(0));
    start("b", 1, urlOfB);
    List.of("a", "b").forEach(name -> put(name, "before"));
    Eventually.until("refusal", () -> !allowsPlainPeers(0));
    kill("b");
    wipe("b");

    for (String secret : List.of(NEW, "")) {
      start("b", 1, urlOfB, "--balsa-join-secret=" + secret);
      String refusal = failureOf("b").getMessage();
      assertTrue(refusal.contains(peerUrl(0) + " has another join secret"), refusal);
    }

    start("b", 1, urlOfB);
    String refusal = failureOf("b").getMessage();
    assertTrue(refusal.contains("has already been bootstrapped"), refusal);
  }

  @Test
  void aMemberWithASecretFollowsNoMemberWithoutOne() throws Exception {
    flags.addAll(List.of(joinList(0, 1), "--balsa-voters=2"));
    start("a", 0);
    start("b", 1);
    put("a", "before");

    kill("a");
    try (LogTap log = new LogTap("dev.balsa.server")) {
      start("a", 0, "--balsa-join-secret=" + OLD);
      Eventually.contains("it has no join secret", log.lines::toString);
    }
    awaitReason("a", "");

    kill("a");
    start("a", 0, "--balsa-join-secret=" + OLD, "--balsa-insecure");
    assertEquals("before", get("a"));
  }

  @Test
  void anEmptyMemberTellsACallerWithoutTheSecretNothing() throws Exception {
    flags.addAll(List.of(joinList(0, 1), "--balsa-voters=2"));
    start("hidden", 0, "--balsa-join-secret=" + OLD);
    start("stranger", 1);
    awaitReason("stranger", "if it has a join secret, set --balsa-join-secret-file");
  }

  @Test
  @Tag("extended")
  void aNewMemberThatTheOthersCannotDialJoins() throws Exception {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1", "--balsa-join-secret=" + OLD));
    start("a", 0);
    put("a", "before");

    try (Relay nat = new Relay(peerPort(1))) {
      nat.cut();
      start("b", 1, "--initial-advertise-peer-urls=http://127.0.0.1:" + nat.port());
      assertEquals("before", get("b"));
      put("b", "after");
      assertEquals("after", get("a"));
    }
  }

  @Test
  void aStaleAddressLeadsAMemberWithASecretIntoNoOpenCluster() throws Exception {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1"));
    start("orders", 0);
    put("orders", "password");

    start("billing", 1, "--balsa-join-secret=" + OLD);
    awaitReason("billing", "if it has no join secret, correct --balsa-join");
    assertEquals(1, cluster("orders").members().size());

    kill("billing");
    start("billing", 1, "--balsa-join-secret=" + OLD, "--balsa-insecure");
    assertEquals("password", get("billing"));
  }
}
