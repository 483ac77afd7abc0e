package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.cluster.join.JoinSecret;
import dev.balsa.server.cluster.join.JoinSecret.Proof;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.SecretTls;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.archive.Recipients;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files with secrets, as editors and shells on Windows save them. */
class EditedSecretFilesTest {

  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final byte[] MESSAGE = {1, 2, 3};

  @TempDir Path directory;

  private Path saved(String text, String encoding) throws IOException {
    String content = "\ufeff" + text.strip().replace("\n", "\r\n") + "\r\n";
    return Files.write(directory.resolve("saved"), content.getBytes(Charset.forName(encoding)));
  }

  private BalsaConfig withPassword(Path file) {
    return SingleServer.parse(
        directory.resolve("data"),
        "--root-password-file=" + file,
        "--bcrypt-cost=4",
        "--unsafe-no-fsync");
  }

  private static JoinSecret joinSecret(Path file) {
    return SecretSetup.proofs(
        SecretSetup.open(
            BalsaConfig.builder().set(JoinSettings.SECRET_FILE, file.toString()).build()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void rootLogsInWithThePasswordThatTheEditorShowed(String encoding) throws IOException {
    try (BalsaServer server = BalsaServer.start(withPassword(saved("sésame", encoding)));
        BalsaClient client =
            BalsaClient.builder().endpoints(server.endpoint()).user("root", "sésame").build()) {
      assertEquals(2, client.kv().put("key", "value").await().revision());
    }
  }

  @Test
  void theLogCountsTheSecretsAndARefusedChangeKeepsThem() throws IOException {
    Path file = saved(SECRET + "\n" + SECRET + "00", "UTF-8");
    try (LogTap log = new LogTap(SecretTls.class.getName())) {
      SecretTls tls = new SecretTls(file, () -> SharedSecrets.read(file), List.of());
      saved("Join secret of the production cluster\n" + SECRET, "UTF-8");

      assertTrue(tls.check().orElseThrow().startsWith("line 1 of " + file));
      assertEquals(2, tls.secrets().all().size());
      String said = log.lines.toString();
      assertTrue(said.matches(".*count.2.*fingerprints.\\p{XDigit}{8},\\p{XDigit}{8}\\b.*"), said);
      assertFalse(said.contains(SECRET.substring(0, 8)), said);
    }
  }

  @Test
  void aPasswordInAnUnknownEncodingIsRefused() throws IOException {
    for (String encoding : List.of("ISO-8859-1", "UTF-16LE")) {
      Path file = Files.writeString(directory.resolve("file"), "sésame", Charset.forName(encoding));
      String error =
          assertThrows(ConfigException.class, () -> RootUserSetup.of(withPassword(file)))
              .getMessage();
      assertTrue(error.contains("save it as UTF-8"), error);
    }
  }

  @Test
  void aSpaceAtTheEndOfThePasswordIsPointedOut() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "sesame \r\n");
    try (LogTap log = new LogTap(RootUserSetup.class.getName())) {
      RootUserSetup.of(withPassword(file));
      assertTrue(log.lines.toString().contains("white space"), log.lines.toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void membersAgreeOnAJoinSecretHoweverItWasSaved(String encoding) throws IOException {
    Path file = saved(SECRET, encoding);
    JoinSecret edited = joinSecret(file);
    JoinSecret plain = joinSecret(Files.writeString(directory.resolve("plain"), SECRET + "\n"));
    assertEquals(Proof.VALID, plain.check("join", MESSAGE, edited.prove("join", MESSAGE)));
    assertEquals(Proof.VALID, edited.check("join", MESSAGE, plain.prove("join", MESSAGE)));

    JoinSecret commented = joinSecret(saved("# orders\n" + SECRET, encoding));
    assertArrayEquals(plain.prove("join", MESSAGE), commented.prove("join", MESSAGE));

    JoinSecret other = joinSecret(saved(SECRET + "0", encoding));
    assertEquals(Proof.WRONG, edited.check("join", MESSAGE, other.prove("join", MESSAGE)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void aPrivateKeyForBackupsIsReadAndNeverShown(String encoding) throws IOException {
    Path file = saved("AGE-SECRET-KEY-1" + "Q".repeat(58), encoding);
    assertFalse(Identities.read(file).isEmpty());
    String error =
        assertThrows(IOException.class, () -> Recipients.parse(file.toString())).getMessage();
    assertTrue(error.contains("contains a private key") && !error.contains("QQQ"), error);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void certificatesAndRevocationListsAreRead(String encoding) throws IOException {
    TestAuthority authority = TestAuthority.in(directory, "authority");
    Path member = authority.issue("member", TestAuthority.Wish.of("m", "m.test")).certificate();
    assertEquals(1, new PemFile(saved(Files.readString(member), encoding)).certificates().size());
    Path list = authority.revoke(authority.lastSerial());
    var lists = new PemFile(saved(Files.readString(list), encoding)).revocationLists();
    assertEquals(1, lists.size());
    assertEquals(1, lists.get(0).getRevokedCertificates().size());
  }
}
