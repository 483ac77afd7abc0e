package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthDisableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthStatusRequest;
import dev.balsa.api.AuthUserListRequest;
import dev.balsa.api.HashRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Users, roles and tokens on three members. */
class AuthTrioTest extends ServerCluster {

  private static final String PASSWORD = "correct-horse-battery-staple";

  private static PutRequest put(String key) {
    return putOf(key, "1").build();
  }

  @Test
  void everyMemberKnowsUsersAndTokensAndKeepsUsers() throws Exception {
    form();
    TestUsers people = new TestUsers(channel(0));
    people.enable();
    people.add("alice", Permission.Type.READWRITE, "a", ByteString.EMPTY);
    aTokenIsGoodEverywhereAtOnce(people);
    aRevocationAppliesOnEveryMember(people);
    aNewUserLogsIn(people);
    membersHoldTheSame();
    restarted(people);
    passwordsAreOnNoDisk();
  }

  private void aTokenIsGoodEverywhereAtOnce(TestUsers people) {
    for (int round = 0; round < 10; round++) {
      String token = people.logIn("alice");
      for (int i = 0; i < SIZE; i++) {
        KVGrpc.KVBlockingStub kv =
            KVGrpc.newBlockingStub(TestUsers.with("token", token, channel(i)));
        assertTrue(kv.put(put("a")).hasHeader());
        assertEquals(1, kv.range(rangeOf("a").build()).getCount());
      }
    }
  }

  private void aRevocationAppliesOnEveryMember(TestUsers people) {
    String token = people.logIn("alice");
    for (int round = 0; round < 10; round++) {
      KVGrpc.KVBlockingStub hers =
          KVGrpc.newBlockingStub(TestUsers.with("token", token, channel(1 + round % 2)));
      String key = "round" + round;
      fails(EtcdError.PERMISSION_DENIED, () -> hers.put(put(key)));
      people.allow("alice", Permission.Type.READWRITE, key, ByteString.EMPTY);
      // A member that has not received the change yet catches up before it refuses.
      assertTrue(hers.put(put(key)).hasHeader());
    }
  }

  private void aNewUserLogsIn(TestUsers people) {
    var unused =
        people
            .admin()
            .userAdd(
                dev.balsa.api.AuthUserAddRequest.newBuilder()
                    .setName("carol")
                    .setPassword(PASSWORD)
                    .build());
    var token =
        AuthGrpc.newBlockingStub(channel(0))
            .authenticate(
                dev.balsa.api.AuthenticateRequest.newBuilder()
                    .setName("carol")
                    .setPassword(PASSWORD)
                    .build())
            .getToken();
    assertFalse(token.isEmpty());
  }

  /** CVE-2021-28235 and similar ones: passwords must not be readable in files. */
  private void passwordsAreOnNoDisk() throws IOException {
    stopAll(); // running members remove files at any moment
    boolean userFound = false;
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        assertFalse(content.contains(PASSWORD), () -> "the password is in " + file);
        userFound |= content.contains("carol");
      }
    }
    assertTrue(userFound, "nothing was on disk at all");
  }

  private void membersHoldTheSame() {
    List<String> first = null;
    for (int i = 0; i < SIZE; i++) {
      assertTrue(authRevision(i) > 0); // answered by a member that has caught up
      List<String> records = new ArrayList<>();
      try (BackendSnapshot pinned = server(i).memberApi().maintenance().pin()) {
        for (Space space : List.of(Space.AUTH, Space.AUTH_USERS, Space.AUTH_ROLES)) {
          collect(pinned, space, records);
        }
      }
      if (first != null) {
        assertArrayEquals(first.toArray(), records.toArray());
      }
      first = records;
    }
    assertTrue(first.size() >= 6, () -> "too little to compare");
  }

  private static void collect(BackendSnapshot pinned, Space space, List<String> records) {
    try (BackendSnapshot.Cursor cursor = pinned.cursor(space)) {
      while (cursor.next()) {
        records.add(
            space
                + " "
                + HexFormat.of().formatHex(cursor.key())
                + " "
                + HexFormat.of().formatHex(cursor.value()));
      }
    }
  }

  private void restarted(TestUsers before) throws Exception {
    long revision = authRevision(0);
    String token = before.logIn("alice");
    stopAll();
    restartAll();
    for (int i = 0; i < SIZE; i++) {
      assertEquals(revision, authRevision(i));
    }
    KVGrpc.KVBlockingStub hers = KVGrpc.newBlockingStub(TestUsers.with("token", token, channel(2)));
    assertTrue(hers.put(put("a")).hasHeader(), "her token has survived");
    Channel root = new TestUsers(channel(1)).as("root");
    assertEquals(
        List.of("alice", "carol", "root"),
        AuthGrpc.newBlockingStub(root)
            .userList(AuthUserListRequest.getDefaultInstance())
            .getUsersList());
    assertTrue(
        MaintenanceGrpc.newBlockingStub(root).hash(HashRequest.getDefaultInstance()).hasHeader());
    var unused =
        AuthGrpc.newBlockingStub(root).authDisable(AuthDisableRequest.getDefaultInstance());
    assertTrue(unused.hasHeader());
    assertTrue(put(2, "a", "2") > 0);
  }

  private long authRevision(int i) {
    return AuthGrpc.newBlockingStub(channel(i))
        .authStatus(AuthStatusRequest.getDefaultInstance())
        .getAuthRevision();
  }
}
