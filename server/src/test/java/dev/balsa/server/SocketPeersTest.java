package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three members that connect through Unix domain sockets. */
class SocketPeersTest extends ServerCluster {

  private String scheme = "unix";
  private String prefix = "m";
  private TestAuthority authority;
  private TlsConfig.KeyFiles member;

  private Path socket(int i) {
    return directory.resolve(prefix + i + ".sock");
  }

  @Override
  public String peerUrl(int i) {
    return scheme + "://" + socket(i);
  }

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    if (member != null) {
      builder
          .set(PeerTlsSettings.PEER_CERT_FILE, member.certificate().toString())
          .set(PeerTlsSettings.PEER_KEY_FILE, member.key().toString())
          .set(PeerTlsSettings.PEER_TRUSTED_CA_FILE, authority.certificate().toString())
          .set(PeerTlsSettings.PEER_CLIENT_CERT_AUTH, true);
    }
  }

  @Test
  void membersReplicateAndARestartedOneRejoins() throws Exception {
    form();
    agreeAndTakeBackOne();
    assertThrows(IOException.class, () -> BalsaServer.start(config(0)).close(), "taken");
    stopAll();
    for (int i = 0; i < SIZE; i++) {
      assertFalse(Files.exists(socket(i)), "nothing stays behind");
    }
  }

  @Test
  void membersReplicateOverTls() throws Exception {
    scheme = "unixs";
    authority = TestAuthority.in(directory.resolve("certificates"), "known");
    member = authority.issue("member", Wish.of("member", "localhost"));
    form();
    agreeAndTakeBackOne();
  }

  @Test
  @Tag("extended")
  void membersReplicateWhateverLettersThePathsContain() throws Exception {
    assumeTrue("UTF-8".equals(System.getProperty("sun.jnu.encoding")), "needs a UTF-8 locale");
    prefix = "josé";
    form();
    agreeAndTakeBackOne();
  }

  private void agreeAndTakeBackOne() {
    put(0, "a", "1");
    assertEquals("1", get(2, "a"));
    stop(1);
    assertFalse(Files.exists(socket(1)));
    put(0, "b", "2");
    start(1);
    assertEquals("2", get(1, "b"));
    assertTrue(Files.exists(socket(1)));
  }

  @Test
  void acceptsEtcdsUrlFormats() {
    assertEquals("m1:1", pathOf("unix://m1:1"));
    assertEquals("run/m1.sock", pathOf("unixs://run/m1.sock"));
    assertEquals("/run/m1.sock", pathOf("unix:///run/m1.sock"));
    assertEquals("/run/m1.sock", pathOf("unix:/run/m1.sock"));
    assertEquals("m1.sock", pathOf("unix:m1.sock"));
  }

  private static String pathOf(String url) {
    return dev.balsa.server.platform.env.SocketFiles.of(URI.create(url)).getPath().toString();
  }
}
