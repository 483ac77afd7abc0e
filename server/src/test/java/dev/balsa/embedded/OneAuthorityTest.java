package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.programs.Ports;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code tls(…)} has one authority for both ports, and still tells members from clients. */
class OneAuthorityTest {

  private static boolean answers(int port, KeyFiles caller, Path authority) throws Exception {
    KeyPairFiles own = KeyPairFiles.read(caller.certificate(), caller.key());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {new OwnKeys(() -> own)},
        new TrustManager[] {Authorities.read(authority)},
        null);
    try (Socket socket = context.getSocketFactory().createSocket("127.0.0.1", port)) {
      String request = "GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return socket.getInputStream().read() == 'H';
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void aClientsCertificateOpensOnlyTheClientPort(@TempDir Path directory) throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "authority");
    Path trusted = authority.certificate();
    KeyFiles own = authority.issue("own", Wish.of("own", "127.0.0.1"));
    int peerPort = Ports.free();
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .join("127.0.0.1")
            .port(peerPort)
            .voters(1)
            .directory(directory.resolve("data"))
            .tls(own.certificate(), own.key(), trusted)
            .start()) {
      KeyFiles member = authority.issue("member", Wish.of("member", "127.0.0.1"));
      assertTrue(answers(peerPort, member, trusted));

      for (KeyFiles client :
          List.of(
              authority.issue("without-host", Wish.of("alice")),
              authority.issueForClient("for-clients", Wish.of("bob", "127.0.0.1")))) {
        assertTrue(answers(URI.create(balsa.endpoints().get(0)).getPort(), client, trusted));
        assertFalse(answers(peerPort, client, trusted), client.toString());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://127.0.0.1:", "HTTP://localhost:"})
  void aPlainClientPortMayStayOnLoopback(String host, @TempDir Path directory) throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "authority");
    KeyFiles own = authority.issue("own", Wish.of("own", "127.0.0.1"));
    int[] ports = Ports.free(2);
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .join("127.0.0.1")
            .port(ports[0])
            .voters(1)
            .directory(directory.resolve("data"))
            .tls(own.certificate(), own.key(), authority.certificate())
            .flag("listen-client-urls", host + ports[1])
            .start()) {
      assertEquals("hello", SmallApplication.use("http://127.0.0.1:" + ports[1]));
      assertEquals("hello", SmallApplication.use(balsa.client()));
      assertTrue(answers(ports[0], own, authority.certificate()));
    }
  }
}
