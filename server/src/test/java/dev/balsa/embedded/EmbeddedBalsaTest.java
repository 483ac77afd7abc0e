package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.NotAllowedException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Embedded servers, used as applications use them. */
class EmbeddedBalsaTest {

  private static String get(EmbeddedBalsa balsa, String key) {
    return balsa.client().kv().get(key).await().orElseThrow().valueText();
  }

  @Test
  void oneLineStartsAServerWithoutAPort() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      assertEquals(2, balsa.client().kv().put("greeting", "hello").await().revision());
      assertEquals("hello", get(balsa, "greeting"));
      assertThrows(IllegalStateException.class, balsa::endpoints);
    }
  }

  @Test
  void threeMembersAreOneCluster() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).start()) {
      balsa.client().kv().put("a", "1").await();
      assertEquals("1", get(balsa, "a"));
      assertEquals(3, balsa.client().cluster().members().await().size());
      assertEquals(3, balsa.members().stream().mapToLong(EmbeddedMember::id).distinct().count());
    }
  }

  @Test
  void aRestartedMemberHasAllData() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      balsa.client().kv().put("a", "1").await();
      balsa.member(0).stop();
      balsa.member(0).start();
      assertEquals("1", get(balsa, "a"));
      assertThrows(IllegalStateException.class, balsa.member(0)::start);
    }
  }

  @Test
  void dataInADirectorySurvivesARestart(@TempDir Path directory) {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().directory(directory);
    try (EmbeddedBalsa balsa = builder.start()) {
      balsa.client().kv().put("a", "1").await();
    }
    try (EmbeddedBalsa balsa = builder.start()) {
      assertEquals("1", get(balsa, "a"));
    }
  }

  @Test
  void portsServeExternalClients() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).listen().start();
        BalsaClient client = BalsaClient.connect(balsa.endpoints().toArray(String[]::new))) {
      client.kv().put("a", "1").await();
      assertEquals("1", get(balsa, "a"));
      assertEquals(
          Set.copyOf(balsa.endpoints()),
          Set.copyOf(client.syncMembers().await()),
          "as members say");
    }
  }

  @Test
  void anyFlagMayBeSet() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().flag("max-txn-ops", "1").start()) {
      BalsaClient client = balsa.client();
      assertThrows(
          InvalidRequestException.class,
          () ->
              client
                  .kv()
                  .commit(
                      dev.balsa.client.Txn.of(
                          dev.balsa.client.Put.of("a", "1"), dev.balsa.client.Put.of("b", "2")))
                  .await());
    }
    assertThrows(
        dev.balsa.server.config.ConfigException.class,
        () -> EmbeddedBalsa.builder().flag("no-such-flag", "1").start());
  }

  @Test
  void portsSpeakTlsWhenThereIsACertificate(@TempDir Path directory) throws Exception {
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder().directory(directory).listen().flag("auto-tls", "true").start()) {
      URI endpoint = URI.create(balsa.member(0).endpoint());
      assertEquals("https", endpoint.getScheme());
      try (Socket plain = new Socket(endpoint.getHost(), endpoint.getPort())) {
        plain
            .getOutputStream()
            .write("GET /health HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        String response =
            new String(plain.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertFalse(response.contains("200"), response);
      }
      balsa.client().kv().put("a", "1").await();
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX file permissions")
  void aGeneratedCertificateOfInMemoryMembersIsPrivateAndDeletedOnClose() throws Exception {
    Path home;
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().flag("auto-tls", "true").start()) {
      home = balsa.member(0).config().dataDir();
      assertTrue(Files.exists(home.resolve("fixtures/client/key.pem")));
      assertEquals(
          "rwx------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(home.getParent())));
    }
    assertFalse(Files.exists(home.getParent()));
  }

  @Test
  void permissionsApplyToInProcessClients() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      BalsaClient anonymous = balsa.client();
      anonymous.auth().addUser("root", "secret").await();
      anonymous.auth().addRole("root").await();
      anonymous.auth().grantRole("root", "root").await();
      anonymous.auth().enable().await();
      assertThrows(NotAllowedException.class, () -> anonymous.kv().put("a", "1").await());
      try (BalsaClient root =
          BalsaClient.builder()
              .endpoints(balsa.member(0).name())
              .channels(name -> balsa.member(0).channelBuilder())
              .user("root", "secret")
              .build()) {
        root.kv().put("a", "1").await();
        root.auth().disable().await();
      }
      assertEquals("1", get(balsa, "a"));
    }
  }

  @Test
  void memberLogsGoToTheConfiguredLogger() {
    Said output = new Said();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().log(output).start()) {
      balsa.client().kv().put("a", "1").await();
    }
    assertTrue(
        output.lines().stream()
            .anyMatch(line -> line.startsWith("ready to serve clients of this JVM member-id=")),
        output::toString);
  }
}
