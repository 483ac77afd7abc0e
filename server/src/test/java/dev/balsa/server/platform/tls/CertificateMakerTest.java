package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.tls.KeyPairFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CertificateMakerTest {

  /** A prefix byte, and two numbers of 256 bits. */
  private static final int POINT_BYTES = 65;

  @TempDir Path directory;

  @Test
  void theKeyEndsWithThePointThatTheCertificateNames() throws Exception {
    Path certificate = directory.resolve("cert.pem");
    Path key = directory.resolve("key.pem");
    CertificateMaker.generate(certificate, key, List.of("localhost"), 1, Instant.now());
    KeyPairFiles read = KeyPairFiles.read(certificate, key);
    assertArrayEquals(
        end(read.chain().get(0).getPublicKey().getEncoded()), end(read.key().getEncoded()));
  }

  /** These may be the first files in a data directory, which is created for them. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX file permissions")
  void keyDirectoriesAreOwnerOnly() throws Exception {
    Path data = directory.resolve("data");
    Path certificate = data.resolve("fixtures/cert.pem");
    CertificateMaker.generate(
        certificate, certificate.resolveSibling("key.pem"), List.of("a"), 1, Instant.now());
    for (Path each : List.of(data, certificate.getParent())) {
      assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(each)));
    }
  }

  private static byte[] end(byte[] encoded) {
    return Arrays.copyOfRange(encoded, encoded.length - POINT_BYTES, encoded.length);
  }
}
