package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A setting that etcd does not have takes effect, or the start is refused. */
class OwnSettingsTest {

  private static final Map<String, String> KEY = Map.of("ETCD_BALSA_ENCRYPTION_KEY_FILE", "key");

  @TempDir Path directory;

  private BalsaConfig withFile(String text, Map<String, String> variables, String... flags)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of(flags));
    arguments.add("--config-file=" + Files.writeString(directory.resolve("balsa.yaml"), text));
    return CommandLine.parse(arguments, variables).config();
  }

  private static String assertRefused(String advice, Executable start) {
    String message = assertThrows(ConfigException.class, start).getMessage();
    assertTrue(message.contains(advice), message);
    return message;
  }

  @Test
  void variablesAndFlagsApplyBesideAConfigFile() throws IOException {
    BalsaConfig config =
        withFile("balsa-voters: 5", KEY, "--balsa-join=a", "--api-version=3.5.0", "--name=b");
    assertEquals("key", config.get(EncryptionSettings.KEY_FILE));
    assertEquals("a", config.get(JoinSettings.JOIN));
    assertEquals(5, config.get(JoinSettings.VOTERS));
    assertEquals("3.5.0", config.apiVersion());
    assertEquals("default", config.name());
  }

  @Test
  void aFileMayRepeatSuchAValueOrLeaveItEmpty() throws IOException {
    for (String value : List.of("key", "''", "~")) {
      BalsaConfig config = withFile("balsa-encryption-key-file: " + value, KEY);
      assertEquals("key", config.get(EncryptionSettings.KEY_FILE));
    }
    assertTrue(
        withFile("balsa-auto-disarm: yes", Map.of(), "--balsa-auto-disarm")
            .get(LimitSettings.AUTO_DISARM));
    assertEquals(
        "key",
        withFile("balsa-encryption-key-file: key", Map.of(), "--balsa-encryption-key-file=")
            .get(EncryptionSettings.KEY_FILE));
  }

  @Test
  void aFileThatContradictsSuchAValueIsRefusedWithoutQuotingIt() {
    assertRefused(
        "ETCD_BALSA_ENCRYPTION_KEY_FILE", () -> withFile("balsa-encryption-key-file: other", KEY));
    String message =
        assertRefused(
            "--root-password",
            () -> withFile("root-password: hidden1", Map.of(), "--root-password=hidden2"));
    assertFalse(message.contains("hidden"), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "balsa-encryption-keyfile: key",
        "balsa_encryption_key_file: key",
        "blasa-encryption-key-file: key",
        "encryption-key-file: key",
        "--balsa-encryption-key-file: key",
        "ETCD_BALSA_ENCRYPTION_KEY_FILE: key",
        "balsa-nonsense: 1",
        "root-pasword: secret",
        "balsa: {encryption-key-file: key}",
        "peer-transport-security: {balsa-join-secret-file: secret}",
        "security: {balsa-encryption-key-file: key}",
        "security: {storage: {balsa-encryption-key-file: key}}",
        "encryption: {key-file: key}",
        "auth: {root-password: secret}",
        "join: a,b,c",
        "backup-dir: /backups",
        "audit_log: stdout"
      })
  void aMisspeltOrMisplacedKeyIsRefused(String line) {
    assertRefused("unrecognized setting", () -> withFile(line, Map.of()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_BALSA_ENCRYPTION_KEYFILE",
        "ETCD_BLASA_ENCRYPTION_KEY_FILE",
        "ETCD_ENCRYPTION_KEY_FILE",
        "BALSA_ENCRYPTION_KEY_FILE",
        "etcd_balsa_encryption_key_file"
      })
  void aMisspeltVariableIsRefusedWithAndWithoutAFile(String name) {
    String advice = name + "; did you mean ETCD_BALSA_ENCRYPTION_KEY_FILE?";
    assertRefused(advice, () -> CommandLine.parse(List.of(), Map.of(name, "key")));
    assertRefused(advice, () -> withFile("name: a", Map.of(name, "key")));
  }

  @Test
  void aRootPasswordWithTheWrongPrefixIsRefused() {
    assertRefused(
        "BALSA_ROOT_PASSWORD; did you mean ETCD_ROOT_PASSWORD?",
        () -> CommandLine.parse(List.of(), Map.of("BALSA_ROOT_PASSWORD", "secret")));
  }

  @Test
  void aScriptMayKeepASecretInAVariableAndPassItInAFile() {
    BalsaConfig config =
        CommandLine.parse(
                List.of("--balsa-join-secret-file=a", "--root-password-file=b"),
                Map.of("BALSA_JOIN_SECRET", "secret", "BALSA_ROOT_PASSWORD", "secret"))
            .config();
    assertEquals("a", config.get(JoinSettings.SECRET_FILE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cert-file: a, key-file: b",
        "auto-tls: true",
        "auto-tls: true, trusted-ca-file: c"
      })
  void allowedNamesAreRefusedIfNoClientIsAskedForACertificate(String tls) {
    assertRefused(
        "no effect without --",
        () -> withFile("client-transport-security: {allowed-cn: [a], " + tls + "}", Map.of()));
  }

  @Test
  void theNamesOfOthersDoNotStopAStart() throws IOException {
    Map<String, String> variables =
        Map.of(
            "ETCD_BALSA_SERVICE_HOST", "127.0.0.1",
            "ETCD_BALSA_PORT", "tcp://127.0.0.1:2379",
            "ETCD_BALSA_HEADLESS_PORT_2380_TCP_ADDR", "127.0.0.1",
            "ETCD_BACKUP_DIR", "/backups",
            "ETCD_ROOT_USER", "root",
            "BALSA_JAVA_OPTS", "-Xmx1g",
            "BALSA_ZONE", "east");
    String text =
        """
        x-balsa-shared: {a: b}
        x-secrets: {auth: {root-password: &password a}}
        labels: {team: a, zone: b}
        shared: &shared {balsa-zone: east}
        <<: *shared
        client-transport-security: {allowed-cn: [a]}
        """;
    assertEquals("east", withFile(text, variables).get(MemberSettings.ZONE));
  }

  @ParameterizedTest
  @CsvSource({
    "--balsa-voters=3, --balsa-join",
    "--balsa-bootstrap=false, --balsa-join",
    "--balsa-ephemeral, --balsa-join",
    "--balsa-backup-interval=1h, --balsa-backup-dir",
    "--balsa-backup-command=upload, --balsa-backup-dir",
    "--balsa-audit-methods=all, --balsa-audit-log",
    "--balsa-discovery-dns=127.0.0.1:53, --discovery-srv",
    "--balsa-client-cert-allowed-cn=a, --cert-file"
  })
  void aSettingWithoutTheOneThatItAdjustsIsRefused(String flag, String missing) {
    assertRefused("no effect without " + missing, () -> CommandLine.parse(List.of(flag), Map.of()));
  }

  @Test
  void whatATemplateLeavesEmptyOrOffIsAccepted() throws IOException {
    BalsaConfig config = withFile("{balsa-ephemeral: false, balsa-backup-command: ''}", Map.of());
    assertEquals(List.of(), config.notices());
  }
}
