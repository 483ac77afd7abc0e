package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthDisableRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserListRequest;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A server with signed tokens: users need not log in again after a restart. */
class JwtServerTest {

  @TempDir private Path directory;

  private String keyFile() throws IOException, GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
    Path file = directory.resolve("key.pem");
    Files.writeString(
        file,
        "-----BEGIN PRIVATE KEY-----\n"
            + Base64.getEncoder().encodeToString(key)
            + "\n-----END PRIVATE KEY-----\n",
        StandardCharsets.US_ASCII);
    return file.toString();
  }

  private BalsaConfig config(String authToken) {
    return SingleServer.in(directory.resolve("data"))
        .peerUrl(Ports.url(Ports.free()))
        .set(AuthSettings.AUTH_TOKEN, authToken)
        .set(AuthSettings.BCRYPT_COST, 4L)
        .build();
  }

  private static ManagedChannel channel(BalsaServer server) {
    return NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
  }

  private static KVGrpc.KVBlockingStub as(String token, ManagedChannel channel) {
    return KVGrpc.newBlockingStub(TestUsers.with("token", token, channel));
  }

  private static PutRequest put() {
    return putOf("a", "").build();
  }

  @Test
  void tokensSurviveARestartAndOtherUsersButNotAChangeOfThePassword() throws Exception {
    String flag = "jwt,sign-method=ES256,priv-key=" + keyFile() + ",ttl=5m";
    String token;
    try (BalsaServer server = BalsaServer.start(config(flag))) {
      ManagedChannel channel = channel(server);
      TestUsers people = new TestUsers(channel);
      people.enable();
      people.add("alice", Permission.Type.READWRITE, "a", ByteString.EMPTY);
      token = people.logIn("alice");
      assertEquals(3, token.split("\\.", -1).length);
      assertTrue(as(token, channel).put(put()).hasHeader());
      channel.shutdownNow();
    }
    try (BalsaServer server = BalsaServer.start(config(flag));
        BalsaClient alice =
            BalsaClient.builder()
                .endpoints("127.0.0.1:" + server.clientPort())
                .user("alice", "alice")
                .build()) {
      ManagedChannel channel = channel(server);
      assertTrue(as(token, channel).put(put()).hasHeader());
      long before = alice.kv().put("a", "1").await().revision();
      String root = new TestUsers(channel).logIn("root");
      TestUsers people = new TestUsers(TestUsers.with("token", root, channel));
      people.add("bob");
      assertTrue(as(token, channel).put(put()).hasHeader());
      var password =
          AuthUserChangePasswordRequest.newBuilder().setName("alice").setPassword("alice");
      assertTrue(people.admin().userChangePassword(password.build()).hasHeader());
      fails(EtcdError.AUTH_OLD_REVISION, () -> as(token, channel).put(put()));
      fails(EtcdError.AUTH_OLD_REVISION, () -> as(token, channel).range(rangeOf("a").build()));
      // The client logs in again without involving the application.
      assertNotEquals(before, alice.kv().put("a", "2").await().revision());
      channel.shutdownNow();
    }
    try (BalsaServer server = BalsaServer.start(config(flag))) {
      ManagedChannel channel = channel(server);
      fails(EtcdError.AUTH_OLD_REVISION, () -> as(token, channel).put(put()));
      channel.shutdownNow();
    }
  }

  @Test
  void aRevokedTokenIsRefusedForAdministrationAndClientsLogInAgain() throws Exception {
    try (BalsaServer server =
            BalsaServer.start(config("jwt,sign-method=ES256,priv-key=" + keyFile()));
        BalsaClient client =
            BalsaClient.builder().endpoints(server.endpoint()).user("root", "root").build()) {
      ManagedChannel channel = channel(server);
      try {
        TestUsers people = new TestUsers(channel);
        people.enable();
        var old = TestUsers.with("token", people.logIn("root"), channel);
        TestUsers root = new TestUsers(old);
        root.add("alice", Permission.Type.READ, "a", ByteString.EMPTY); // one token, many changes
        client.auth().addRole("before").await();

        var password =
            AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("root").build();
        assertTrue(root.admin().userChangePassword(password).hasHeader());

        var maintenance = MaintenanceGrpc.newBlockingStub(old);
        List<Executable> calls =
            List.of(
                () -> root.admin().userChangePassword(password),
                () -> root.admin().authDisable(AuthDisableRequest.getDefaultInstance()),
                () -> root.admin().userList(AuthUserListRequest.getDefaultInstance()),
                () -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next(),
                () -> maintenance.status(StatusRequest.getDefaultInstance()),
                () -> KVGrpc.newBlockingStub(old).compact(CompactionRequest.getDefaultInstance()),
                () ->
                    ClusterGrpc.newBlockingStub(old)
                        .memberRemove(MemberRemoveRequest.newBuilder().setID(1).build()));
        calls.forEach(call -> fails(EtcdError.AUTH_OLD_REVISION, call));

        client.auth().addRole("after").await();
        assertTrue(client.auth().roles().await().containsAll(List.of("before", "after")));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void invalidOptionsAreReportedAtStartup() throws Exception {
    assertEquals(
        "--auth-token: auth: invalid auth options: unknown token type \"magic\"", message("magic"));
    assertEquals(
        "--auth-token: auth: invalid auth options: sign-method is missing", message("jwt"));
    assertEquals(
        "--auth-token: auth: invalid auth options: \"ttl\" is not NAME=VALUE", message("jwt,ttl"));
    assertEquals(
        "--auth-token: auth: invalid auth options: ttl is given twice",
        message("jwt,ttl=1m,ttl=2m"));
    assertTrue(message("jwt,sign-method=RS256,ttl=soon").contains("ttl=soon"));
    assertEquals("--auth-token: auth: missing key data", message("jwt,sign-method=RS256"));
    assertTrue(
        message("jwt,sign-method=RS256,pub-key=" + directory + "/none").contains("pub-key="));
    assertTrue(message("jwt,sign-method=XY1").contains("invalid auth signature method"));
  }

  private String message(String authToken) {
    return assertThrows(
            ConfigException.class,
            () -> {
              try (BalsaServer server = BalsaServer.start(config(authToken))) {
                assertTrue(server.clientPort() > 0);
              }
            })
        .getMessage();
  }
}
