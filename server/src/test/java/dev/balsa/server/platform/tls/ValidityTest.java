package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.platform.tls.TestAuthority.Form;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValidityTest {
  private static final Wish USUAL = Wish.of("member", "127.0.0.1");

  @TempDir private Path directory;

  private static Wish validFor(int days) {
    return new Wish("member", USUAL.names(), USUAL.kind(), days, Form.PKCS8);
  }

  @Test
  void theAuthorityCountsIfItIsTheIssuerAndExpiresFirst() throws IOException {
    TestAuthority issuer = TestAuthority.in(directory.resolve("issuer"), "issuer");
    TestAuthority other = TestAuthority.in(directory.resolve("other"), "other");
    TlsConfig.KeyFiles own = issuer.issue("own", validFor(90));
    assertEquals(
        issuer.certificate(),
        TlsServer.open(TestAuthority.config(own, issuer.certificate())).validity(null).file());
    assertEquals(
        own.certificate(),
        TlsServer.open(TestAuthority.config(own, other.certificate())).validity(null).file());
  }

  @Test
  void aNewCertificateCountsOnlyWhenItCanBeLoaded() throws IOException {
    TestAuthority authority = TestAuthority.in(directory, "known");
    TlsConfig.KeyFiles own = authority.issue("own", validFor(1));
    TlsServer server = TlsServer.open(TestAuthority.config(own, authority.certificate()));
    Validity before = server.validity(null);
    TlsConfig.KeyFiles next = authority.issue("next", validFor(20));
    Files.write(own.certificate(), Files.readAllBytes(next.certificate()));
    assertEquals(before, server.validity(null), "the key does not match yet");
    Files.write(own.key(), Files.readAllBytes(next.key()));
    assertEquals(19, Duration.between(before.until(), server.validity(null).until()).toDays());
  }

  @ParameterizedTest(name = "{1} of {0} are left: {2}")
  @CsvSource({
    "P365D, P31D, false",
    "P365D, P29D, true",
    "P90D, P29D, false",
    "P90D, P22D, true",
    "PT24H, PT8H, false",
    "PT24H, PT5H, true"
  })
  void theWarningComesAfterAutomaticRenewalsAreDue(Duration period, Duration left, boolean warns) {
    Validity valid = new Validity(directory, Instant.EPOCH, Instant.EPOCH.plus(period));
    assertEquals(warns, valid.isEnding(valid.until().minus(left)));
  }
}
