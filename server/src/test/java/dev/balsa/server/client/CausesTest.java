package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Reply;
import dev.balsa.client.Tls;
import dev.balsa.client.UnavailableException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If a client cannot reach a server, the error names the address and the cause. */
class CausesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  /** The server's words, if they have reached the request; otherwise the client's. */
  private static final String NEEDS_TLS = "to an HTTPS server|need (its secret or )?https://";

  /**
   * A mistake, and what its exception says.
   *
   * @param output a regular expression
   * @param client who makes it
   * @param asked its request
   */
  private record Mistake(String address, String output, BalsaClient client, Reply<?> asked) {

    static Mistake of(String address, Tls tls, String output) {
      BalsaClient client =
          BalsaClient.builder().endpoints(address).tls(tls).requestTimeout(TIMEOUT).build();
      return new Mistake(address, output, client, client.kv().put("k", "v"));
    }

    void isExplained() {
      UnavailableException received = assertThrows(UnavailableException.class, asked::await);
      assertTrue(received.getMessage().contains(address), received.getMessage());
      assertTrue(
          Pattern.compile(output).matcher(received.getMessage()).find(),
          received.getMessage() + ", not: " + output);
      assertNotNull(received.getCause(), output);
      client.close();
    }
  }

  private static BalsaServer server(
      Path directory, String scheme, TlsConfig.KeyFiles shown, Path ca) throws IOException {
    return config(directory, scheme, shown, ca).start();
  }

  private static SingleServer config(
      Path directory, String scheme, TlsConfig.KeyFiles shown, Path ca) {
    return SingleServer.in(directory)
        .listen(scheme + "://127.0.0.1:0")
        .listenForPeers(SingleServer.ANY_PORT)
        .set(ClientTlsSettings.CERT_FILE, shown.certificate().toString())
        .set(ClientTlsSettings.KEY_FILE, shown.key().toString())
        .set(ClientTlsSettings.TRUSTED_CA_FILE, ca.toString())
        .set(ClientTlsSettings.CLIENT_CERT_AUTH, true);
  }

  @Test
  @Tag("extended")
  void everyMistakeIsNamedWithItsAddress() throws Exception {
    Path directory = Scratch.directory("causes");
    TestAuthority known = TestAuthority.in(directory.resolve("known"), "known");
    TestAuthority untrusted = TestAuthority.in(directory.resolve("stranger"), "stranger");
    TlsConfig.KeyFiles good = known.issue("good", Wish.of("server", "127.0.0.1"));
    TlsConfig.KeyFiles old = known.issue("old", Wish.of("server", "127.0.0.1").expired());
    TlsConfig.KeyFiles alice = known.issue("alice", Wish.of("alice", "client.test"));
    Tls mine = Tls.trusting(known.certificate()).identity(alice.certificate(), alice.key());
    try (BalsaServer server = server(directory.resolve("a"), "https", good, known.certificate());
        BalsaServer expired = server(directory.resolve("b"), "https", old, known.certificate());
        EmbeddedBalsa plain = EmbeddedBalsa.builder().listen().start()) {
      String secured = "https://127.0.0.1:" + server.clientPort();
      String open = plain.endpoints().get(0);
      List<Mistake> mistakes = new ArrayList<>();
      mistakes.add(
          Mistake.of("https://127.0.0.1:" + expired.clientPort(), mine, "certificate has expired"));
      mistakes.add(
          Mistake.of(secured, Tls.trusting(untrusted.certificate()), "untrusted authority"));
      mistakes.add(
          Mistake.of(
              secured.replace("127.0.0.1", "localhost"), mine, "does not match the host name"));
      mistakes.add(
          Mistake.of(
              secured, Tls.trusting(known.certificate()), "requires a trusted client certificate"));
      mistakes.add(Mistake.of(open.replace("http:", "https:"), mine, "try http://"));
      mistakes.add(Mistake.of(secured.replace("https:", "http:"), mine, NEEDS_TLS));
      mistakes.add(Mistake.of("http://127.0.0.1:" + Ports.free(), mine, "refused"));
      mistakes.add(Mistake.of("http://nowhere.invalid:2379", mine, "unknown host"));
      mistakes.forEach(Mistake::isExplained);
    } finally {
      Scratch.delete(directory);
    }
  }

  /** The server's GOAWAY races with a client's first request, so it takes many to see both ends. */
  @Test
  @Tag("extended")
  void everyClientIsToldWhyAPortClosesItsConnectionsAtOnce() throws Exception {
    Path directory = Scratch.directory("causes");
    TestAuthority known = TestAuthority.in(directory.resolve("known"), "known");
    TlsConfig.KeyFiles good = known.issue("good", Wish.of("server", "127.0.0.1"));
    String withoutGrpc = "http://127.0.0.1:" + Ports.free();
    try (BalsaServer server =
        BalsaServer.start(
            config(directory.resolve("a"), "https", good, known.certificate())
                .set(HttpSettings.LISTEN_CLIENT_HTTP_URLS, List.of(URI.create(withoutGrpc)))
                .build())) {
      String withoutTls = "http://127.0.0.1:" + server.clientPort();
      List<Mistake> mistakes = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        mistakes.add(Mistake.of(withoutTls, Tls.system(), NEEDS_TLS));
        mistakes.add(Mistake.of(withoutGrpc, Tls.system(), "HTTP/1.1 only|not serve gRPC"));
      }
      try {
        mistakes.forEach(Mistake::isExplained);
      } finally {
        mistakes.forEach(each -> each.client().close());
      }
    } finally {
      Scratch.delete(directory);
    }
  }

  @Test
  void aHostThatIsNotFoundIsLoggedOnceAndNotWithEachAttempt() {
    try (LogTap network = new LogTap("io.grpc.internal.ManagedChannelImpl", LogRecord::getMessage);
        BalsaClient client =
            BalsaClient.builder()
                .endpoints("http://nowhere.invalid:2379")
                .requestTimeout(Duration.ofSeconds(2))
                .reconnectPause(Duration.ofMillis(10), Duration.ofMillis(10))
                .build()) {
      UnavailableException received =
          assertThrows(UnavailableException.class, () -> client.kv().get("k").await());
      assertTrue(received.getCause() instanceof UnknownHostException, received::toString);
      assertEquals(1, network.lines.size());
    }
  }

  @Test
  void aWrongPasswordIsNamedWithItsServer() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      balsa.client().auth().addUser("root", "right").await();
      balsa.client().auth().addRole("root").await();
      balsa.client().auth().grantRole("root", "root").await();
      balsa.client().auth().enable().await();
      String address = balsa.endpoints().get(0);
      try (BalsaClient wrong =
          BalsaClient.builder().endpoints(address).user("root", "wrong").build()) {
        NotAllowedException received =
            assertThrows(NotAllowedException.class, () -> wrong.kv().get("k").await());
        assertTrue(received.getMessage().contains("authentication failed"), received.getMessage());
        assertTrue(received.getMessage().contains(address), received.getMessage());
        assertNotNull(received.getCause());
      }
    }
  }

  @Test
  void anEncryptedKeyIsNamedWithItsFile() throws IOException {
    Path directory = Scratch.directory("encrypted");
    Path key = directory.resolve("mine.key");
    Files.writeString(key, "-----BEGIN ENCRYPTED PRIVATE KEY-----\n");
    Tls tls = Tls.system().identity(directory.resolve("mine.pem"), key);
    IllegalArgumentException received =
        assertThrows(
            IllegalArgumentException.class,
            () -> BalsaClient.builder().endpoints("https://127.0.0.1:1").tls(tls).build());
    assertTrue(received.getMessage().contains(key + " is encrypted"), received.getMessage());
    Scratch.delete(directory);
  }
}
