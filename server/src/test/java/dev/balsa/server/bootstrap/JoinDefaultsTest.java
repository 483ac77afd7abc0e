package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.balsa.programs.Ports;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JoinDefaultsTest {

  private static BalsaConfig derive(String... flags) throws IOException {
    return JoinDefaults.apply(CommandLine.parse(List.of(flags), Map.of()).config());
  }

  private static String urls(BalsaConfig config) {
    return "%s %s %s %s"
        .formatted(
            config.listenPeerUrls(),
            config.initialAdvertisePeerUrls(),
            config.listenClientUrls(),
            config.advertiseClientUrls());
  }

  @Test
  void withoutTheFlagNothingChanges() throws IOException {
    BalsaConfig config = BalsaConfig.defaults();
    assertSame(config, JoinDefaults.apply(config));
  }

  @Test
  void aMemberTakesTheFirstLocalEntryThatIsFreeAndKeepsItsDataDirectory() throws IOException {
    int port = Ports.free();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      BalsaConfig config =
          derive("--balsa-join=127.0.0.1:%d,127.0.0.1:%d".formatted(taken.getLocalPort(), port));
      String peer = List.of(Ports.url(port)).toString();
      String client = List.of(Ports.url(port - 1)).toString();
      assertEquals(String.join(" ", peer, peer, client, client), urls(config));
      assertEquals("127.0.0.1-" + port, config.name());
      assertEquals(Path.of("default.etcd"), config.dataDir());
      assertEquals(urls(config), urls(JoinDefaults.apply(config)));
    }
  }

  @Test
  void wildcardListenersAreAdvertisedUnderTheAddressThatLeadsToTheList() throws IOException {
    assertEquals(
        "[http://0.0.0.0:7001] [http://127.0.0.1:7001] [http://0.0.0.0:7000] [http://127.0.0.1:7000]",
        urls(
            derive(
                "--balsa-join=127.0.0.1:7003",
                "--listen-peer-urls=http://0.0.0.0:7001",
                "--listen-client-urls=http://0.0.0.0:7000")));
  }

  @Test
  void anAdvertisedNameStaysAndNeedsNoDns() throws IOException {
    BalsaConfig config =
        derive(
            "--balsa-join=all.test", "--name=m", "--initial-advertise-peer-urls=http://m.test:80");
    assertEquals(
        "[http://0.0.0.0:80] [http://m.test:80] [http://0.0.0.0:2379] [http://m.test:2379]",
        urls(config));
    assertEquals("m", config.name());
  }
}
