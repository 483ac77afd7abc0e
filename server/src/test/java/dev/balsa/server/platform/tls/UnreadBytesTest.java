package dev.balsa.server.platform.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.pem.PemBlock;
import dev.balsa.client.pem.PemFile;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.util.Base64;
import java.util.List;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each part of a certificate, key or revocation file is used, is a comment, or is reported. The
 * strings here have one character for each byte.
 */
class UnreadBytesTest {

  @TempDir Path directory;
  private TestAuthority authority;
  private KeyFiles own;

  @BeforeEach
  void issue() {
    authority = TestAuthority.in(directory, "first");
    own = authority.issue("own", Wish.of("member", "127.0.0.1"));
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, ISO_8859_1);
  }

  private static String der(String pem) {
    return new String(PemBlock.of(pem.getBytes(ISO_8859_1)).get(0).content(), ISO_8859_1);
  }

  private static String pem(String label, String der) {
    String body = Base64.getMimeEncoder().encodeToString(der.getBytes(ISO_8859_1));
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  private static String wide(String text) {
    return new String(text.getBytes(UTF_16), ISO_8859_1);
  }

  private List<X509CRL> listsIn(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("lists"), content, ISO_8859_1);
    return new PemFile(file).revocationLists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\r\n", "\n# the list of 2030\n", "0"})
  void listsInAnyFormatAreReadWhateverTextSeparatesThem(String between) throws IOException {
    String first = read(authority.revoke(1));
    String second = read(authority.revoke(2));
    for (String one : List.of(first, der(first))) {
      for (String other : List.of(second, der(second))) {
        assertEquals(2, listsIn(between + one + between + other + between).size());
      }
    }
    String both = pem("X509 CRL", der(first) + between + der(second));
    assertEquals(2, listsIn(both).size());
  }

  @Test
  void aLaterListIsReadOrRefusedWhereverItIsCut() throws IOException {
    String first = read(authority.revoke(1));
    String second = read(authority.revoke(2));
    for (String one : List.of(first, der(first), wide(first))) {
      for (String other : List.of(second, der(second), wide(second))) {
        for (int cut = 0; cut < other.length() - 60; cut += 29) {
          for (String rest :
              List.of(other.substring(cut), other.substring(0, other.length() - cut))) {
            String where =
                "after %d bytes, %d of %d".formatted(one.length(), rest.length(), other.length());
            try {
              assertEquals(2, listsIn(one + rest).size(), where);
            } catch (IOException refused) {
              assertTrue(refused.getMessage().contains("damaged"), where + ": " + refused);
            }
          }
        }
      }
    }
  }

  private List<String> warningsAtStart() throws IOException {
    TlsConfig config = TestAuthority.config(own, authority.certificate());
    try (LogTap log = new LogTap(PemFile.class.getName(), LogRecord::getMessage)) {
      TlsServer.open(config);
      TlsClient.open(config);
      return log.lines;
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no end",
        "no beginning",
        "only Base64",
        "a stray character",
        "DER",
        "UTF-16",
        "another label",
        "a revocation list"
      })
  void aPartThatIsSkippedIsReportedOnceWithItsFile(String flaw) throws IOException {
    String other = read(TestAuthority.in(directory.resolve("other"), "other").certificate());
    String part =
        switch (flaw) {
          case "no end" -> other.substring(0, 60);
          case "no beginning" -> other.substring(200);
          case "only Base64" -> other.replaceAll("-----.*-----", "");
          case "a stray character" -> other.replaceFirst("MI", "M!I");
          case "DER" -> der(other);
          case "UTF-16" -> wide(other);
          case "another label" -> other.replace("CERTIFICATE", "TRUSTED CERTIFICATE");
          default -> read(authority.revoke(1));
        };
    for (Path file : List.of(authority.certificate(), own.certificate(), own.key())) {
      String intact = read(file);
      Files.writeString(file, intact + part, ISO_8859_1);
      assertReported(file);
      Files.writeString(file, intact, ISO_8859_1);
    }
  }

  private void assertReported(Path file) throws IOException {
    List<String> warnings = warningsAtStart();
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.get(0).contains(file.toString()), warnings.get(0));
  }

  @Test
  void aSecondKeyIsReported() throws IOException {
    KeyFiles next = authority.issue("next", Wish.of("member", "127.0.0.1"));
    Files.writeString(own.key(), read(own.key()) + read(next.key()));
    assertReported(own.key());
  }

  @Test
  void aSecondCertificateInOneBlockIsReported() throws IOException {
    Path file = authority.certificate();
    Files.writeString(file, pem("CERTIFICATE", der(read(file)) + der(read(own.certificate()))));
    assertReported(file);
  }

  @Test
  void commentsAndCombinedFilesAreNotReported() throws IOException {
    String comment =
        """
        Bag Attributes
            friendlyName: Főtanúsítvány
        =================
        -----------------
        SHA256 Fingerprint=%s
        %s
        """
            .formatted("3f".repeat(32), read(own.certificate()).replaceAll("(?m)^", "# "));
    String combined =
        comment + pem("EC PARAMETERS", "curve") + read(own.key()) + read(own.certificate());
    Files.writeString(own.key(), combined, UTF_8);
    Files.writeString(own.certificate(), combined, UTF_16);
    Files.writeString(authority.certificate(), comment + read(authority.certificate()) + comment);
    assertEquals(List.of(), warningsAtStart());
  }
}
