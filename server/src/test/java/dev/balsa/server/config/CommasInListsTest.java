package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commas that do not separate two values. */
class CommasInListsTest {

  @Test
  void theInitialClusterMayHaveEmptyEntriesButNeedsAMember() {
    assertEquals(
        InitialCluster.parse("a=http://127.0.0.1:1,b=http://127.0.0.1:2"),
        InitialCluster.parse(",a=http://127.0.0.1:1,,b=http://127.0.0.1:2,\n"));
    assertThrows(ConfigException.class, () -> InitialCluster.parse(","));
  }

  @Test
  void aCommonNameInAListKeepsItsCommas(@TempDir Path directory) throws IOException {
    String text =
        """
        client-transport-security: {auto-tls: true, allowed-cn: "a, b"}
        peer-transport-security: {auto-tls: true, allowed-cn: ["Acme, Inc", c]}
        """;
    Path file = Files.writeString(directory.resolve("etcd.yaml"), text);
    BalsaConfig config = CommandLine.parse(List.of("--config-file=" + file), Map.of()).config();

    assertEquals(List.of("a", "b"), config.words(ClientTlsSettings.CLIENT_CERT_ALLOWED_CN));
    assertEquals(List.of("Acme, Inc", "c"), config.words(PeerTlsSettings.PEER_CERT_ALLOWED_CN));
  }
}
