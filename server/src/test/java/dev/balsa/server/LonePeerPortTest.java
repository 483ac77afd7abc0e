package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Ports;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.BalsaConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single member answers on its peer port, as etcd does. */
class LonePeerPortTest {

  @TempDir Path directory;

  private BalsaServer start(int peerPort) throws IOException {
    BalsaConfig config =
        SingleServer.in(directory)
            .advertise("http://127.0.0.1:2379")
            .onlyMemberAt(Ports.url(peerPort))
            .build();
    return BalsaServer.startStandalone(config, ServerPlatform.ofTheMachine(config));
  }

  private static int status(int port, String path) throws IOException, InterruptedException {
    return HttpCalls.get("http://127.0.0.1:" + port + path).statusCode();
  }

  @Test
  void isOpenWhenTheMemberIsReady() throws Exception {
    int port = Ports.free();
    try (BalsaServer server = start(port)) {
      assertEquals(200, status(server.clientPort(), "/readyz"));
      assertEquals(200, status(port, "/version"));
      assertEquals(200, status(port, "/members"));
    }
  }

  @Test
  void refusesBrowsers() throws Exception {
    int port = Ports.free();
    try (BalsaServer server = start(port)) {
      assertEquals(200, status(server.clientPort(), "/readyz"));
      assertEquals(
          400, HttpCalls.get(Ports.url(port) + "/members", "Accept-Language", "en").statusCode());
    }
  }

  @Test
  void mayBeTakenByTheNextLoneMemberOfTheMachine() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        BalsaServer server = start(taken.getLocalPort())) {
      assertEquals(200, status(server.clientPort(), "/health"));
    }
  }
}
