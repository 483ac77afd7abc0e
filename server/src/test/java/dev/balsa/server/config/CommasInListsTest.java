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

/** Which commas separate two values. */
class CommasInListsTest {

  @Test
  void theInitialClusterMayHaveEmptyEntriesButNeedsAMember() {
    assertEquals(
        InitialCluster.parse("a=http://127.0.0.1:1,b=http://127.0.0.1:2"),
        InitialCluster.parse(",a=http://127.0.0.1:1,,b=http://127.0.0.1:2,\n"));
    assertThrows(ConfigException.class, () -> InitialCluster.parse(","));
  }

  @Test
  void aClientsCommonNameKeepsItsCommasOnlyInAList(@TempDir Path directory) throws IOException {
    Setting<String> names = ClientTlsSettings.CLIENT_CERT_ALLOWED_CN;
    assertEquals(
        List.of("Acme, Inc", "c"), allowing(directory, "client", "['Acme, Inc', c]").words(names));
    assertEquals(List.of("a", "b"), allowing(directory, "client", "'a, b'").words(names));
  }

  @Test
  void aCommaSeparatesTheCommonNamesOfPeersEvenInAList(@TempDir Path directory) throws IOException {
    for (String names : List.of("['a,b', c]", "['a, b,c,']", "[[a, b], c]", "'a,b,c'")) {
      assertEquals(
          List.of("a", "b", "c"),
          allowing(directory, "peer", names).words(PeerTlsSettings.PEER_CERT_ALLOWED_CN),
          names);
    }
  }

  private static BalsaConfig allowing(Path directory, String side, String names)
      throws IOException {
    String tls = "cert-file: a, key-file: b, trusted-ca-file: c";
    String text = "%s-transport-security: {%s, allowed-cn: %s}".formatted(side, tls, names);
    Path file = Files.writeString(directory.resolve("etcd.yaml"), text);
    return CommandLine.parse(List.of("--config-file=" + file), Map.of()).config();
  }
}
