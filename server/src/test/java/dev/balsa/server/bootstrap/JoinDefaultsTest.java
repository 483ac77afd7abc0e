package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import dev.balsa.server.api.transport.Listener;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.ConfigException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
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

  private static BalsaConfig onANetwork(String scheme, String... more) throws IOException {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--balsa-join=all.test");
    flags.add("--initial-advertise-peer-urls=" + scheme + "://m.test:80");
    return derive(flags.toArray(String[]::new));
  }

  @Test
  void callersReachTheDefaultClientPortOnlyWithTheSecret() throws IOException {
    BalsaConfig secured = onANetwork("http", "--balsa-join-secret-file=secret");
    assertEquals(
        "[http://0.0.0.0:80] [http://m.test:80] [https://0.0.0.0:2379] [https://m.test:2379]",
        urls(secured));
    assertEquals(
        List.of(new Listener(new InetSocketAddress("0.0.0.0", 2379), false, true)),
        ListenAddresses.forClients(secured));

    BalsaConfig changing =
        onANetwork("http", "--balsa-join-secret-file=secret", "--balsa-insecure");
    assertEquals("[http://0.0.0.0:2379]", changing.listenClientUrls().toString());
    BalsaConfig certified = onANetwork("https", "--peer-cert-file=a", "--peer-key-file=b");
    assertEquals("[http://127.0.0.1:2379]", certified.listenClientUrls().toString());
  }

  @Test
  void aPeerPortOnANetworkNeedsASecretCheckedCertificatesOrARequest() throws IOException {
    for (BalsaConfig open :
        List.of(
            onANetwork("http"),
            onANetwork("http", "--root-password=secret"),
            onANetwork("https", "--peer-auto-tls"),
            onANetwork("https", "--peer-cert-file=a", "--peer-key-file=b"),
            onANetwork(
                "http", "--peer-cert-file=a", "--peer-key-file=b", "--peer-trusted-ca-file=c"))) {
      String message =
          assertThrows(ConfigException.class, () -> ExposureCheck.requireProtection(open, ""))
              .getMessage();
      assertTrue(message.contains("openssl rand -hex 32 > secret"), message);
    }
    for (BalsaConfig allowed :
        List.of(
            onANetwork("http", "--balsa-join-secret-file=secret"),
            onANetwork("http", "--balsa-insecure"),
            onANetwork("http", "--listen-peer-urls=http://127.0.0.1:80"),
            onANetwork(
                "https", "--peer-cert-file=a", "--peer-key-file=b", "--peer-trusted-ca-file=c"))) {
      assertDoesNotThrow(() -> ExposureCheck.requireProtection(allowed, ""));
    }
  }
}
