package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsServerTest {

  /**
   * The iteration count with which the JDK's key stores encrypt keys; they reject an invalid
   * number.
   */
  private static final String ROUNDS = "keystore.pkcs12.keyPbeIterationCount";

  @TempDir Path directory;

  @Test
  void aKeyIsNotEncryptedAndDecryptedOnItsWayToTheConnections() throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "known");
    TlsConfig.KeyFiles own = authority.issue("server", Wish.of("server", "localhost"));
    TlsConfig config = TestAuthority.config(own, authority.certificate());
    String rounds = Security.getProperty(ROUNDS);
    Security.setProperty(ROUNDS, "none");
    try {
      assertNotNull(TlsServer.open(config));
      assertNotNull(TlsClient.open(config));
    } finally {
      Security.setProperty(ROUNDS, rounds == null ? "10000" : rounds);
    }
  }

  @Test
  void anExpiredCertificateIsReportedWhenItIsReadAndNotOnlyByTheClientsThatRejectIt()
      throws Exception {
    TestAuthority authority = TestAuthority.in(directory, "known");
    for (Wish wish : List.of(Wish.of("server", "localhost"), Wish.of("server").expired())) {
      TlsConfig config =
          TestAuthority.config(authority.issue("server", wish), authority.certificate());
      try (LogTap log = new LogTap("dev.balsa.server.platform.tls")) {
        assertNotNull(TlsServer.open(config));
        assertEquals(wish.days() < 0 ? 1 : 0, log.lines.size(), log.lines::toString);
      }
    }
  }
}
