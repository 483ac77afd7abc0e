package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The config file, by etcd's rules. */
class ConfigFileTest {

  @TempDir Path directory;

  @Test
  void durationsAreNanosecondsOrHaveAUnit() throws IOException {
    BalsaConfig config =
        file("grpc-keepalive-min-time: 7000000000\ngrpc-keepalive-interval: 3h\n").config();
    assertEquals(Duration.ofSeconds(7), config.get(LimitSettings.GRPC_KEEPALIVE_MIN_TIME));
    assertEquals(Duration.ofHours(3), config.get(LimitSettings.GRPC_KEEPALIVE_INTERVAL));
  }

  @Test
  void tlsSettingsAreNestedMaps() throws IOException {
    Map<String, ConfigFile.Entry> flags =
        ConfigFile.read(
            write(
                """
                client-transport-security:
                  cert-file: a
                  client-cert-auth: true
                  auto-tls: false
                  allowed-hostname: h
                peer-transport-security:
                  cert-file: b
                  key-file:
                  client-cert-auth: true
                  client-cert-file: c
                  trusted-ca-file: d
                  auto-tls: true
                  allowed-cn: n
                  allowed-hostname: p
                  skip-client-san-verification: true
                cipher-suites: [x, y]
                """));
    assertEquals(
        "{cert-file=a, client-cert-auth=true, auto-tls=false, client-cert-allowed-hostname=h,"
            + " peer-cert-file=b, peer-client-cert-auth=true, peer-client-cert-file=c,"
            + " peer-trusted-ca-file=d, peer-auto-tls=true, peer-cert-allowed-cn=n,"
            + " peer-cert-allowed-hostname=p, peer-skip-client-san-verification=true,"
            + " cipher-suites=x,y}",
        flags.toString());
    flags.keySet().forEach(flag -> assertTrue(new SettingsReader().isKnown(flag), flag));
  }

  @Test
  void aConfigFileOverridesFlagsAndVariables() throws IOException {
    Path file = write("name: from-file\n");
    CommandLine line =
        CommandLine.parse(
            List.of("--name=from-flag", "--config-file", file.toString()),
            Map.of("ETCD_SNAPSHOT_COUNT", "7"));
    assertEquals("from-file", line.config().name());
    assertEquals(10_000, line.config().snapshotCount());
    assertEquals(
        List.of(
            "loaded server configuration, other configuration command line flags and environment"
                + " variables will be ignored if provided: "
                + file),
        line.warnings());
    assertEquals(
        "from-file",
        CommandLine.parse(List.of(), Map.of("ETCD_CONFIG_FILE", file.toString())).config().name());
  }

  @Test
  void unknownKeysOnlyCauseAWarning() throws IOException {
    CommandLine line = file("name: a\nnonsense: 3\nexperimental-corrupt-check-time: 5s\n");
    assertEquals(Duration.ofSeconds(5), line.config().get(GuardSettings.CORRUPT_CHECK_TIME));
    assertTrue(line.warnings().get(1).startsWith("unrecognized setting nonsense in "));
    assertEquals(3, line.warnings().size());
  }

  @Test
  void unknownSectionsAreIgnoredWhateverTheyContain() throws IOException {
    CommandLine line =
        file(
            """
            x-common: &common {name: shared}
            x-members: [{a: b}]
            peer-transport-security: {x-notes: {c: d}}
            <<: *common
            """);
    assertEquals("shared", line.config().name());
    assertEquals(3, line.warnings().stream().filter(each -> each.contains("x-")).count());
  }

  @Test
  void suggestsASimilarNameForAnUnknownKey() throws IOException {
    for (String typo :
        List.of("quota-backend-byte", "quota_backend_bytes", "--quota-backend-bytes")) {
      String warning = file(typo + ": 5").warnings().get(1);
      assertTrue(warning.endsWith("; did you mean quota-backend-bytes?"), warning);
    }
  }

  /** On the command line, etcd refuses this. */
  @Test
  void advertisesTheDefaultUrlIfTheFileSetsOnlyListenUrls() throws IOException {
    CommandLine line = file("listen-client-urls: http://127.0.0.1:12379");
    assertEquals("[http://localhost:2379]", line.config().advertiseClientUrls().toString());
    assertEquals(
        "listen-client-urls is set but advertise-client-urls is not: advertising"
            + " http://localhost:2379",
        line.warnings().get(1));
  }

  @Test
  void reportsErrorsInOneLine() throws IOException {
    assertWrong("name: [", "error parsing --config-file: ");
    assertWrong(
        "name: a\nbalsa-join-secret: hunter2: b",
        "error parsing --config-file: mapping values are not allowed here (line 2)");
    assertWrong("- a\n- b\n", "error parsing --config-file: ");
    assertWrong("name: {a: b}", "error parsing --config-file: name must not be a map");
    assertWrong("name: {{ host }}", "error parsing --config-file: name must not be a map");
    assertWrong("snapshot-count: many", "invalid value \"many\" for snapshot-count: ");
    assertWrong("election-timeout: 400", "--election-timeout[400ms] should be at least as 5 times");
    ConfigException e =
        assertThrows(
            ConfigException.class,
            () -> CommandLine.parse(List.of("--config-file=/nowhere/at/all"), Map.of()));
    assertTrue(e.getMessage().startsWith("cannot read --config-file /nowhere/at/all"));
  }

  private void assertWrong(String text, String beginning) throws IOException {
    Path file = write(text);
    ConfigException e =
        assertThrows(
            ConfigException.class,
            () -> CommandLine.parse(List.of("--config-file=" + file), Map.of()));
    assertTrue(e.getMessage().startsWith(beginning), e.getMessage());
    assertEquals(1, e.getMessage().lines().count(), e.getMessage());
  }

  private CommandLine file(String text) throws IOException {
    return CommandLine.parse(List.of("--config-file=" + write(text)), Map.of());
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("balsa.yaml"), text);
  }
}
