package dev.balsa.server.platform.tls;

import static dev.balsa.server.platform.tls.TestAuthority.config;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.api.transport.ClientPort;
import dev.balsa.server.api.transport.ListenSettings;
import dev.balsa.server.api.transport.Listener;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.api.transport.TestKeys;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests every type of key with every type of authority, in each place where a certificate is
 * presented. A cell contains the number of the first successful call.
 */
@Tag("extended")
class EveryKeyTest {

  private static final String HEAD = "          RSA P256 P384 P521 ED25519";
  private static final String NAME = "somebody";

  @AutoClose private static final DirectReplica REPLICA = new DirectReplica();

  @TempDir private static Path directory;

  /** A single attempt. */
  @FunctionalInterface
  private interface Call {
    String hears() throws Exception;
  }

  /** Computes a cell, for a certificate and its authority. */
  @FunctionalInterface
  private interface Cell {
    String of(TestAuthority authority, KeyFiles files) throws Exception;
  }

  private static String callThatHears(String expected, Call call) throws Exception {
    for (int number = 1; number <= 3; number++) {
      if (call.hears().equals(expected)) {
        return String.valueOf(number);
      }
    }
    return "no";
  }

  private static final Map<KeyKind, TestAuthority> AUTHORITIES = new EnumMap<>(KeyKind.class);
  private static final Map<KeyKind, Map<KeyKind, KeyFiles>> CERTIFICATES =
      new EnumMap<>(KeyKind.class);

  @BeforeAll
  static void issue() {
    for (KeyKind signer : KeyKind.values()) {
      TestAuthority authority =
          TestAuthority.in(directory.resolve(signer.name()), signer.name(), signer);
      AUTHORITIES.put(signer, authority);
      Map<KeyKind, KeyFiles> issued = new EnumMap<>(KeyKind.class);
      for (KeyKind kind : KeyKind.values()) {
        Wish wish = Wish.of(NAME, "localhost", "127.0.0.1").with(kind);
        issued.put(kind, authority.issue(kind.name(), wish));
      }
      CERTIFICATES.put(signer, issued);
    }
  }

  /** Rows are the keys of authorities, columns those of certificates. */
  private static String table(Cell cell) throws Exception {
    StringBuilder table = new StringBuilder(HEAD);
    for (KeyKind signer : KeyKind.values()) {
      table.append(String.format("%n%-9s", signer));
      for (KeyKind kind : KeyKind.values()) {
        table
            .append(" ".repeat(kind.name().length()))
            .append(cell.of(AUTHORITIES.get(signer), CERTIFICATES.get(signer).get(kind)));
      }
    }
    return table.toString();
  }

  private static final String ALL_AT_ONCE =
      """
                RSA P256 P384 P521 ED25519
      RSA         1    1    1    1       1
      P256        1    1    1    1       1
      P384        1    1    1    1       1
      P521        1    1    1    1       1
      ED25519     1    1    1    1       1\
      """;

  /**
   * If no local certificate has a key of this type, the need for the JDK's TLS is only known after
   * the first call.
   */
  private static final String ODD_ONES_AT_THE_SECOND_CALL =
      """
                RSA P256 P384 P521 ED25519
      RSA         1    1    1    2       2
      P256        1    1    1    2       2
      P384        1    1    1    2       2
      P521        1    1    1    1       1
      ED25519     1    1    1    1       1\
      """;

  @Test
  void trustsAServerWithAnyKeyType() throws Exception {
    assertEquals(
        ALL_AT_ONCE,
        table(
            (authority, files) -> {
              try (TlsGreeter greeter = new TlsGreeter(TlsServer.open(config(files, null)))) {
                return callThatHears(
                    "stranger", () -> greeter.greets(TestKeys.context(authority, null)));
              }
            }));
  }

  @Test
  void trustsAClientWithAnyKeyType() throws Exception {
    TestAuthority other = TestAuthority.in(directory.resolve("other"), "other");
    KeyFiles own = other.issue("server", Wish.of("server", "localhost", "127.0.0.1"));
    assertEquals(
        ODD_ONES_AT_THE_SECOND_CALL,
        table(
            (authority, files) -> {
              TlsServer server = TlsServer.open(config(own, authority.certificate()));
              try (TlsGreeter greeter = new TlsGreeter(server)) {
                return callThatHears(NAME, () -> greeter.greets(TestKeys.context(other, files)));
              }
            }));
  }

  @Test
  void aMemberCallsAServerWithAnyKeyType() throws Exception {
    assertEquals(
        ODD_ONES_AT_THE_SECOND_CALL,
        table(
            (authority, files) -> {
              try (TlsGreeter greeter = new TlsGreeter(TlsServer.open(config(files, null)))) {
                TlsClient client = TlsClient.forCalls(authority.certificate(), null, false);
                return callThatHears("stranger", () -> greeter.greets(client.context()));
              }
            }));
  }

  @Test
  void membersTrustEachOtherWithAnyKeyType() throws Exception {
    assertEquals(
        ALL_AT_ONCE,
        table(
            (authority, files) -> {
              TlsConfig config = config(files, authority.certificate());
              try (TlsGreeter greeter = new TlsGreeter(TlsServer.open(config))) {
                TlsClient client = TlsClient.open(config);
                return callThatHears(NAME, () -> greeter.greets(client.context()));
              }
            }));
  }

  /**
   * This includes balsactl, which uses the client. The client may have to connect twice, but its
   * caller does not notice.
   */
  @Test
  void theJavaClientIsServedAtItsFirstRequestWhateverTheServersKey() throws Exception {
    ApiServices api = ServerFixture.services(REPLICA);
    assertEquals(
        ALL_AT_ONCE,
        table(
            (authority, files) -> {
              ListenSettings settings =
                  new ListenSettings(
                      List.of(
                          new Listener(
                              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                              false,
                              true)),
                      TlsServer.open(config(files, null)),
                      BalsaConfig.defaults());
              try (ClientPort port = ClientPort.open(settings, api, null);
                  BalsaClient client =
                      BalsaClient.builder()
                          .endpoints(port.endpoints().get(0))
                          .tls(Tls.trusting(authority.certificate()))
                          .requestTimeout(Duration.ofMinutes(1))
                          .build()) {
                client.kv().put("k", "v").await();
                return "1";
              }
            }));
  }
}
