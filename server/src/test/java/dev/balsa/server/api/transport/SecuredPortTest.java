package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.failureOf;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import dev.balsa.server.platform.tls.TlsServer;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecuredPortTest {

  private static final List<String> BOTH_VERSIONS = List.of("TLSv1.3", "TLSv1.2");

  @TempDir private static Path directory;

  private static TestAuthority authority;
  private static TestAuthority stranger;
  private static TlsConfig.KeyFiles server;
  private static TlsConfig.KeyFiles alice;
  private static TlsConfig.KeyFiles revoked;
  private static DirectReplica replica;
  private static ClientPort port;
  private static InetSocketAddress mutual;
  private static InetSocketAddress both;
  private static Path socket;

  @BeforeAll
  static void open() throws IOException {
    authority = TestAuthority.in(directory.resolve("known"), "known");
    stranger = TestAuthority.in(directory.resolve("unknown"), "unknown");
    server = authority.issue("server", Wish.of("server", "localhost", "127.0.0.1").rsa());
    alice = authority.issue("alice", Wish.of("alice", "client.test").inOldForm());
    revoked = authority.issue("revoked", Wish.of("bob", "client.test"));
    authority.revoke(authority.lastSerial());
    replica = new DirectReplica();
    socket = directory.resolve("balsa.sock");
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    port =
        open(
            config(BOTH_VERSIONS, List.of()),
            new Listener(any, false, true),
            new Listener(any, true, true),
            new Listener(UnixDomainSocketAddress.of(socket), true, false));
    mutual = port.addresses().get(0);
    both = port.addresses().get(1);
  }

  @AfterAll
  static void close() {
    port.close();
    replica.close();
    assertTrue(Files.notExists(socket), "the socket is gone with its server");
  }

  private static TlsConfig config(List<String> versions, List<String> suites) {
    return new TlsConfig(
        "client",
        server,
        server,
        authority.certificate(),
        true,
        directory.resolve("known/revoked.crl"),
        List.of(),
        List.of("client.test"),
        false,
        versions,
        suites,
        false);
  }

  private static ClientPort open(TlsConfig config, Listener... listeners) throws IOException {
    Metrics metrics = new Metrics();
    ApiServices api =
        new ApiServices(
            replica.api(), ApiSettings.DEFAULT, metrics, SystemEnvironment.SYSTEM_CLOCK);
    return ClientPort.open(
        new ListenSettings(List.of(listeners), TlsServer.open(config), BalsaConfig.defaults()),
        api,
        new HttpPages(replica.api(), ApiSettings.DEFAULT, metrics));
  }

  private static void put(InetSocketAddress address, TlsConfig.KeyFiles shown) throws IOException {
    TlsChannelCredentials.Builder tls =
        TlsChannelCredentials.newBuilder().trustManager(authority.certificate().toFile());
    if (shown != null) {
      tls.keyManager(Files.newInputStream(shown.certificate()), pkcs8(shown));
    }
    ManagedChannel channel = NettyChannelBuilder.forAddress(address, tls.build()).build();
    try {
      KVGrpc.newBlockingStub(channel).put(putOf("a", "").build());
    } finally {
      channel.shutdownNow();
    }
  }

  /** The private key in the only format that gRPC reads. */
  private static java.io.InputStream pkcs8(TlsConfig.KeyFiles files) throws IOException {
    return new java.io.ByteArrayInputStream(TestKeys.pkcs8(files).getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void servesGrpcAndBothVersionsOfHttpToThoseWithACertificate() throws Exception {
    put(mutual, alice);
    for (java.net.http.HttpClient.Version version : java.net.http.HttpClient.Version.values()) {
      java.net.http.HttpResponse<String> health =
          TestKeys.get(
              authority, alice, version, "https://localhost:" + mutual.getPort() + "/health");
      assertEquals(version, health.version());
      assertEquals("{\"health\":\"true\",\"reason\":\"\"}", health.body());
      String metrics =
          TestKeys.get(
                  authority, alice, version, "https://localhost:" + mutual.getPort() + "/metrics")
              .body();
      assertTrue(metrics.length() > 70_000, "more than one window of flow control");
    }
  }

  @Test
  void rejectsMissingOrInvalidCertificates() {
    refuses(null);
    refuses(stranger.issue("alice", Wish.of("alice", "client.test")));
    refuses(authority.issue("expired", Wish.of("alice", "client.test").expired()));
    refuses(authority.issue("elsewhere", Wish.of("alice", "other.test")));
    refuses(revoked);
  }

  private static void refuses(TlsConfig.KeyFiles shown) {
    assertEquals(Status.Code.UNAVAILABLE, failureOf(() -> put(mutual, shown)).getCode());
  }

  @Test
  void reloadsCertificatesAtTheNextHandshakeAndKeepsTheOldOnesIfInvalid() throws Exception {
    TestAuthority own = TestAuthority.in(directory.resolve("renewed"), "renewed");
    TlsConfig.KeyFiles files = own.issue("server", Wish.of("first", "localhost"));
    try (ClientPort renewed =
        open(
            TestAuthority.config(files, null),
            Listener.plain(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .and(new Listener(null, false, true)))) {
      int at = renewed.addresses().get(0).getPort();
      assertEquals("first", shownBy(at));
      own.issue("server", Wish.of("second", "localhost").rsa().inOldForm());
      assertEquals("second", shownBy(at));
      Files.writeString(files.certificate(), "-----BEGIN CERTIFICATE-----\nAAAA\n");
      assertEquals("second", shownBy(at));
      Files.writeString(files.certificate(), Files.readString(alice.certificate()));
      assertEquals("second", shownBy(at), "a certificate that the key does not fit");
      Files.delete(files.key());
      assertEquals("second", shownBy(at));
      own.issue("server", Wish.of("third", "localhost"));
      assertEquals("third", shownBy(at));
    }
  }

  private static String shownBy(int at) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    try (SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", at)) {
      tls.startHandshake();
      return dev.balsa.server.platform.tls.CertificateSubject.commonName(
          (X509Certificate) tls.getSession().getPeerCertificates()[0]);
    }
  }

  @Test
  void respondsWithAnErrorToPlaintextOnATlsPort() throws IOException {
    HttpClientProbe.Response answer = answerTo(mutual, "GET /health HTTP/1.1\r\nHost: x\r\n\r\n");
    assertEquals(400, answer.status());
    assertEquals("Client sent an HTTP request to an HTTPS server.\n", answer.body());
    try (Socket plain = new Socket(mutual.getAddress(), mutual.getPort())) {
      plain
          .getOutputStream()
          .write(
              "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                  .getBytes(StandardCharsets.ISO_8859_1));
      DataInputStream in = new DataInputStream(plain.getInputStream());
      in.skipNBytes(9 + 3);
      assertEquals(7, in.readByte(), "a GOAWAY frame");
      in.skipNBytes(5 + 4 + 4);
      assertEquals(
          "Client sent an HTTP request to an HTTPS server.",
          new String(in.readAllBytes(), StandardCharsets.US_ASCII));
    }
  }

  @Test
  void logsOnceForEachClientWhyItIsRejected() throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (LogTap log = new LogTap("dev.balsa.server.platform.tls");
        ClientPort fresh = open(config(BOTH_VERSIONS, List.of()), new Listener(any, false, true))) {
      InetSocketAddress address = fresh.addresses().get(0);
      for (int attempt = 0; attempt < 3; attempt++) {
        assertEquals(400, answerTo(address, "GET /health HTTP/1.1\r\n\r\n").status());
        failureOf(() -> put(address, null));
      }
      assertEquals(
          List.of(
              "tls: first record does not look like a TLS handshake",
              "tls: client didn't provide a certificate"),
          log.lines.stream().map(line -> line.replaceAll(".* error=", "")).toList());
      assertTrue(log.lines.get(0).contains("remote-addr=127.0.0.1:"), log.lines.get(0));
    }
  }

  private static HttpClientProbe.Response answerTo(InetSocketAddress address, String request)
      throws IOException {
    try (Socket plain = new Socket(address.getAddress(), address.getPort())) {
      plain.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String all = new String(plain.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      int end = all.indexOf("\r\n\r\n");
      return new HttpClientProbe.Response(
          all.substring(0, all.indexOf("\r\n")), List.of(), all.substring(end + 4));
    }
  }

  @Test
  void servesPlainAndTlsOnOnePortIfBothWereAskedFor() throws IOException {
    put(both, alice);
    assertEquals(200, HttpClientProbe.get(both, "/health").status());
  }

  @Test
  void servesAUnixDomainSocket() throws IOException {
    assertEquals("unix://" + socket, port.endpoints().get(2));
    try (SocketChannel unix = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      unix.write(
          ByteBuffer.wrap(
              "GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII)));
      ByteBuffer answer = ByteBuffer.allocate(4096);
      while (unix.read(answer) >= 0 && answer.hasRemaining()) {
        // until the server closes the connection
      }
      assertTrue(
          new String(answer.array(), 0, answer.position(), StandardCharsets.US_ASCII)
              .startsWith("HTTP/1.1 200 OK"));
    }
  }

  @Test
  void doesNotReplaceASocketThatIsInUse() {
    IOException taken =
        assertThrows(
            IOException.class,
            () ->
                open(
                    config(BOTH_VERSIONS, List.of()),
                    new Listener(UnixDomainSocketAddress.of(socket), true, false)));
    assertTrue(taken.getMessage().contains("Address already in use"), taken.getMessage());
  }

  @Test
  void stalledHandshakesDoNotBlockOtherClients() throws Exception {
    List<Socket> stalled = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Socket silent = new Socket(mutual.getAddress(), mutual.getPort());
      silent.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc});
      stalled.add(silent);
    }
    put(mutual, alice);
    for (Socket silent : stalled) {
      silent.close();
    }
  }

  @Test
  void usesTheConfiguredVersionsAndCipherSuites() throws Exception {
    String suite = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384";
    Listener listener =
        new Listener(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false, true);
    try (ClientPort newest = open(config(List.of("TLSv1.3"), List.of()), listener);
        ClientPort chosen = open(config(List.of("TLSv1.2"), List.of(suite)), listener)) {
      assertThrows(SSLException.class, () -> handshake(newest, "TLSv1.2", suite));
      assertEquals(suite, handshake(chosen, "TLSv1.2", suite));
      assertThrows(
          SSLException.class,
          () -> handshake(chosen, "TLSv1.2", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"));
    }
  }

  private static String handshake(ClientPort to, String version, String suite) throws Exception {
    try (SSLSocket tls =
        (SSLSocket)
            TestKeys.context(authority, alice)
                .getSocketFactory()
                .createSocket("127.0.0.1", to.addresses().get(0).getPort())) {
      tls.setEnabledProtocols(new String[] {version});
      tls.setEnabledCipherSuites(new String[] {suite});
      tls.startHandshake();
      return tls.getSession().getCipherSuite();
    }
  }
}
