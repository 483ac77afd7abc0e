package dev.balsa.server.platform.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.pem.PemBlock;
import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each new connection is judged by the current time and files. */
class ChangingCertificatesTest {

  private static final String REJECTED = "";

  @TempDir Path directory;
  private TestAuthority authority;
  private KeyFiles server;
  private Path trusted;
  private Path lists;

  @BeforeEach
  void writeFiles() throws IOException {
    authority = TestAuthority.in(directory, "first");
    issueServer(KeyKind.P256);
    trusted = Files.copy(authority.certificate(), directory.resolve("trusted.pem"));
    lists = authority.revoke();
  }

  /** P-256 leads to BoringSSL, and Ed25519 to the JDK. */
  private void issueServer(KeyKind kind) {
    server = authority.issue("server", Wish.of("server", "127.0.0.1").with(kind));
  }

  private TlsServer open() throws IOException {
    return TlsServer.open(
        new TlsConfig(
            "client",
            server,
            server,
            trusted,
            true,
            lists,
            List.of(),
            List.of(),
            false,
            ContextRecipe.ALL_VERSIONS,
            List.of(),
            false));
  }

  /** A client that resumes its sessions. */
  private SSLContext client(String version, Supplier<KeyPairFiles> keys) throws Exception {
    SSLContext context = SSLContext.getInstance(version);
    context.init(
        new KeyManager[] {new OwnKeys(keys)},
        new TrustManager[] {Authorities.read(authority.certificate())},
        null);
    return context;
  }

  private SslContext client(TestAuthority issuer, String name) throws IOException {
    return TlsClient.forCalls(
            authority.certificate(), issuer.issue(name, Wish.of(name, name)), false)
        .context();
  }

  private static KeyPairFiles read(KeyFiles files) throws IOException {
    return KeyPairFiles.read(files.certificate(), files.key());
  }

  @ParameterizedTest
  @CsvSource({"P256,TLSv1.2", "P256,TLSv1.3", "ED25519,TLSv1.2", "ED25519,TLSv1.3"})
  void anEarlierSessionDoesNotAdmitARevokedCertificate(KeyKind kind, String version)
      throws Exception {
    issueServer(kind);
    KeyPairFiles keys = read(authority.issue("ann", Wish.of("ann", "ann")));
    SSLContext ann = client(version, () -> keys);
    try (TlsGreeter port = new TlsGreeter(open())) {
      assertEquals("ann", port.greets(ann));
      assertEquals("ann", port.greets(ann));
      authority.revoke(authority.lastSerial());
      assertEquals(REJECTED, port.greets(ann));
    }
  }

  @ParameterizedTest
  @CsvSource({"P256,TLSv1.2", "P256,TLSv1.3", "ED25519,TLSv1.2", "ED25519,TLSv1.3"})
  void everyConnectionPresentsItsCertificate(KeyKind kind, String version) throws Exception {
    issueServer(kind);
    var keys = new AtomicReference<KeyPairFiles>();
    SSLContext client = client(version, keys::get);
    try (TlsGreeter port = new TlsGreeter(open())) {
      for (String name : List.of("old", "renewed")) {
        keys.set(read(authority.issue(name, Wish.of(name, name))));
        assertEquals(name, port.greets(client));
      }
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"P256,TLSv1.2", "P256,TLSv1.3", "ED25519,TLSv1.2", "ED25519,TLSv1.3"})
  void anEarlierSessionNeitherAdmitsAnExpiredCertificateNorHidesItsRenewal(
      KeyKind kind, String version) throws Exception {
    issueServer(kind);
    try (TlsGreeter port = new TlsGreeter(open())) {
      Instant end = Instant.now().plusSeconds(10).truncatedTo(ChronoUnit.SECONDS);
      var keys = new AtomicReference<>(read(authority.issue("ann", Wish.of("ann", "ann"), end)));
      SSLContext ann = client(version, keys::get);
      assertEquals("ann", port.greets(ann));
      // A ticket of the JDK claims a lifetime of one second.
      Eventually.until("the last second", () -> Instant.now().isAfter(end.minusMillis(600)));
      port.greets(ann);
      Eventually.until("the expiry", () -> Instant.now().isAfter(end));
      assertEquals(REJECTED, port.greets(ann));
      keys.set(read(authority.issue("ann", Wish.of("renewed", "ann"))));
      assertEquals("renewed", port.greets(ann));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"P256", "ED25519"})
  void aMemberChecksThePeerThatItCallsEveryTime(KeyKind kind) throws Exception {
    issueServer(kind);
    Path other = TestAuthority.in(directory.resolve("other"), "other").certificate();
    SslContext member =
        TlsClient.open(TestAuthority.config(server, authority.certificate())).context();
    try (TlsGreeter port = new TlsGreeter(open())) {
      assertEquals("server", port.greets(member));
      Files.write(authority.certificate(), Files.readAllBytes(other));
      assertEquals(REJECTED, port.greets(member));
    }
  }

  @Test
  void aFailedLoadIsRepeatedWithoutAChangeOfTheFileAndReportedOnce() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "old");
    AtomicBoolean readable = new AtomicBoolean(true);
    ReloadingValue<String> value =
        ReloadingValue.of(
            "a test",
            List.of(file),
            () -> {
              if (!readable.get()) {
                throw new AccessDeniedException(file.toString());
              }
              return Files.readString(file);
            });
    readable.set(false);
    Files.writeString(file, "renewed");
    try (LogTap log = new LogTap(ReloadingValue.class.getName())) {
      assertEquals(List.of("old", "old"), List.of(value.current(), value.current()));
      assertEquals(1, log.lines.size(), log.lines::toString);
    }
    readable.set(true);
    assertEquals("renewed", value.current());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the change time of a file")
  void aFileThatIsOverwrittenWithItsOldSizeAndTimeIsReloaded() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "old");
    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    Object changed = Files.getAttribute(file, "unix:ctime");
    ReloadingValue<String> value =
        ReloadingValue.of("a test", List.of(file), () -> Files.readString(file));
    Files.writeString(file, "new");
    Eventually.until(
        "the file system's clock advances",
        () -> {
          Files.setLastModifiedTime(file, FileTime.fromMillis(0));
          return !Files.getAttribute(file, "unix:ctime").equals(changed);
        });
    assertEquals("new", value.current());
  }

  @Test
  void aBrokenKeyDelaysNeitherARevocationNorAChangeOfAuthorities() throws Exception {
    TestAuthority second = TestAuthority.in(directory.resolve("second"), "second");
    SslContext bob = client(authority, "bob");
    SslContext ann = client(authority, "ann");
    try (TlsGreeter port = new TlsGreeter(open())) {
      Files.writeString(server.key(), "broken");
      authority.revoke(authority.lastSerial());
      assertEquals(REJECTED, port.greets(ann));
      assertEquals("bob", port.greets(bob));
      Files.write(trusted, Files.readAllBytes(second.certificate()));
      assertEquals(REJECTED, port.greets(bob));
      assertEquals("eve", port.greets(client(second, "eve")));
    }
  }

  @Test
  void emptiedListsAndAuthoritiesStayInForceAndDelayNoRenewal() throws Exception {
    SslContext ann = client(authority, "ann");
    authority.revoke(authority.lastSerial());
    try (TlsGreeter port = new TlsGreeter(open())) {
      Files.writeString(lists, "");
      Files.writeString(trusted, "");
      authority.issue("server", Wish.of("server", "renewed.test"));
      assertEquals("bob", port.greets(client(authority, "bob"), "renewed.test"));
      assertEquals(REJECTED, port.greets(ann, "renewed.test"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PEM", "DER", "UTF-16", "with a certificate", "without a last newline"})
  void everyListInAFileCounts(String form) throws Exception {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    List<SslContext> revoked = new ArrayList<>();
    for (String name : List.of("ann", "bob")) {
      revoked.add(client(authority, name));
      String list = Files.readString(authority.revoke(authority.lastSerial()));
      all.write(
          switch (form) {
            case "DER" -> PemBlock.of(list.getBytes(UTF_8)).get(0).content();
            case "UTF-16" -> list.getBytes(UTF_16);
            case "with a certificate" -> (list + Files.readString(trusted)).getBytes(UTF_8);
            case "without a last newline" -> list.strip().getBytes(UTF_8);
            default -> list.getBytes(UTF_8);
          });
    }
    Files.write(lists, all.toByteArray());
    try (TlsGreeter port = new TlsGreeter(open())) {
      for (SslContext each : revoked) {
        assertEquals(REJECTED, port.greets(each));
      }
      assertEquals("eve", port.greets(client(authority, "eve")));
    }
  }

  @Test
  void aSerialNumberOfAnotherAuthorityCountsOnlyIfTheIssuerHasNoList() throws Exception {
    TestAuthority second = TestAuthority.in(directory.resolve("second"), "second");
    second.issue("server", Wish.of("server", "127.0.0.1"));
    SslContext ann = client(authority, "ann");
    SslContext bob = client(second, "bob");
    assertEquals(authority.lastSerial(), second.lastSerial());
    byte[] ofSecond = Files.readAllBytes(second.revoke(second.lastSerial()));
    Files.write(trusted, Files.readAllBytes(second.certificate()), APPEND);
    Files.write(lists, ofSecond, APPEND);
    try (TlsGreeter port = new TlsGreeter(open())) {
      assertEquals("ann", port.greets(ann));
      assertEquals(REJECTED, port.greets(bob));
      Files.write(lists, ofSecond);
      assertEquals(REJECTED, port.greets(ann));
    }
  }

  @Test
  void aLaterListDoesNotRevokeTheCertificatesOfAnAuthorityWithoutAList() throws Exception {
    SslContext ann = client(authority, "ann");
    Path first = TestAuthority.in(directory.resolve("a"), "a").revoke();
    Path later = TestAuthority.in(directory.resolve("b"), "b").revoke(authority.lastSerial());
    Files.writeString(lists, Files.readString(first) + Files.readString(later));
    try (TlsGreeter port = new TlsGreeter(open())) {
      assertEquals("ann", port.greets(ann));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-----BEGIN X509 CRL-----\nMIIB",
        "-----BEGIN X509 CRL-----\nMIIB\n-----END X509 CRL-----\n",
        "-----BEGIN X509 CRL-----\nM\n-----END X509 CRL-----\n",
        "# -----BEGIN X509 CRL-----\n# MIIB\n# -----END X509 CRL-----\n"
      })
  void aDamagedLaterListStopsTheStart(String damaged) throws Exception {
    String list = Files.readString(lists);
    Files.writeString(lists, list + damaged + list);
    String message = assertThrows(IOException.class, this::open).getMessage();
    assertTrue(
        message.startsWith("cannot read the certificate revocation list in " + lists), message);
  }

  @Test
  void listsInDerCountWithANewlineBetweenThem() throws Exception {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    List<SslContext> revoked = new ArrayList<>();
    for (String name : List.of("ann", "bob")) {
      revoked.add(client(authority, name));
      byte[] pem = Files.readAllBytes(authority.revoke(authority.lastSerial()));
      all.write(PemBlock.of(pem).get(0).content());
      all.write('\n');
    }
    Files.write(lists, all.toByteArray());
    try (LogTap log = new LogTap(ReloadingValue.class.getName());
        TlsGreeter port = new TlsGreeter(open())) {
      for (SslContext each : revoked) {
        assertEquals(REJECTED, port.greets(each));
      }
      assertEquals(List.of(), log.lines);
    }
  }

  @Test
  void aRunningMemberReportsAPartlyDamagedFileAndLiftsNoRevocation() throws Exception {
    SslContext ann = client(authority, "ann");
    String ofAnn = Files.readString(authority.revoke(authority.lastSerial()));
    try (LogTap log = new LogTap(ReloadingValue.class.getName());
        TlsGreeter port = new TlsGreeter(open())) {
      Files.writeString(authority.revoke(), ofAnn.substring(0, 100), APPEND);
      assertEquals(REJECTED, port.greets(ann));
      assertTrue(log.lines.toString().contains("failed to reload"), log.lines::toString);
      authority.revoke();
      assertEquals("ann", port.greets(ann));
    }
  }

  @Test
  void aDamagedFirstListStopsTheStart() throws Exception {
    String list = Files.readString(lists);
    Files.writeString(lists, list.substring(0, 100) + list);
    String message = assertThrows(IOException.class, this::open).getMessage();
    assertTrue(
        message.startsWith("cannot read the certificate revocation list in " + lists), message);
  }
}
