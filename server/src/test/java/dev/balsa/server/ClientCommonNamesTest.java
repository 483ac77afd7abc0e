package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Tls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key {@code allowed-cn} for clients, which etcd has only in its config file. */
class ClientCommonNamesTest {

  @TempDir private Path directory;

  private BalsaConfig config(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("etcd.yaml"), text);
    return CommandLine.parse(List.of("--config-file=" + file), Map.of()).config();
  }

  private static BalsaClient.Builder client(
      BalsaServer server, TestAuthority authority, String name) throws IOException {
    KeyFiles own = authority.issue(name, Wish.of(name.replace(",", "\\,"), "127.0.0.1"));
    return BalsaClient.builder()
        .endpoints("https://127.0.0.1:" + server.clientPort())
        .tls(Tls.trusting(authority.certificate()).identity(own.certificate(), own.key()));
  }

  @Test
  void otherCertificatesOfTheAuthorityCannotWrite() throws IOException {
    TestAuthority authority = TestAuthority.in(directory.resolve("certificates"), "known");
    KeyFiles own = authority.issue("own", Wish.of("member", "127.0.0.1"));
    String file =
        """
        data-dir: %s
        listen-client-urls: https://127.0.0.1:0
        listen-peer-urls: http://127.0.0.1:0
        client-transport-security:
          cert-file: %s
          key-file: %s
          trusted-ca-file: %s
          allowed-cn: [shop, "Acme, Inc"]
        """
            .formatted(
                directory.resolve("data"), own.certificate(), own.key(), authority.certificate());
    try (BalsaServer server = BalsaServer.start(config(file));
        BalsaClient allowed = client(server, authority, "Acme, Inc").build();
        BalsaClient other =
            client(server, authority, "Acme").requestTimeout(Duration.ofSeconds(1)).build()) {
      assertEquals(2, allowed.kv().put("k", "1").await().revision());
      assertThrows(BalsaException.class, () -> other.kv().put("k", "2").await());
      assertEquals(3, allowed.kv().put("k", "3").await().revision());
    }
  }

  @Test
  void aRestrictionThatCannotBeHonouredStopsTheStart() {
    Map.of(
            "{auto-tls: true, allowed-cn: [a], allowed-hostname: [b]}", "mutually exclusive",
            "{auto-tls: true, allowed-cn: ['']}", "must not be empty")
        .forEach(
            (section, cause) -> {
              String file = "client-transport-security: " + section;
              String message = assertThrows(ConfigException.class, () -> config(file)).getMessage();
              assertTrue(message.contains(cause), message);
            });
  }
}
