package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A client that never closes its connections does not stop a server with few descriptors. */
@Tag("extended")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class LeakedConnectionsTest {

  private static final Path SERVER = Path.of("../server/bin/balsa").toAbsolutePath().normalize();
  private static final int DESCRIPTORS = 1_024;
  private static final int WRITES = 250;
  private static final int WRITES_OF_TWO_SEGMENTS = 35;

  /** The HTTP/2 preface and an empty SETTINGS frame. */
  private static final byte[] GREETING =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  private final List<Socket> leaked = new ArrayList<>();

  @AfterEach
  void closeConnections() throws IOException {
    for (Socket each : leaked) {
      each.close();
    }
  }

  @Test
  void theStoreGrowsWhileTheClientPortIsFull(@TempDir Path directory) throws Exception {
    try (ServerProcess server = new ServerProcess(launcher(directory), directory.resolve("data"))) {
      server.start();
      try (BalsaClient client = BalsaClient.connect("127.0.0.1:" + server.clientPort())) {
        long first = client.kv().put("first", "").await().revision();
        while (leak(server.clientPort())) {
          assertTrue(leaked.size() < DESCRIPTORS);
        }
        assertTrue(server.awaitSaid("too many connections", 60), server::log);
        write(client, first, WRITES);
      }
      assertTrue(server.isAlive(), server::log);
      assertTrue(leaked.size() > DESCRIPTORS / 3, leaked.size() + " connections");
    }
  }

  @Test
  void theLogGrowsWhileSilentConnectionsFillAPeerPortWithTls(@TempDir Path directory)
      throws Exception {
    int[] ports = Ports.free(2);
    String url = "https://127.0.0.1:" + ports[1];
    List<String> flags =
        List.of(
            "--peer-auto-tls",
            "--listen-peer-urls=" + url,
            "--initial-advertise-peer-urls=" + url,
            "--initial-cluster=default=" + url);
    try (ServerProcess server =
        new ServerProcess(launcher(directory), directory.resolve("data"), ports, Map.of(), flags)) {
      server.start();
      try (BalsaClient client = BalsaClient.connect("127.0.0.1:" + server.clientPort())) {
        long first = client.kv().put("first", "").await().revision();
        while (leaked.size() < DESCRIPTORS) {
          leaked.add(new Socket(InetAddress.getLoopbackAddress(), ports[1]));
        }
        assertTrue(server.awaitSaid("too many connections", 60), server::log);
        write(client, first, WRITES_OF_TWO_SEGMENTS);
      }
    }
  }

  private static Path launcher(Path directory) throws IOException {
    Path launcher =
        Files.writeString(
            directory.resolve("launcher"),
            "#!/bin/sh\nulimit -n %d\nexec '%s' \"$@\"\n".formatted(DESCRIPTORS, SERVER));
    assertTrue(launcher.toFile().setExecutable(true));
    return launcher;
  }

  private static void write(BalsaClient client, long revision, int megabytes) {
    SplittableRandom random = new SplittableRandom(1);
    byte[] value = new byte[750_000];
    for (int i = 1; i <= megabytes; i++) {
      random.nextBytes(value);
      String text = Base64.getEncoder().encodeToString(value);
      assertEquals(revision + i, client.kv().put("key" + i, text).await().revision());
    }
  }

  /** Opens a connection; false if the server closes it instead of answering. */
  private boolean leak(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    leaked.add(socket);
    try {
      socket.getOutputStream().write(GREETING);
      return socket.getInputStream().read() >= 0;
    } catch (SocketException reset) {
      return false;
    }
  }
}
