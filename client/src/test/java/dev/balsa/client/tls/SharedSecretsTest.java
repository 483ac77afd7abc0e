package dev.balsa.client.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.tls.SecretAuthority.Role;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyPairGeneratorSpi;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    String text = "# Schlüssel\r\n " + OLD + " \t\r\n\r\n  # the next one\r\n" + NEW + "\r\n" + OLD;
    for (Charset charset : List.of(UTF_8, UTF_16, ISO_8859_1)) {
      Path file = Files.writeString(directory.resolve("secret"), text, charset);
      assertEquals(List.of(OLD, NEW), lines(SharedSecrets.read(file)));
    }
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
    for (String secret : List.of(OLD, "Zz+/".repeat(10) + "Zzz=")) {
      for (Throwable e = assertThrows(IOException.class, () -> SharedSecrets.read(Path.of(secret)));
          e != null;
          e = e.getCause()) {
        assertFalse(e.toString().contains(secret), e.toString());
      }
    }
  }

  @Test
  void eachLineIsASecretOfItsOwnWhateverItsNeighbours() {
    List<String> all =
        List.of(
            "Zz+/".repeat(16), "Zz".repeat(21) + "z=", "Z-z_".repeat(8), "Zz".repeat(15) + "==");
    assertEquals(all, lines(SharedSecrets.of(String.join("\n", all))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "hunter2",
        "hunter2-has-only-31-characters-",
        "Join secret of the hunter2 cluster",
        "${hunter2_join_secret_of_the_cluster}",
        "{{ hunter2_join_secret_of_the_cluster }}",
        "$(openssl rand -hex 32 --hunter2-option)",
        "\"hunter2hunter2hunter2hunter2hunter2\"",
        "JOIN_SECRET=hunter2hunter2hunter2hunter2",
        "JOIN_SECRET_OF_THE_hunter2_CLUSTER=",
        "hunter2hunter2hunter2hunter2hunter2 # the next",
        "hunter2hunter2hunter2hunter2hunter2hunte====",
        "hunter2hunter2hunter2hunter2hünter2",
        "/etc/hunter2/join-secret-of-the-cluster",
        "-----BEGIN hunter2 PRIVATE KEY-----",
        "----------------------------------------"
      })
  void anyOtherLineIsRefusedWithItsNumberAndWithoutItsText(String line, @TempDir Path directory)
      throws IOException {
    String text = "# orders\n\n" + line + "\n" + OLD;
    Path file = Files.writeString(directory.resolve("secret"), text);
    for (Exception refusal :
        List.of(
            assertThrows(IllegalArgumentException.class, () -> SharedSecrets.of(text)),
            assertThrows(IOException.class, () -> SharedSecrets.read(file)))) {
      String message = refusal.getMessage();
      assertTrue(message.startsWith("line 3 of "), message);
      assertFalse(message.contains("hunter2") || message.contains(OLD), message);
    }
  }

  @Test
  void aFileWithoutASecretIsRefused(@TempDir Path directory) throws IOException {
    byte[] binary = new byte[64];
    Arrays.fill(binary, (byte) 0xe9);
    for (byte[] content :
        List.of(new byte[0], ("\n# " + OLD).getBytes(UTF_8), OLD.getBytes(UTF_16LE), binary)) {
      Path file = Files.write(directory.resolve("secret"), content);
      assertThrows(IOException.class, () -> SharedSecrets.read(file));
    }
  }

  @Test
  void certificatesBeginInAYearThatRustlsAccepts() {
    for (X509Certificate each :
        List.of(authority(OLD, Role.MEMBER).certificate(), chain(OLD, Role.CLIENT)[0])) {
      assertEquals(Instant.EPOCH, each.getNotBefore().toInstant());
    }
  }

  @Test
  void anEncodedKeyHasItsPublicPart() throws GeneralSecurityException {
    KeyPair key = SecretAuthority.newKey();
    byte[] encoded = SecretAuthority.encode(key);
    var read = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
    assertEquals(((ECPrivateKey) key.getPrivate()).getS(), ((ECPrivateKey) read).getS());
    String publicKey = HexFormat.of().formatHex(key.getPublic().getEncoded());
    assertTrue(
        HexFormat.of().formatHex(encoded).endsWith(publicKey.substring(publicKey.length() - 130)));
  }

  /** As Conscrypt's, this generator takes no bytes from its caller. */
  public static final class OwnRandomness extends KeyPairGeneratorSpi {

    @Override
    public void initialize(int bits, SecureRandom ignored) {}

    @Override
    public void initialize(AlgorithmParameterSpec parameters, SecureRandom ignored) {}

    @Override
    public KeyPair generateKeyPair() {
      try {
        return KeyPairGenerator.getInstance("Ed25519", "SunEC").generateKeyPair();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Test
  void anotherProviderInFirstPlaceChangesNoAuthority() {
    String usual = authority(OLD, Role.MEMBER).fingerprint();
    Provider first = new Provider("First", "1", "") {};
    first.put("KeyPairGenerator.Ed25519", OwnRandomness.class.getName());
    Security.insertProviderAt(first, 1);
    try {
      assertEquals(usual, authority(OLD, Role.MEMBER).fingerprint());
    } finally {
      Security.removeProvider(first.getName());
    }
  }
}
