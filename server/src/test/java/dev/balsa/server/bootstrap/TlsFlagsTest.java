package dev.balsa.server.bootstrap;

import static dev.balsa.server.api.services.Calls.failureOf;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.api.transport.TestKeys;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsClient;
import dev.balsa.server.platform.tls.TlsConfig;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The effect of the TLS flags on each of the three kinds of ports for clients. */
class TlsFlagsTest {

  private static final List<String> CHOSEN =
      List.of("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305");

  private static final String HEALTHY = "HTTP/1.1 200 OK {\"health\":\"true\",\"reason\":\"\"}";

  private static final int TIMEOUT_MILLIS = 60_000;

  @TempDir private static Path directory;

  private static TestAuthority authority;
  private static TlsConfig.KeyFiles alice;
  private static TlsConfig.KeyFiles revoked;
  private static TlsConfig.KeyFiles stranger;
  @AutoClose private static BalsaServer server;

  @BeforeAll
  static void start() throws Exception {
    authority = TestAuthority.in(directory.resolve("known"), "known");
    TlsConfig.KeyFiles own = authority.issue("server", Wish.of("server", "localhost", "127.0.0.1"));
    alice = authority.issue("alice", Wish.of("alice", "client.test"));
    revoked = authority.issue("revoked", Wish.of("bob", "client.test"));
    Path list = authority.revoke(authority.lastSerial());
    stranger =
        TestAuthority.in(directory.resolve("unknown"), "unknown")
            .issue("alice", Wish.of("alice", "client.test"));
    server =
        BalsaServer.start(
            SingleServer.parse(
                directory.resolve("data"),
                "--listen-client-urls=https://127.0.0.1:0",
                "--advertise-client-urls=https://127.0.0.1:2379",
                "--listen-client-http-urls=https://127.0.0.1:0",
                "--listen-metrics-urls=https://127.0.0.1:0,http://127.0.0.1:0",
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + authority.certificate(),
                "--client-cert-auth",
                "--client-crl-file=" + list,
                "--cipher-suites=" + String.join(",", CHOSEN)));
  }

  private static List<InetSocketAddress> secured() {
    return List.of(
        server.clientAddresses().get(0),
        server.httpAddresses().get(0),
        server.monitoringAddresses().get(0));
  }

  /**
   * Returns the first and the last line of the response to a health request.
   *
   * @param tls null for plain text
   */
  private static String health(SSLContext tls, InetSocketAddress at) throws IOException {
    SocketFactory sockets = tls == null ? SocketFactory.getDefault() : tls.getSocketFactory();
    try (Socket socket = sockets.createSocket(at.getAddress(), at.getPort())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket
          .getOutputStream()
          .write(
              "GET /health HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      byte[] answer = socket.getInputStream().readAllBytes();
      List<String> lines = new String(answer, StandardCharsets.US_ASCII).lines().toList();
      if (lines.isEmpty()) {
        throw new EOFException("the server hung up");
      }
      return lines.get(0) + " " + lines.get(lines.size() - 1);
    }
  }

  private static void put(InetSocketAddress at, TlsConfig.KeyFiles shown) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(at)
            .sslContext(TlsClient.forCalls(authority.certificate(), shown, false).context())
            .build();
    try {
      KVGrpc.newBlockingStub(channel).put(putOf("a", "").build());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aValidCertificateIsAcceptedOnEveryPort() throws Exception {
    put(secured().get(0), alice);
    for (InetSocketAddress each : secured().subList(1, 3)) {
      assertEquals(HEALTHY, health(TestKeys.context(authority, alice), each));
    }
  }

  /** GHSA-3wh4-j44w-pg92: the revocation list was ignored for gRPC if HTTP had its own ports. */
  @Test
  void aRevokedUntrustedOrMissingCertificateIsRejectedOnEveryPort() throws Exception {
    List<TlsConfig.KeyFiles> unwelcome = new ArrayList<>(List.of(revoked, stranger));
    unwelcome.add(null);
    for (TlsConfig.KeyFiles shown : unwelcome) {
      SSLContext tls = TestKeys.context(authority, shown);
      assertEquals(
          Status.Code.UNAVAILABLE, failureOf(() -> put(secured().get(0), shown)).getCode());
      for (InetSocketAddress each : secured()) {
        IOException cut = assertThrows(IOException.class, () -> health(tls, each));
        assertFalse(cut instanceof SocketTimeoutException, "nothing came, not even an end");
      }
    }
  }

  @Test
  void metricsInTheOpenNeedNoCertificateAndPlainTextNoneOfTheOthers() throws Exception {
    assertEquals(HEALTHY, health(null, server.monitoringAddresses().get(1)));
    for (InetSocketAddress each : secured()) {
      assertEquals(
          "HTTP/1.0 400 Bad Request Client sent an HTTP request to an HTTPS server.",
          health(null, each));
    }
  }

  /** Go has its own names for two of them; those of TLS 1.3 cannot be configured. */
  @Test
  void theCipherSuitesThatWereChosenAreTakenAndNoOthers() throws Exception {
    SSLContext context = TestKeys.context(authority, alice);
    for (InetSocketAddress each : secured()) {
      TreeSet<String> taken = new TreeSet<>();
      for (String suite : context.getSupportedSSLParameters().getCipherSuites()) {
        if (suite.startsWith("TLS_ECDHE_ECDSA_WITH_") && isTaken(context, each, "TLSv1.2", suite)) {
          taken.add(suite);
        }
      }
      assertEquals(
          new TreeSet<>(List.of(CHOSEN.get(0), CHOSEN.get(1) + "_SHA256")), taken, each.toString());
      assertTrue(isTaken(context, each, "TLSv1.3", "TLS_AES_256_GCM_SHA384"));
    }
  }

  private static boolean isTaken(
      SSLContext context, InetSocketAddress at, String version, String suite) throws IOException {
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(at.getAddress(), at.getPort())) {
      socket.setEnabledProtocols(new String[] {version});
      socket.setEnabledCipherSuites(new String[] {suite});
      socket.startHandshake();
      return socket.getSession().getCipherSuite().equals(suite);
    } catch (SSLException refused) {
      return false;
    }
  }

  @Test
  void aNameThatGoDoesNotKnowIsRefusedAtTheStartEvenWhereNobodySpeaksTls() {
    for (String name :
        List.of("TLS_MADE_UP", "ECDHE-RSA-AES128-GCM-SHA256", "tls_aes_128_gcm_sha256")) {
      BalsaConfig config =
          SingleServer.parse(
              directory.resolve("refused"),
              "--advertise-client-urls=http://127.0.0.1:2379",
              "--cipher-suites=" + CHOSEN.get(0) + "," + name);
      ConfigException refused =
          assertThrows(ConfigException.class, () -> BalsaServer.start(config).close());
      assertEquals("unexpected TLS cipher suite \"" + name + "\"", refused.getMessage());
    }
  }
}
