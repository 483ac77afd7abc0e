package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A value of one of Balsa's own keys means what its writer meant, or the start is refused. */
class OwnValuesTest {

  @TempDir Path directory;

  /** A pilcrow stands for a line break. */
  private BalsaConfig read(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("balsa.yaml"), text.replace('¶', '\n'));
    return CommandLine.parse(List.of("--config-file=" + file), Map.of()).config();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '§',
      textBlock =
          """
          root-password: !Secr3t-pw => as a tag
          root-password: !Secr3t pw => as a tag
          root-password: ! Secr3t => as a tag
          root-password: !!Secr3t => as a tag
          root-password: !Secr3t!pw => single quotes
          root-password: #Secr3t => as a comment
          root-password: pw #Secr3t => as a comment
          name: 😀😀😀¶root-password: pw #Secr3t => as a comment
          root-password: # Secr3t => has no value
          root-password: &Secr3t => as an anchor
          root-password: &Secr3t pw => as an anchor
          root-password: *Secr3t => as an alias
          root-password: %Secr3t => single quotes
          root-password: |Secr3t => single quotes
          root-password: "pw\\Secr3t" => single quotes
          root-password: "pw\\xSecr3t" => single quotes
          root-password: "pw\\nSecr3t" => as an escape
          root-password: [Secr3t] => reads a list
          root-password: {Secr3t} => as a map
          root-password: |¶  Secr3t¶ => line break
          root-password: pw¶  Secr3t => joins its lines
          root-password: ${Secr3t} => expands no variables
          root-password: null => has no value
          root-password: ~ => has no value
          root-password: '' => has no value
          root-password: Secr3t¶Root-Password: pw => also set in line 1
          {root-password: pw,Secr3t} => at a comma
          {root-password:Secr3t} => did you mean root-password?
          root-password=Secr3t: pw => did you mean root-password?
          a: &a !Secr3t pw¶root-password: *a => as a tag
          a: &a {root-password: !Secr3t pw}¶<<: *a => as a tag
          balsa-join-secret: !Secr3t => as a tag
          balsa-join-secret: Secr3t¶  second => joins its lines
          discovery-config: {password: *Secr3t} => as an alias
          balsa-encryption-key-file: => has no value
          balsa-encryption-key-file: "" => has no value
          balsa-encryption-key-file: a¶balsa-encryption-key-file: => also set in line 1
          balsa-encryption-command: [kms, tool] => reads a list
          balsa-backup-recipient: [] => has no value
          balsa-backup-dir: => has no value
          balsa-backup-dir: "C:\\backups" => as an escape
          balsa-audit-strict: => has no value
          balsa-audit-prefixes: !sessions/ => as a tag
          balsa-audit-prefixes: !sessions/ a/ => as a tag
          balsa-audit-prefixes: [a/, !sessions/ ] => as a tag
          balsa-audit-prefixes:¶- !sessions/ => as a tag
          balsa-audit-users: [ann, null] => an element has no value
          {balsa-join: a,b,c} => at a comma
          balsa-observer-timeout: 600 => needs a unit
          balsa-backup-retention: 010 => is octal
          balsa-client-cert-allowed-cn: a¶client-transport-security: {allowed-cn: b} => also set
          """)
  void whatYamlWouldDropOrReinterpretIsRefusedWithoutQuotingIt(String text, String cause) {
    String message = assertThrows(ConfigException.class, () -> read(text)).getMessage();
    assertTrue(message.contains(cause) && message.contains("(line "), message);
    assertFalse(message.toLowerCase(Locale.ROOT).contains("secr3t"), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '§',
      textBlock =
          """
          root-password: '!a #b &c *d \\n' => !a #b &c *d \\n
          root-password: a#b!c # a comment => a#b!c
          root-password: 'a' #comment => a
          root-password: "a\\"b\\\\c" => a"b\\c
          root-password: 'null' => null
          root-password: 007 => 007
          root-password: 1e3 => 1e3
          root-password: no => no
          root-password: !!str 12 => 12
          root-password: >-¶  abc¶ => abc
          root-password: &p abc¶x-copy: *p => abc
          x-password: &p abc¶root-password: *p => abc
          x: &x {root-password: a}¶<<: *x¶root-password: b => b
          {root-password: a, name: , log-level: info} => a
          root-password: a¶name:¶log-level: info => a
          """)
  void whatIsUnambiguousIsTakenAsWritten(String text, String password) throws IOException {
    assertEquals(password, read(text).get(AuthSettings.ROOT_PASSWORD));
  }

  @Test
  void etcdsKeysKeepEtcdsMeaning() throws IOException {
    BalsaConfig config =
        read(
            """
            name: a
            name: &unused !tag b #comment
            data-dir: ~/data
            wal-dir:
            snapshot-count: 010
            grpc-keepalive-min-time: 600
            client-transport-security: {allowed-cn: }
            """);
    assertEquals("b", config.name());
    assertEquals(Path.of("~/data"), config.dataDir());
    assertEquals(8, config.snapshotCount());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "balsa-backup-dir: s3:/bucket/x",
        "balsa-backup-dir: s3:bucket",
        "balsa-backup-dir: s3//bucket",
        "balsa-backup-dir: ~/backups",
        "balsa-backup-dir: $HOME/backups",
        "balsa-backup-dir: /backups/${HOSTNAME}",
        "balsa-backup-dir: host:/backups",
        "balsa-audit-log: ~/audit.log",
        "balsa-audit-log: s3://bucket/audit.log",
        "balsa-encryption-key-file: file:/key"
      })
  void aPathThatWouldNameAnUnintendedFileIsRefusedAlsoAsAFlag(String line) {
    String message = assertThrows(ConfigException.class, () -> read(line)).getMessage();
    assertTrue(message.contains("path"), message);
    List<String> flag = List.of("--" + line.replaceFirst(": ", "="));
    assertThrows(ConfigException.class, () -> CommandLine.parse(flag, Map.of()));
  }

  @Test
  void anEmptyKeyTurnsEncryptionOffOnlyBesideAPreviousOne() throws IOException {
    String text = "balsa-encryption-key-file: \"\"¶balsa-encryption-previous-key-file: ";
    assertEquals("", read(text + "/key").get(EncryptionSettings.KEY_FILE));
    assertThrows(ConfigException.class, () -> read(text + "\"\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3://bucket/x", "./~/backups", "./s3:/x", "C:\\backups", "/at/10:00"})
  void otherLocationsOfBackupsAreAccepted(String location) throws IOException {
    assertEquals(location, read("balsa-backup-dir: " + location).get(BackupSettings.DIRECTORY));
  }
}
