package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.balsa.api.AuthDisableRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.LockRequest;
import dev.balsa.api.UnlockRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.server.api.audit.AuditFilter;
import io.grpc.Channel;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A line has the user of a call whose token is no longer valid when the line is written. */
class AuditedUserTest {

  private static final long TOKEN_LIFE_NANOS = Duration.ofMinutes(6).toNanos();

  /** Logs only calls of ann, so a line without her name would be missing altogether. */
  @AutoClose
  private final AuditedApi server =
      new AuditedApi(new AuditFilter(List.of("all"), List.of(), List.of("ann")), false);

  private TestUsers users;

  @BeforeEach
  void logIn() throws Exception {
    users = new TestUsers(server.channel());
    users.enable();
    users.add("ann");
    users.grant("ann", "root");
    server.token = users.logIn("ann");
  }

  private List<String> logged() {
    return server.lines().stream()
        .map(line -> line.get("method").getAsString() + " " + line.get("user").getAsString())
        .toList();
  }

  private void assertLogged(String method, Message request) throws Exception {
    assertEquals(Status.OK, server.call(server.method(method), request.toByteArray()));
    assertEquals(List.of(method + " ann"), logged());
  }

  @Test
  void disablingAuthenticationIsLoggedWithItsUser() throws Exception {
    assertLogged("AuthDisable", AuthDisableRequest.getDefaultInstance());
  }

  @Test
  void changingOnesOwnPasswordIsLoggedWithItsUser() throws Exception {
    assertLogged(
        "UserChangePassword",
        AuthUserChangePasswordRequest.newBuilder().setName("ann").setPassword("new").build());
  }

  @Test
  void deletingOneselfIsLoggedWithItsUser() throws Exception {
    assertLogged("UserDelete", AuthUserDeleteRequest.newBuilder().setName("ann").build());
  }

  @Test
  void aLockThatWaitsLongerThanItsTokenLastsIsLoggedWithItsUser() throws Exception {
    LockRequest lock = LockRequest.newBuilder().setName(bytes("l")).build();
    UnlockRequest unlock =
        UnlockRequest.newBuilder()
            .setKey(LockGrpc.newBlockingStub(users.as("root")).lock(lock).getKey())
            .build();
    CompletableFuture<Status> waiting = server.start(server.method("Lock"), lock.toByteArray());
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS;
    Channel root = users.as("root");
    assertTrue(LockGrpc.newBlockingStub(root).unlock(unlock).hasHeader());
    assertEquals(Status.OK, waiting.get(60, TimeUnit.SECONDS));
    assertEquals(List.of("Lock ann"), logged());
  }

  @Test
  void aStreamThatLastsLongerThanItsTokenIsLoggedWithItsUser() {
    byte[] create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k")))
            .build()
            .toByteArray();
    ServerCall.Listener<byte[]> stream = server.open(server.method("Watch"));
    stream.onMessage(create);
    server.replica.tokensAgedNanos = TOKEN_LIFE_NANOS;
    stream.onMessage(create);
    stream.onCancel();
    assertEquals(List.of("Watch ann", "Watch ann"), logged());
  }
}
