package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.bootstrap.TlsConfigFactory;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three members that authenticate each other and their clients with certificates. */
@Tag("extended")
class SecuredClusterTest extends ServerCluster {

  private static final Clock CLOCK = new SystemEnvironment("test").clock();

  private TestAuthority authority;
  private TlsConfig.KeyFiles server;
  private TlsConfig.KeyFiles member;
  private TlsConfig.KeyFiles alice;

  @Override
  String peerScheme() {
    return "https";
  }

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(
            MemberSettings.LISTEN_CLIENT_URLS,
            List.of(URI.create("http://127.0.0.1:0"), URI.create("https://127.0.0.1:0")))
        .set(ClientTlsSettings.CERT_FILE, server.certificate().toString())
        .set(ClientTlsSettings.KEY_FILE, server.key().toString())
        .set(ClientTlsSettings.TRUSTED_CA_FILE, authority.certificate().toString())
        .set(ClientTlsSettings.CLIENT_CERT_AUTH, true)
        .set(PeerTlsSettings.PEER_CERT_FILE, member.certificate().toString())
        .set(PeerTlsSettings.PEER_KEY_FILE, member.key().toString())
        .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, authority.certificate().toString())
        .set(PeerTlsSettings.PEER_CLIENT_CERT_AUTH, true)
        .set(PeerTlsSettings.PEER_CERT_ALLOWED_CN, "member");
  }

  private void makeCertificates() {
    authority = TestAuthority.in(directory.resolve("certificates"), "known");
    server = authority.issue("server", Wish.of("server", "localhost", "127.0.0.1"));
    member = authority.issue("member", Wish.of("member", "localhost", "127.0.0.1").rsa());
    alice = authority.issue("alice", Wish.of("alice", "client.test"));
  }

  @Test
  void replicatesOverTlsAndReloadsCertificatesUnderLoad() throws Exception {
    makeCertificates();
    form();
    put(0, "a", "1");
    assertEquals("1", get(2, "a"));
    refusesStrangersAmongMembers();
    renewsCertificatesWhileClientsWrite();
    // A restarted member reconnects with the renewed certificate.
    stop(1);
    put(0, "b", "2");
    start(1);
    assertEquals("2", get(1, "b"));
  }

  /** Checks that peers without TLS or with another name in the certificate are refused. */
  private void refusesStrangersAmongMembers() throws IOException {
    try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), peerPort(0))) {
      plain
          .getOutputStream()
          .write("GET /version HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      byte[] response = plain.getInputStream().readAllBytes();
      assertTrue(response.length < 16, "nothing but an alert of TLS at most");
    }
    TlsConfig.KeyFiles own = member;
    try {
      member = alice;
      BalsaConfig.Builder untrusted = BalsaConfig.builder();
      adjust(untrusted);
      dev.balsa.server.cluster.peer.PeerTls tls =
          TlsConfigFactory.forPeers(untrusted.build(), CLOCK, Optional.empty());
      assertNull(PeerProbe.send(tls, "https://127.0.0.1:" + peerPort(0)));
      member = own;
      BalsaConfig.Builder friend = BalsaConfig.builder();
      adjust(friend);
      assertEquals(
          SIZE,
          PeerProbe.send(
                  TlsConfigFactory.forPeers(friend.build(), CLOCK, Optional.empty()),
                  "https://127.0.0.1:" + peerPort(0))
              .members()
              .size());
    } finally {
      member = own;
    }
  }

  private void renewsCertificatesWhileClientsWrite() throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    List<Throwable> failures = new ArrayList<>();
    Thread writer =
        new Thread(
            () -> {
              try {
                for (int i = 0; !over.get(); i++) {
                  put(0, "load", Integer.toString(i));
                }
              } catch (RuntimeException | Error e) {
                failures.add(e);
              }
            });
    writer.start();
    authority.issue("server", Wish.of("server", "localhost", "127.0.0.1").rsa());
    authority.issue("member", Wish.of("member", "localhost", "127.0.0.1"));
    over.set(true);
    writer.join();
    assertEquals(List.of(), failures);
  }
}
