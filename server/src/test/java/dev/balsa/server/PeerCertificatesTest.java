package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import dev.balsa.server.bootstrap.TlsConfigFactory;
import dev.balsa.server.cluster.peer.ClusterLookup;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which certificates members accept from each other, by their names and by revocation. */
class PeerCertificatesTest {

  private static final String HOSTS_FILE = "jdk.net.hosts.file";

  @TempDir private Path directory;

  private TestAuthority authority;
  private KeyFiles own;
  private KeyFiles good;
  private KeyFiles revoked;
  private KeyFiles otherName;
  private URI peer;

  @BeforeEach
  void issue() throws IOException {
    authority = TestAuthority.in(directory.resolve("certificates"), "known");
    own = authority.issue("own", Wish.of("member", "127.0.0.1", "m.test"));
    good = authority.issue("good", Wish.of("member", "127.0.0.1", "m.test").inOldForm());
    otherName = authority.issue("other", Wish.of("guest", "127.0.0.1", "guest.test"));
    revoked = authority.issue("revoked", Wish.of("member", "127.0.0.1", "m.test").rsa());
    authority.revoke(authority.lastSerial());
    peer = URI.create("https://127.0.0.1:" + Ports.free());
  }

  private SingleServer as(KeyFiles files) {
    return SingleServer.in(directory.resolve("data"))
        .onlyMemberAt(peer.toString())
        .set(PeerTlsSettings.PEER_CERT_FILE, files.certificate().toString())
        .set(PeerTlsSettings.PEER_KEY_FILE, files.key().toString())
        .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, authority.certificate().toString())
        .set(PeerTlsSettings.PEER_CLIENT_CERT_AUTH, true);
  }

  /** Announces another member, so that a single member opens its peer port. */
  private static void expectAnother(BalsaServer server) {
    MemberAddRequest another =
        MemberAddRequest.newBuilder().addPeerURLs("https://127.0.0.1:1").setIsLearner(true).build();
    try (BalsaClient client = BalsaClient.connect("http://127.0.0.1:" + server.clientPort())) {
      assertTrue(client.raw().write(ClusterGrpc.getMemberAddMethod(), another).await().hasMember());
    }
  }

  /**
   * Returns the member list that the server sends to the owner of this certificate; null if it
   * refuses.
   */
  private ClusterLookup.Found responseTo(KeyFiles caller) throws IOException {
    return PeerProbe.send(
        TlsConfigFactory.forPeers(
            as(caller).build(), new SystemEnvironment("test").clock(), Optional.empty()),
        peer.toString());
  }

  @Test
  void hostNamesAndTheRevocationListAreChecked() throws IOException {
    BalsaConfig config =
        as(own)
            .set(PeerTlsSettings.PEER_CERT_ALLOWED_HOSTNAME, "elsewhere.test,m.test")
            .set(
                PeerTlsSettings.PEER_CRL_FILE,
                directory.resolve("certificates/revoked.crl").toString())
            .build();
    try (BalsaServer server = BalsaServer.start(config)) {
      expectAnother(server);
      assertEquals(2, responseTo(good).members().size());
      assertNull(responseTo(revoked));
      assertNull(responseTo(otherName));
      TestAuthority untrusted = TestAuthority.in(directory.resolve("unknown"), "unknown");
      assertNull(responseTo(untrusted.issue("x", Wish.of("member", "127.0.0.1", "m.test"))));
    }
  }

  @Test
  void aWildcardMayMatchAnyNameOfTheCallersAddress() throws IOException {
    KeyFiles wildcard = authority.issue("wildcard", Wish.of("member", "*.peers.db.test"));
    KeyFiles elsewhere = authority.issue("elsewhere", Wish.of("member", "*.other.db.test"));
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"),
            """
            127.0.0.1 m1 m1.peers.db.test # m1.other.db.test
            127.0.0.2 m2.other.db.test
            """);
    try (BalsaServer server = as(own).start()) {
      expectAnother(server);
      // The JVM has chosen its resolver by now, so this does not affect other tests.
      String before = System.setProperty(HOSTS_FILE, hosts.toString());
      try {
        assertNotNull(responseTo(wildcard));
        assertNull(responseTo(elsewhere));
      } finally {
        System.getProperties().compute(HOSTS_FILE, (name, now) -> before);
      }
    }
  }

  @Test
  void theCommonNameIsChecked() throws IOException {
    BalsaConfig config = as(own).set(PeerTlsSettings.PEER_CERT_ALLOWED_CN, "x,member").build();
    try (BalsaServer server = BalsaServer.start(config)) {
      expectAnother(server);
      assertEquals(2, responseTo(good).members().size());
      assertEquals(2, responseTo(revoked).members().size(), "no list was named");
      assertNull(responseTo(otherName));
    }
  }
}
