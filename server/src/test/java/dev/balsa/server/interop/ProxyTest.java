package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** etcd's gateway and gRPC proxy work in front of Balsa. */
@Needs({Program.ETCD, Program.ETCDCTL})
class ProxyTest {

  private Subject balsa;
  private Process proxy;
  private Etcdctl ctl;

  @BeforeEach
  void start() {
    balsa = Subjects.newest();
  }

  @AfterEach
  void stop() {
    if (proxy != null) {
      proxy.destroyForcibly();
    }
    balsa.close();
  }

  private void proxy(String... command) throws IOException {
    int port = Ports.free();
    List<String> words = new ArrayList<>(List.of("etcd"));
    words.addAll(List.of(command));
    words.add("--listen-addr=127.0.0.1:" + port);
    words.add("--endpoints=127.0.0.1:" + balsa.clientPort());
    proxy =
        new ProcessBuilder(words)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    Eventually.until("the proxy listens", () -> !proxy.isAlive() || isOpen(port));
    assertTrue(proxy.isAlive(), "the proxy has ended");
    ctl = new Etcdctl("127.0.0.1:" + port);
  }

  private static boolean isOpen(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (java.net.ConnectException notYet) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String ok(String... words) {
    Etcdctl.Output output = ctl.run(words);
    assertEquals(0, output.exit(), output.toString());
    return output.out().strip();
  }

  private void assertServes() {
    try (Etcdctl.Session watch = ctl.start("watch", "--rev=1", "k")) {
      ok("put", "k", "1");
      assertEquals(List.of("PUT", "k", "1"), watch.lines(3));
      assertEquals("k\n1", ok("get", "k"));
      ok("put", "k", "2");
      assertEquals(List.of("PUT", "k", "2"), watch.lines(3));
    }
    String lease = ok("lease", "grant", "600").split(" ", -1)[1];
    ok("put", "--lease=" + lease, "leased", "1");
    assertTrue(ok("lease", "keep-alive", "--once", lease).endsWith("keepalived with TTL(600)"));
    ok("lease", "revoke", lease);
    assertEquals("", ok("get", "leased"));
    assertEquals("1", ok("del", "k"));
  }

  @Test
  void etcdsGatewayForwardsConnections() throws IOException {
    proxy("gateway", "start");
    assertServes();
  }

  @Test
  void etcdsGrpcProxyServesClientsAndSharesTheirWatches() throws IOException {
    proxy("grpc-proxy", "start");
    assertServes();
  }
}
