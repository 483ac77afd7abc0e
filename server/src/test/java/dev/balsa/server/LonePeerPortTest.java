package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Ports;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single member answers on its peer port, as etcd does. */
class LonePeerPortTest {

  @TempDir Path directory;

  private BalsaServer start(int peerPort) throws IOException {
    List<URI> peer = List.of(URI.create("http://127.0.0.1:" + peerPort));
    BalsaConfig config =
        BalsaConfig.builder()
            .set(MemberSettings.DATA_DIR, directory.toString())
            .set(MemberSettings.LISTEN_CLIENT_URLS, List.of(URI.create("http://127.0.0.1:0")))
            .set(
                ClusterSettings.ADVERTISE_CLIENT_URLS, List.of(URI.create("http://127.0.0.1:2379")))
            .set(MemberSettings.LISTEN_PEER_URLS, peer)
            .set(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, peer)
            .set(ClusterSettings.INITIAL_CLUSTER, "default=" + peer.get(0))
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
  void mayBeTakenByTheNextLoneMemberOfTheMachine() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        BalsaServer server = start(taken.getLocalPort())) {
      assertEquals(200, status(server.clientPort(), "/health"));
    }
  }
}
