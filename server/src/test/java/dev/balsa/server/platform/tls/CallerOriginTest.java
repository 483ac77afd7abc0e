package dev.balsa.server.platform.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.server.platform.tls.TestAuthority.Wish;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of a caller's names while DNS is slow: a lookup ends only when the test runs it. */
class CallerOriginTest implements CallerOrigin.Dns {
  private static final String PENDING = "pending";

  private final List<Runnable> lookups = new ArrayList<>();
  private final CallerOrigin origins = new CallerOrigin(this, lookups::add);
  private String nameOfCaller = "m2.test";
  private X509Certificate certificate;

  @Override
  public boolean resolves(String name, InetAddress address) {
    return name.equals(nameOfCaller);
  }

  @Override
  public boolean hasReverseName(InetAddress address, Predicate<String> wanted) {
    return wanted.test("host.test");
  }

  @BeforeEach
  void issue(@TempDir Path directory) throws Exception {
    TlsConfig.KeyFiles files =
        TestAuthority.in(directory, "known").issue("peer", Wish.of("peer", "m1.test", "m2.test"));
    try (InputStream in = Files.newInputStream(files.certificate())) {
      certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  private CompletableFuture<String> connect() {
    return origins.validationError(certificate, InetAddress.getLoopbackAddress());
  }

  @Test
  void oneMatchAdmitsAllWaitingConnectionsOfAMemberWhileOtherLookupsGoOn() {
    CompletableFuture<String> first = connect();
    CompletableFuture<String> second = connect();
    assertEquals(3, lookups.size());
    lookups.get(2).run();
    assertNull(first.getNow(PENDING));
    assertNull(second.getNow(PENDING));
  }

  @Test
  void aCallerIsRejectedOnlyAfterTheLastLookupAndAnEarlierAnswerDoesNotCount() {
    var unused = connect();
    lookups.get(2).run();
    lookups.clear();
    nameOfCaller = "moved.test";
    CompletableFuture<String> error = connect();
    for (Runnable lookup : lookups) {
      assertFalse(error.isDone());
      lookup.run();
    }
    assertEquals(
        "tls: \"127.0.0.1\" does not match any of DNSNames [\"m1.test\" \"m2.test\"]",
        error.getNow(PENDING));
  }
}
