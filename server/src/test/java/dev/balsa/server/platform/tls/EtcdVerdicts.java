package dev.balsa.server.platform.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.x509.ParsedCertificate;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/**
 * Asks a real etcd which certificates it accepts: the one on the PATH, or the one that the property
 * {@code certificates.etcd} names. One process judges many chains, and trusts all their roots.
 */
final class EtcdVerdicts {

  private static final int TIMEOUT_MILLIS = 60_000;

  private final Path program = Path.of(System.getProperty("certificates.etcd", "etcd"));
  private final Path directory;
  private final KeyFiles own;

  EtcdVerdicts(Path directory, KeyFiles own) {
    this.directory = directory;
    this.own = own;
  }

  /** The minor version of the Go that built this etcd. */
  int goVersion() throws IOException {
    Process process = new ProcessBuilder(program.toString(), "--version").start();
    String output = new String(process.getInputStream().readAllBytes(), US_ASCII);
    Matcher version = Pattern.compile("go1\\.(\\d+)").matcher(output);
    assertTrue(version.find(), output);
    return Integer.parseInt(version.group(1));
  }

  /** Presents a chain whatever its defects, and trusts everyone. */
  static SSLContext presenting(DraftChain chain) throws Exception {
    List<X509Certificate> certificates = new ArrayList<>();
    for (CertificateDraft each : chain.sent) {
      try {
        certificates.add(ParsedCertificate.decode(each.encoded()));
      } catch (CertificateException refusedByBothParsers) {
        certificates.add(new UnparsedCertificate(each.encoded(), each.key.getPublic()));
      }
    }
    KeyPairFiles pair = new KeyPairFiles(certificates, chain.leaf.key.getPrivate());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        new KeyManager[] {new OwnKeys(() -> pair)},
        InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
        null);
    return context;
  }

  private ServerProcess etcd(String prefix, List<DraftChain> chains, int[] ports, String... more)
      throws Exception {
    Path home = Files.createTempDirectory(directory, "etcd");
    List<CertificateDraft> trusted = chains.stream().flatMap(c -> c.trusted.stream()).toList();
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add(prefix + "cert-file=" + own.certificate());
    flags.add(prefix + "key-file=" + own.key());
    flags.add(prefix + "trusted-ca-file=" + DraftChain.write(home.resolve("ca.pem"), trusted));
    flags.addAll(List.of("--heartbeat-interval=10", "--election-timeout=100"));
    return new ServerProcess(program, home.resolve("data"), ports, Map.of(), flags);
  }

  /** Whether etcd serves clients that present these chains. */
  List<Boolean> ofClients(List<DraftChain> chains, String... flags) throws Exception {
    try (ServerProcess etcd = etcd("--", chains, Ports.free(2), flags)) {
      etcd.start();
      List<Boolean> verdicts = new ArrayList<>();
      for (DraftChain chain : chains) {
        verdicts.add(isServed(presenting(chain), etcd.clientPort()));
      }
      return verdicts;
    }
  }

  private static boolean isServed(SSLContext client, int port) throws IOException {
    try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      try {
        socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
        return socket.getInputStream().read() == 'H';
      } catch (SSLException | SocketException rejected) {
        return false;
      }
    }
  }

  /** Whether etcd accepts servers with these chains. It connects to them as to its peers. */
  List<Boolean> ofServers(List<DraftChain> chains) throws Exception {
    int[] ports = Ports.free(2);
    StringBuilder cluster = new StringBuilder("default=https://127.0.0.1:" + ports[1]);
    List<ServerSocket> servers = new ArrayList<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Callable<Boolean>> handshakes = new ArrayList<>();
      for (DraftChain chain : chains) {
        ServerSocket server =
            presenting(chain)
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
        servers.add(server);
        handshakes.add(() -> completesHandshake(server));
        int port = server.getLocalPort();
        cluster.append(",m" + port + "=https://" + chain.host + ":" + port);
      }
      try (ServerProcess etcd = etcd("--peer-", chains, ports, "--initial-cluster=" + cluster)) {
        etcd.launch();
        List<Boolean> verdicts = new ArrayList<>();
        for (Future<Boolean> verdict : threads.invokeAll(handshakes)) {
          verdicts.add(verdict.get());
        }
        return verdicts;
      }
    } finally {
      threads.shutdownNow();
      for (ServerSocket server : servers) {
        server.close();
      }
    }
  }

  /** Go rejects a server with an alert; a connection that just ends has timed out, and returns. */
  private static boolean completesHandshake(ServerSocket server) throws IOException {
    server.setSoTimeout(TIMEOUT_MILLIS);
    while (true) {
      try (SSLSocket socket = (SSLSocket) server.accept()) {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        socket.startHandshake();
        server.close();
        return true;
      } catch (SSLException | SocketException e) {
        if (String.valueOf(e.getMessage()).contains("Received fatal alert")) {
          server.close();
          return false;
        } else if (server.isClosed()) {
          throw e;
        }
      }
    }
  }
}
