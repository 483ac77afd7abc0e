package dev.balsa.client.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.tls.SecretAuthority.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a secret file means, and which certificates follow from it. */
class SharedSecretsTest {

  private static final String OLD = "0123456789abcdef".repeat(4);
  private static final String NEW = "fedcba9876543210".repeat(4);

  private static List<String> lines(SharedSecrets secrets) {
    return secrets.all().stream().map(each -> new String(each, UTF_8)).toList();
  }

  private static SecretAuthority authority(String secret, Role role) {
    return new SecretAuthority(secret.getBytes(UTF_8), role);
  }

  private static X509Certificate[] chain(String secret, Role role) {
    return authority(secret, role).issue(SecretAuthority.newKey(), List.of()).chainArray();
  }

  /** The expected keys are from openssl dgst -hmac and openssl pkey. */
  @Test
  void everyReleaseAndRuntimeDerivesTheSameAuthorities() {
    Base64.Encoder base64 = Base64.getEncoder();
    assertEquals(
        "MCowBQYDK2VwAyEAeO4g1qY/OpWmAvBV/LkaQDDmYlxpazTUBBUlb+OWPKs=",
        base64.encodeToString(authority(OLD, Role.MEMBER).publicKey().getEncoded()));
    assertEquals(
        "MCowBQYDK2VwAyEAwNb+YUvBNsSLjIPVDQCw+4d8ChuvKAV1efQYPrktpio=",
        base64.encodeToString(authority(OLD, Role.CLIENT).publicKey().getEncoded()));
  }

  @Test
  void onlyMembersWithOneOfTheSecretsPassForMembers() throws CertificateException {
    SecretTrust members = new SecretTrust(SharedSecrets.of(OLD + "\n" + NEW), Role.MEMBER);
    members.checkServerTrusted(chain(OLD, Role.MEMBER), "EC");
    members.checkClientTrusted(chain(NEW, Role.MEMBER), "EC");

    for (X509Certificate[] other :
        List.of(chain(OLD, Role.CLIENT), chain(OLD + "0", Role.MEMBER))) {
      assertThrows(CertificateException.class, () -> members.checkServerTrusted(other, "EC"));
      assertThrows(CertificateException.class, () -> members.checkClientTrusted(other, "EC"));
    }
  }

  @Test
  void eachLineIsASecretHoweverAnEditorSavesIt(@TempDir Path directory) throws IOException {
    String text = " a phrase with some spaces \r\n\r\n" + NEW + "\r\n";
    Path file = Files.writeString(directory.resolve("secret"), text, UTF_16);
    assertEquals(List.of("a phrase with some spaces", NEW), lines(SharedSecrets.read(file)));
  }

  @Test
  void filesWithAByteOrderMarkCanBeJoined(@TempDir Path directory) throws IOException {
    String text = "\ufeff" + OLD + "\r\n\ufeff" + NEW + "\r\n";
    Path file = Files.writeString(directory.resolve("secret"), text);
    assertEquals(List.of(OLD, NEW), lines(SharedSecrets.read(file)));
  }

  @Test
  void theNameOfTheFileIsNoSecret(@TempDir Path directory) throws IOException {
    String name = Files.writeString(directory.resolve("join-secret"), OLD).toString();
    assertThrows(IllegalArgumentException.class, () -> SharedSecrets.of(name));
  }

  @Test
  void aSecretInPlaceOfItsFileIsNotQuoted() {
    for (Throwable e = assertThrows(IOException.class, () -> SharedSecrets.read(Path.of(OLD)));
        e != null;
        e = e.getCause()) {
      assertFalse(e.toString().contains(OLD), e.toString());
    }
  }

  @Test
  void noLineOfAKeyFileOrOfWrappedTextIsASecretByItself() {
    for (String text :
        List.of(
            "-----BEGIN PRIVATE KEY-----\n" + OLD + "\n-----END PRIVATE KEY-----",
            "# the secret of the orders\n" + OLD,
            "Zz".repeat(32) + "\nc2hvcnQ=")) {
      assertEquals(List.of(text), lines(SharedSecrets.of(text + "\n")));
    }
  }

  @Test
  void shortSecretsPlaceholdersAndLaterCommentsAreRefusedWithoutBeingQuoted() {
    for (String text :
        List.of(
            "",
            "hunter2",
            "${hunter2_join_secret}",
            OLD + "\nhunter2",
            OLD + "\n# hunter2 is the next")) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> SharedSecrets.of(text)).getMessage();
      assertFalse(message.contains("hunter2") || message.contains(OLD), message);
    }
  }
}
