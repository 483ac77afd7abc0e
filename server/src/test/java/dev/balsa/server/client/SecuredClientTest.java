package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.client.UnavailableException;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Mutual TLS with every source of certificates, and Unix domain sockets. */
class SecuredClientTest {

  private static final char[] PASSWORD = "changeit".toCharArray();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static Path directory;
  private static Path socket;
  private static Path securedSocket;
  private static TestAuthority authority;
  private static TlsConfig.KeyFiles alice;
  private static BalsaServer server;
  private static String secured;

  @BeforeAll
  static void start() throws Exception {
    directory = Scratch.directory("secured");
    socket = directory.resolve("client.sock");
    securedSocket = directory.resolve("secured.sock");
    authority = TestAuthority.in(directory.resolve("keys"), "known");
    TlsConfig.KeyFiles shown = authority.issue("server", Wish.of("server", "127.0.0.1"));
    alice = authority.issue("alice", Wish.of("alice", "client.test"));
    server =
        SingleServer.in(directory.resolve("data"))
            .listen("https://127.0.0.1:0", "unix://" + socket, "unixs://" + securedSocket)
            .listenForPeers(SingleServer.ANY_PORT)
            .set(ClientTlsSettings.CERT_FILE, shown.certificate().toString())
            .set(ClientTlsSettings.KEY_FILE, shown.key().toString())
            .set(ClientTlsSettings.TRUSTED_CA_FILE, authority.certificate().toString())
            .set(ClientTlsSettings.CLIENT_CERT_AUTH, true)
            .start();
    secured = "https://127.0.0.1:" + server.clientPort();
  }

  @AfterAll
  static void stop() {
    server.close();
    Scratch.delete(directory);
  }

  private static BalsaClient.Builder to(String endpoint, Tls tls) {
    return BalsaClient.builder().endpoints(endpoint).tls(tls).requestTimeout(TIMEOUT);
  }

  private static void isServed(BalsaClient.Builder builder) {
    try (BalsaClient client = builder.build()) {
      long revision = client.kv().put("k", "v").await().revision();
      assertEquals(revision, client.kv().get("k").await().orElseThrow().modRevision());
    }
  }

  private static void isRefused(BalsaClient.Builder builder) {
    try (BalsaClient client = builder.requestTimeout(Duration.ofMillis(500)).build()) {
      assertThrows(UnavailableException.class, () -> client.kv().put("k", "v").await());
    }
  }

  private static KeyStore empty() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static Certificate certificate(Path file) throws Exception {
    try (InputStream in = Files.newInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  private static KeyStore trusted() throws Exception {
    KeyStore store = empty();
    store.setCertificateEntry("ca", certificate(authority.certificate()));
    return store;
  }

  private static KeyStore own() throws Exception {
    String pem = Files.readString(alice.key()).replaceAll("-----[A-Z ]+-----", "");
    PrivateKey key =
        KeyFactory.getInstance("EC")
            .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem)));
    KeyStore store = empty();
    store.setKeyEntry("me", key, PASSWORD, new Certificate[] {certificate(alice.certificate())});
    return store;
  }

  @Test
  void pemFilesConfigureTrustAndIdentity() {
    Tls tls = Tls.trusting(authority.certificate()).identity(alice.certificate(), alice.key());
    isServed(to(secured, tls));
  }

  @Test
  void keyStoresConfigureTrustAndIdentity() throws Exception {
    isServed(to(secured, Tls.trusting(trusted()).identity(own(), PASSWORD)));
  }

  @Test
  void anSslContextConfiguresBothAndRejectsAnotherIdentity() throws Exception {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted());
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own(), PASSWORD);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    isServed(to(secured, Tls.of(context)));
    isRefused(to(secured.replace("127.0.0.1", "localhost"), Tls.of(context)));
    assertThrows(
        IllegalStateException.class,
        () -> Tls.of(context).identity(alice.certificate(), alice.key()));
  }

  @Test
  void aClientWithoutACertificateOrWithTheWrongCaFails() {
    TestAuthority untrusted = TestAuthority.in(directory.resolve("stranger"), "stranger");
    isRefused(to(secured, Tls.trusting(authority.certificate())));
    isRefused(
        to(
            secured,
            Tls.trusting(untrusted.certificate()).identity(alice.certificate(), alice.key())));
  }

  @Test
  void theServerNameIsVerifiedUnlessOverridden() {
    // The certificate says 127.0.0.1, the endpoint says localhost.
    String other = "https://localhost:" + server.clientPort();
    Tls tls = Tls.trusting(authority.certificate()).identity(alice.certificate(), alice.key());
    isRefused(to(other, tls));
    isServed(to(other, tls).authority("127.0.0.1"));
  }

  @Test
  void filesThatCannotBeReadAreReportedWhenTheClientIsBuilt() {
    Tls missing = Tls.trusting(directory.resolve("nothing.pem"));
    assertThrows(UncheckedIOException.class, () -> to(secured, missing).build());
  }

  @Test
  void aUnixSocketWorksLikeAPort() {
    isServed(to("unix://" + socket, Tls.system()));
    try (BalsaClient client = BalsaClient.connect("unix:" + socket)) {
      assertEquals(List.of("unix://" + socket), client.endpoints());
      Recorder seen = Recorder.of(client, dev.balsa.client.Watch.key("w"));
      client.kv().put("w", "1").await();
      assertEquals(List.of("w=1"), seen.awaitChanges(1));
    }
    IllegalArgumentException none =
        assertThrows(IllegalArgumentException.class, () -> BalsaClient.connect("unix://"));
    assertTrue(none.getMessage().contains("unix:///path"), none.getMessage());
  }

  @Test
  void aUnixSocketWithTlsRequiresCertificatesToo() {
    String endpoint = "unixs://" + securedSocket;
    Tls tls = Tls.trusting(authority.certificate()).identity(alice.certificate(), alice.key());
    // A path is no name that a certificate could have.
    isServed(to(endpoint, tls).authority("127.0.0.1"));
    isRefused(to(endpoint, Tls.trusting(authority.certificate())).authority("127.0.0.1"));
    isRefused(to(endpoint, tls).authority("somebody.test"));
  }
}
