package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.BalsaServer;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Config files as people, editors and other programs write them. */
class FormsOfFilesTest {

  @TempDir Path directory;

  private CommandLine file(byte[] content) throws IOException {
    Path file = Files.write(directory.resolve("etcd.conf.yml"), content);
    return CommandLine.parse(List.of("--config-file=" + file), Map.of());
  }

  private BalsaConfig config(String text) throws IOException {
    return file(text.getBytes(StandardCharsets.UTF_8)).config();
  }

  private String refusal(String text) {
    return assertThrows(ConfigException.class, () -> config(text)).getMessage();
  }

  @Test
  void treatsNonBreakingSpacesAsSpaces() throws IOException {
    assertEquals("m1", config("data-dir: d\nname:\u00a0m1\n").name());
  }

  @Test
  void aVariableMayStartWithAByteOrderMark() {
    Map<String, String> variables = Map.of("ETCD_NAME", "\ufeffm1");
    assertEquals("m1", CommandLine.parse(List.of(), variables).config().name());
  }

  /** Every key of the file in etcd's packages, including obsolete ones from version 2. */
  @Test
  void etcdsOwnExampleStartsAServer() throws IOException {
    String example =
        """
        name: 'default'
        data-dir: %s
        wal-dir:
        snapshot-count: 10000
        heartbeat-interval: 100
        election-timeout: 1000
        quota-backend-bytes: 0
        listen-peer-urls: http://localhost:0
        listen-client-urls: http://localhost:0
        max-snapshots: 5
        max-wals: 5
        cors:
        initial-advertise-peer-urls: http://localhost:2380
        advertise-client-urls: http://localhost:2379
        discovery:
        discovery-fallback: 'proxy'
        discovery-proxy:
        discovery-srv:
        initial-cluster:
        initial-cluster-token: 'etcd-cluster'
        initial-cluster-state: 'new'
        strict-reconfig-check: false
        enable-pprof: true
        proxy: 'off'
        proxy-failure-wait: 5000
        proxy-refresh-interval: 30000
        proxy-dial-timeout: 1000
        proxy-write-timeout: 5000
        proxy-read-timeout: 0
        client-transport-security:
          cert-file:
          key-file:
          client-cert-auth: false
          trusted-ca-file:
          auto-tls: false
        peer-transport-security:
          cert-file:
          key-file:
          client-cert-auth: false
          trusted-ca-file:
          auto-tls: false
          allowed-cn:
          allowed-hostname:
        self-signed-cert-validity: 1
        log-level: debug
        logger: zap
        log-outputs: [stderr]
        force-new-cluster: false
        auto-compaction-mode: periodic
        auto-compaction-retention: "1"
        cipher-suites: [
          TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
          TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
        ]
        tls-min-version: 'TLS1.2'
        tls-max-version: 'TLS1.3'
        """
            .formatted(directory.resolve("data"));
    try (BalsaServer server = BalsaServer.start(config(example))) {
      assertTrue(server.clientPort() > 0);
    }
  }

  @Test
  void numbersMayHaveTheFormThatHelmGivesThem() throws IOException {
    assertEquals(8_589_934_592L, config("quota-backend-bytes: 8.589934592e+09").quotaBytes());
    assertEquals(5000, config("snapshot-count: 5000.0").snapshotCount());
    assertEquals(
        Duration.ofSeconds(5),
        config("grpc-keepalive-min-time: 5e+09").get(LimitSettings.GRPC_KEEPALIVE_MIN_TIME));
    assertEquals("1.5", config("name: 1.5").name());
    assertTrue(
        refusal("snapshot-count: 1.5").startsWith("invalid value \"1.5\" for snapshot-count"));
  }

  @Test
  void anEmptyTextIsNoValueWhereEtcdTakesItSo() throws IOException {
    String keys =
        "auto-compaction-retention initial-advertise-peer-urls initial-cluster-state log-format"
            + " listen-client-urls listen-peer-urls advertise-client-urls log-level metrics";
    for (String key : keys.split(" ", -1)) {
      Setting<?> setting = new SettingsReader().find(key);
      assertEquals(setting.defaultValue(), config(key + ": ''").get(setting), key);
    }
  }

  @Test
  void aRestrictionThatEtcdHonoursIsHonouredOrStopsTheStart() throws IOException {
    assertEquals(
        "r.crl", config("ClientTLSInfo: {CRLFile: r.crl}").get(ClientTlsSettings.CLIENT_CRL_FILE));
    String hosts = "HostWhitelist: {a.test: {}}\nhost-whitelist: ";
    assertEquals(List.of("a.test"), config(hosts + "''").words(HttpSettings.HOST_WHITELIST));
    assertEquals(List.of("b.test"), config(hosts + "b.test").words(HttpSettings.HOST_WHITELIST));
    for (String text :
        List.of(
            "PeerTLSInfo: {AllowedCN: member}\npeer-transport-security: {auto-tls: yes}",
            "ClientTLSInfo: {CipherSuites: [49199]}\nclient-transport-security: {cert-file: c}")) {
      assertTrue(refusal(text).contains(" is not supported; use "), text);
    }
  }

  @Test
  void aKeyThatRestrictsNothingDoesNotStopTheStart() throws IOException {
    for (String text :
        List.of(
            "ListenClientUrls: [{Scheme: http, Host: '127.0.0.1:2379'}]",
            "PeerTLSInfo: {AllowedCN: member}",
            "client-transport-security: {auto-tls: false, cert-file: '', allowed-cn: ['']}",
            "client-transport-security: {allowed-cn: [a], allowed-hostname: [b]}",
            "discovery-config: {client: {secure: {server-name: a.test}}}")) {
      assertEquals("m1", config(text + "\nname: m1").get(MemberSettings.NAME), text);
    }
    String login = "discovery-config: {token: t, client: {endpoints: [a], auth: {token: secret}}}";
    assertEquals("t", config(login).get(DiscoverySettings.DISCOVERY_TOKEN));
  }

  @Test
  void anObsoleteKeyOfEtcdsSampleIsNotTakenForATypo() throws IOException {
    assertEquals(
        "discovery-fallback has no effect in a config file",
        file("discovery-fallback: proxy".getBytes(StandardCharsets.UTF_8)).warnings().get(1));
  }

  @Test
  void booleansAcceptYesAndOff() throws IOException {
    for (String yes : List.of("yes", "On", "TRUE", "y")) {
      assertTrue(
          config("pre-vote: off\nenable-pprof: " + yes).get(MonitoringSettings.ENABLE_PPROF));
    }
    assertEquals(
        false, config("strict-reconfig-check: No").get(ClusterSettings.STRICT_RECONFIG_CHECK));
  }

  @Test
  void theLogLevelMayBeUpperCase() throws IOException {
    assertEquals("info", config("log-level: INFO").get(LoggingSettings.LOG_LEVEL));
    assertEquals(
        "warn",
        CommandLine.parse(List.of(), Map.of("ETCD_LOG_LEVEL", "Warning"))
            .config()
            .get(LoggingSettings.LOG_LEVEL));
  }

  @Test
  void anchorsMergesAndKeysGivenTwiceCountAsInYaml() throws IOException {
    BalsaConfig config =
        config(
            """
            client-transport-security: &tls
              cert-file: a.pem
              key-file: a.key
            peer-transport-security:
              <<: *tls
              key-file: b.key
            name: first
            Name: second
            """);
    assertEquals("a.pem", config.get(PeerTlsSettings.PEER_CERT_FILE));
    assertEquals("b.key", config.get(PeerTlsSettings.PEER_KEY_FILE));
    assertEquals("second", config.name());
  }

  @Test
  void socketOptionsMayBeNested() throws IOException {
    Path file = Files.writeString(directory.resolve("f"), "socket-options: {reuse-port: true}");
    assertEquals("{socket-reuse-port=true}", ConfigFile.read(file).toString());
    assertEquals("default", config("socket-options:\n  reuse-address: yes\n").name());
  }

  @Test
  void encodingsAndLineEndsOfEditorsAreRead() throws IOException {
    String text = "\ufeff# Größe\r\nname: köln\r\nsnapshot-count: 7\r\n";
    for (Charset charset :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      BalsaConfig config = file(text.getBytes(charset)).config();
      assertEquals("köln", config.name());
      assertEquals(7, config.snapshotCount());
    }
    ConfigException refused =
        assertThrows(
            ConfigException.class,
            () -> file("pre-vote: true\nname: köln".getBytes(StandardCharsets.ISO_8859_1)));
    assertTrue(
        refused.getMessage().endsWith("is not UTF-8: save it as UTF-8 (line 2)"),
        refused.getMessage());
  }

  @Test
  void errorsNameTheKeyValueLineAndExpectedForm() {
    assertEquals(
        "invalid value \"maybe\" for pre-vote: expected true or false (line 3)",
        refusal("name: a\n\npre-vote: maybe\n"));
    assertEquals(
        "error parsing --config-file: peer-transport-security must be a map (line 2)",
        refusal("name: a\npeer-transport-security: yes\n"));
  }
}
