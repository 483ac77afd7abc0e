package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.api.wire.AuthWarning;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who is admitted to a self-managing cluster, and joining with TLS, users and encryption. */
class SecuredJoinTest extends ServerCluster {

  private String file(String flag, String name, String content) throws IOException {
    return flag + "=" + Files.writeString(directory.resolve(name), content);
  }

  private String secret(String content) throws IOException {
    return file("--balsa-join-secret-file", content.strip(), content);
  }

  /** Returns the server's warning. */
  private String enableAuth(String name) {
    put(name, "private");
    try (BalsaClient client = BalsaClient.connect(server(name).endpoint())) {
      client.auth().addUser("root", "password").await();
      client.auth().addRole("root").await();
      client.auth().grantRole("root", "root").await();
      return AuthWarning.of(
          client
              .raw()
              .write(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance())
              .await());
    }
  }

  private String getAsRoot(String name) {
    try (BalsaClient client =
        BalsaClient.builder().endpoints(server(name).endpoint()).user("root", "password").build()) {
      return client.kv().get("key").await().orElseThrow().value().toString();
    }
  }

  private void assertRefused(String name, String words) throws Exception {
    String message = failureOf(name).getMessage();
    assertTrue(message.contains(words), message);
  }

  @Test
  void withUsersOnlyMembersWithTheSecretGetTheData() throws Exception {
    String key = file("--balsa-encryption-key-file", "key", "0123456789abcdef".repeat(4));
    flags.addAll(List.of(joinList(0), "--balsa-voters=1", key));
    start("a", 0);
    assertTrue(enableAuth("a").contains("no new member is admitted"));
    start("b", 1);
    assertRefused("b", "needs a peer certificate or the join secret");

    kill("a");
    String newKey = file("--balsa-encryption-key-file", "new-key", "fedcba9876543210".repeat(4));
    start(
        "a",
        0,
        secret("the-right-secret-of-this-cluster\n"),
        key.replace("encryption-key", "encryption-previous-key"),
        newKey);
    server("a");
    Eventually.until("the secret is required", () -> !peerPortAnswers(0));
    start("b", 1);
    awaitReason("b", "if it has a join secret, set --balsa-join-secret-file");
    kill("b");
    start("b", 1, secret("a-different-secret-of-another-cluster"));
    awaitReason("b", "it has another join secret");
    kill("b");
    assertEquals(1, cluster("a").members().size());

    start("b", 1, secret("the-right-secret-of-this-cluster"));
    assertEquals("private", getAsRoot("b"));

    // Knowing the IDs of the cluster and of a member is not enough for the peer port.
    kill("b");
    try (LogTap log = new LogTap("dev.balsa.server.platform.tls.RejectedConnections")) {
      kill("a");
      start("a", 0, secret("the-right-secret-of-this-cluster"), newKey);
      start("b", 1);
      Eventually.contains("it has no join secret", log.lines::toString);
      awaitReason("b", "");
    }
  }

  private boolean peerPortAnswers(int slot) {
    try (var page = URI.create(Ports.url(peerPort(slot)) + "/members").toURL().openStream()) {
      return page.read() >= 0;
    } catch (IOException refused) {
      return false;
    }
  }

  @Test
  void emptyMembersWithDifferentSecretsFoundNothing() throws Exception {
    flags.addAll(List.of(joinList(0, 1), "--balsa-voters=1"));
    start("a", 0, secret("the-right-secret-of-this-cluster"));
    start("b", 1, secret("a-different-secret-of-another-cluster"));
    awaitReason("a", "has another join secret");
    awaitReason("b", "has another join secret");
  }

  @Test
  void certificatesThatNameNoAddressAreEnoughToFoundAndJoin() throws Exception {
    useCertificateForJoinName(1);
    start("a", 0, listen(0));
    start("b", 1, listen(1));
    server("b");
    assertEquals("", enableAuth("a"));
    start("c", 2, listen(2));
    assertEquals("private", getAsRoot("c"));
    assertTrue(
        cluster("c").members().stream()
            .allMatch(each -> each.peerUrls().get(0).startsWith("https://localhost:")));
  }

  @Test
  void aCertificateForTheJoinNameIsAcceptedAtAnAdvertisedAddress() throws Exception {
    useCertificateForJoinName(2);
    start("a", 0, listen(0), listen(0).replace("listen", "initial-advertise"));
    start("b", 1, listen(1), listen(1).replace("listen", "initial-advertise"));
    put("a", "replicated");
    assertEquals("replicated", get("b"));
  }

  @Test
  void noClusterIsFoundedWithAnAdvertisedUrlThatDoesNotAnswer() {
    String wrong = Ports.url(peerPort(2));
    flags.addAll(List.of(joinList(0, 1), "--balsa-voters=2"));
    start("a", 0);
    start("b", 1, "--initial-advertise-peer-urls=" + wrong);
    awaitReason("a", "no answer from " + wrong + " (b advertises it: ");
  }

  @Test
  void membersWithTheSameNameAreWarned() {
    try (LogTap log = new LogTap("dev.balsa.server.bootstrap.AddressCheck")) {
      flags.addAll(List.of(joinList(0), "--balsa-voters=1", "--name=twin"));
      start("a", 0);
      server("a");
      start("b", 1);
      Eventually.until(
          "the warning", () -> log.lines.toString().contains("another member has the same name"));
    }
  }

  private void useCertificateForJoinName(int voters) {
    TestAuthority authority = TestAuthority.in(directory.resolve("certificates"), "known");
    KeyFiles shared = authority.issue("member", Wish.of("member", "localhost"));
    flags.addAll(
        List.of(
            "--balsa-join=localhost:%d,localhost:%d".formatted(peerPort(0), peerPort(1)),
            "--balsa-voters=" + voters,
            "--peer-cert-file=" + shared.certificate(),
            "--peer-key-file=" + shared.key(),
            "--peer-trusted-ca-file=" + authority.certificate()));
  }

  private String listen(int slot) {
    return "--listen-peer-urls=https://127.0.0.1:" + peerPort(slot);
  }
}
