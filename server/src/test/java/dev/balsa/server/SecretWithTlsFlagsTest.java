package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.programs.Ports;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.SecretRules;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TlsConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller without the join secret gets no data, whichever of etcd's TLS flags a member has. */
class SecretWithTlsFlagsTest {

  private static final String SECRET = "0123456789abcdef".repeat(4);
  private static final String RANGE = "{\"key\":\"a2V5\"}";
  private static final List<String> FLAGS =
      List.of("auto-tls", "cert-file", "trusted-ca-file", "client-cert-auth");

  private final int[] ports = Ports.free(2);

  @TempDir private Path directory;
  private TestAuthority authority;
  private TlsConfig.KeyFiles own;
  private int starts;

  @BeforeEach
  void issueCertificate() throws IOException {
    authority = TestAuthority.in(directory, "authority");
    own = authority.issue("member", TestAuthority.Wish.of("member", "localhost"));
  }

  /** A cluster of one whose client port has the default scheme. */
  private BalsaConfig config(List<String> more) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "--data-dir=" + directory.resolve("data" + starts++),
                "--balsa-join=127.0.0.1:" + ports[0],
                "--balsa-voters=1",
                "--balsa-join-secret=" + SECRET,
                "--listen-peer-urls=http://127.0.0.1:" + ports[0],
                "--advertise-client-urls=https://localhost:" + ports[1],
                "--heartbeat-interval=20",
                "--election-timeout=200",
                "--bcrypt-cost=4",
                "--enable-pprof",
                "--unsafe-no-fsync"));
    all.addAll(more);
    return CommandLine.parse(all, Map.of()).config();
  }

  /** Returns the flags whose bits are set, for the port with this prefix. */
  private List<String> flags(String prefix, int bits) {
    List<String> all = new ArrayList<>();
    for (int bit = 0; bit < FLAGS.size(); bit++) {
      String flag = "--" + prefix + FLAGS.get(bit);
      if ((bits >> bit & 1) == 0) {
        continue;
      }
      if (flag.endsWith("cert-file")) {
        all.addAll(
            List.of(flag + "=" + own.certificate(), "--" + prefix + "key-file=" + own.key()));
      } else {
        all.add(flag.endsWith("ca-file") ? flag + "=" + authority.certificate() : flag);
      }
    }
    return all;
  }

  /** Callers without TLS, without a certificate, and with one from their own authority. */
  private List<SocketFactory> strangers() throws IOException, GeneralSecurityException {
    TlsConfig.KeyFiles other =
        TestAuthority.in(Files.createDirectory(directory.resolve("other")), "other")
            .issue("stranger", TestAuthority.Wish.of("member", "localhost"));
    KeyPairFiles keys = KeyPairFiles.read(other.certificate(), other.key());
    List<SocketFactory> all = new ArrayList<>(List.of(SocketFactory.getDefault()));
    for (KeyManager[] shown :
        List.of(new KeyManager[0], new KeyManager[] {new OwnKeys(() -> keys)})) {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(shown, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
      all.add(context.getSocketFactory());
    }
    return all;
  }

  /** Returns the response, or the error. */
  private static String ask(SocketFactory caller, int port, String path, String body) {
    try (Socket socket = caller.createSocket(InetAddress.getLoopbackAddress(), port)) {
      String request =
          "%s %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(body.isEmpty() ? "GET" : "POST", path, body.length(), body);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException refused) {
      return refused.toString();
    }
  }

  private static boolean isOk(String response) {
    return response.startsWith("HTTP/1.1 200");
  }

  @Test
  void everyCombinationIsRefusedWithItsCauseOrKeepsStrangersOut() throws Exception {
    List<SocketFactory> strangers = strangers();
    List<Integer> started = new ArrayList<>();
    for (int bits = 0; bits < 1 << FLAGS.size(); bits++) {
      List<String> forClients = flags("", bits);
      List<String> forPeers = flags("peer-", bits);
      if (forPeers.toString().matches(".*(auto-tls|cert-file).*")) {
        forPeers.add("--listen-peer-urls=https://127.0.0.1:" + ports[0]);
        forPeers.add("--initial-advertise-peer-urls=https://localhost:" + ports[0]);
      }
      List<String> both = new ArrayList<>(forClients);
      both.addAll(forPeers);
      try (BalsaServer _ = BalsaServer.start(config(both))) {
        started.add(bits);
        for (SocketFactory stranger : strangers) {
          assertFalse(isOk(ask(stranger, ports[0], "/members", "")), both.toString());
          assertFalse(isOk(ask(stranger, ports[1], "/v3/kv/range", RANGE)), both.toString());
        }
      } catch (ConfigException refused) {
        assertTrue(refused.getMessage().contains("join secret on the peer"), refused.getMessage());
        String message =
            assertThrows(ConfigException.class, () -> BalsaServer.start(config(forClients)))
                .getMessage();
        assertTrue(message.contains("join secret on the client port"), message);
      }
    }
    // No certificate of its own, or one with an authority.
    assertEquals(List.of(0, 4, 6, 7, 8, 12, 14, 15), started);
  }

  @Test
  void thisMachinesProgramsGetOnlyProbesAndMetrics() throws Exception {
    SocketFactory plain = SocketFactory.getDefault();
    try (BalsaServer _ = BalsaServer.start(config(List.of()))) {
      for (String path :
          List.of("/health", "/livez", "/readyz?verbose", "/readyz/data_corruption", "/metrics")) {
        assertTrue(isOk(ask(plain, ports[1], path, "")), path);
      }
      for (String path :
          List.of(
              "/",
              "/version",
              "/debug/vars",
              "/debug/pprof/",
              "/livez/../version",
              "/v3/watch",
              "/v3/kv/range")) {
        String response = ask(plain, ports[1], path, path.startsWith("/v3") ? RANGE : "");
        assertTrue(
            response.contains("ETCDCTL_SECRET") && response.contains("--listen-client-urls"),
            response);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theDefaultUrlsOfAFixedMemberNeedTheSecretUnlessItIsInsecure(boolean insecure) {
    BalsaConfig config =
        CommandLine.parse(
                List.of("--balsa-join-secret=" + SECRET, "--balsa-insecure=" + insecure), Map.of())
            .config();
    String expected = insecure ? "[http://localhost:2379]" : "[https://localhost:2379]";
    assertEquals(expected, config.listenClientUrls().toString());
    assertEquals(expected, config.advertiseClientUrls().toString());
  }

  @Test
  void aPortForHttpAloneIsCheckedToo() {
    BalsaConfig config =
        config(
            List.of(
                "--auto-tls",
                "--listen-client-urls=http://127.0.0.1:" + ports[1],
                "--listen-client-http-urls=https://127.0.0.1:0"));
    assertThrows(ConfigException.class, () -> SecretRules.checkClients(config));
  }

  @Test
  void aRootPasswordDoesNotLetAnUnverifiedCertificateReplaceTheSecret() {
    List<String> flags = flags("", 1 << FLAGS.indexOf("cert-file"));
    flags.add("--root-password=sesame");
    String message =
        assertThrows(ConfigException.class, () -> BalsaServer.start(config(flags)).close())
            .getMessage();
    assertTrue(message.contains("would replace the join secret on the client port"), message);
  }
}
