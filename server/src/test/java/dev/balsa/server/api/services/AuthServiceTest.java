package dev.balsa.server.api.services;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.AuthDisableRequest;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthStatusRequest;
import dev.balsa.api.AuthStatusResponse;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.Permission;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.UserAddOptions;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.api.transport.ServerFixture;
import dev.balsa.server.member.AuthenticatedProposals;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.server.state.auth.PeerCertificate;
import dev.balsa.server.state.command.InternalAuthenticateRequest;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Authentication of callers: tokens, certificates, log-ins. */
class AuthServiceTest extends AuthEnabledFixture {

  @Test
  void aWriteIsProposedAgainIfRolesChangeWhileItIsUnderWay() throws Exception {
    DirectReplica replica = server.replica;
    Authority authority = replica.authority();
    var identity = new CallIdentity(authority, new Credentials(people.logIn("alice"), null));
    Caller admin = new Caller("root", authority.snapshot().revision());
    byte[] role = AuthRoleAddRequest.newBuilder().setName("meanwhile").build().toByteArray();
    byte[] put = putOf("a/again", "value").build().toByteArray();
    CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();

    replica.paused(
        () -> {
          replica.propose(CommandKind.AUTH_ROLE_ADD, role, admin, added -> {});
          new AuthenticatedProposals(replica, authority, identity)
              .propose(CommandKind.PUT, put, outcome::complete);
        });

    assertInstanceOf(CommandOutcome.Executed.class, outcome.get(20, TimeUnit.SECONDS));
    assertEquals(admin.revision() + 1, authority.snapshot().revision());
    assertEquals(
        "value", kv(alice).range(range("a/again", ONE)).getKvs(0).getValue().toStringUtf8());
  }

  @Test
  void rejectsRequestsWithoutAUser() {
    fails(EtcdError.USER_EMPTY, () -> kv(server.channel).range(range("a/1", ONE)));
    fails(EtcdError.USER_EMPTY, () -> put(server.channel, "a/1", "2"));
    fails(
        EtcdError.USER_EMPTY,
        () ->
            LeaseGrpc.newBlockingStub(server.channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(9).build()));
  }

  @Test
  void rejectsAnInvalidToken() {
    for (String token : List.of("nonsense", "aaaaaaaaaaaaaaaa.1", "aaaaaaaaaaaaaaaa.999999", "")) {
      Channel stranger = TestUsers.with("token", token, server.channel);
      fails(EtcdError.INVALID_AUTH_TOKEN, () -> kv(stranger).range(range("a/1", ONE)));
      fails(EtcdError.INVALID_AUTH_TOKEN, () -> put(stranger, "a/1", "2"));
    }
    // Faults of the request are reported first.
    Channel stranger = TestUsers.with("token", "nonsense", server.channel);
    fails(EtcdError.EMPTY_KEY, () -> kv(stranger).range(RangeRequest.getDefaultInstance()));
  }

  @Test
  void aTokenInAnEtcdsLogIsOneThatEveryReleaseOfEtcdKnows() {
    server.replica.etcdLog = true;
    String token = people.logIn("alice");
    // Older releases use the index of the first of two entries in the token, newer ones the index
    // before the second.
    long second = server.replica.status().appliedIndex();
    assertEquals(second - 1, Long.parseLong(token.substring(token.indexOf('.') + 1)));
    assertEquals(
        1,
        kv(TestUsers.with("token", token, server.channel)).range(range("a/1", ONE)).getKvsCount());
  }

  @Test
  void aTokenIsTakenFromEitherHeader() {
    String token = people.logIn("alice");
    for (String text : List.of(token, "Bearer " + token)) {
      Channel channel = TestUsers.with("authorization", text, server.channel);
      assertEquals(1, kv(channel).range(range("a/1", ONE)).getKvsCount());
    }
  }

  @Test
  void anyClientCanQueryAuthStatus() {
    AuthStatusResponse status =
        AuthGrpc.newBlockingStub(server.channel).authStatus(AuthStatusRequest.getDefaultInstance());
    assertTrue(status.getEnabled());
    assertTrue(status.getAuthRevision() > 10);
    assertTrue(status.getHeader().getRevision() > 1);
  }

  @Test
  void rejectsWrongCredentials() {
    AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(server.channel);
    fails(EtcdError.AUTH_FAILED, () -> auth.authenticate(logIn("alice", "wrong")));
    fails(EtcdError.AUTH_FAILED, () -> auth.authenticate(logIn("nobody", "x")));
    fails(EtcdError.AUTH_FAILED, () -> auth.authenticate(logIn("", "")));
    var unused =
        people
            .admin()
            .userAdd(
                AuthUserAddRequest.newBuilder()
                    .setName("cert")
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                    .build());
    fails(EtcdError.NO_PASSWORD_USER, () -> auth.authenticate(logIn("cert", "x")));
    fails(
        Status.Code.UNKNOWN,
        "bcrypt: password length exceeds 72 bytes",
        () ->
            people
                .admin()
                .userAdd(
                    AuthUserAddRequest.newBuilder()
                        .setName("long")
                        .setPassword("x".repeat(73))
                        .build()));
  }

  private static AuthenticateRequest logIn(String user, String password) {
    return AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
  }

  @Test
  void aTokenSurvivesChangesThatAreNotAboutItsUser() {
    Channel before = people.as("alice");
    people.add("bystander");
    put(before, "a/s", "1");
    assertEquals(1, kv(before).range(range("a/s", ONE)).getCount());
  }

  /** Stands in for TLS with a verified client certificate of this common name. */
  private io.grpc.Server serverFor(String commonName) throws IOException {
    return InProcessServerBuilder.forName("shows-" + commonName)
        .directExecutor()
        .addServices(server.api.services())
        .addTransportFilter(
            new ServerTransportFilter() {
              @Override
              public Attributes transportReady(Attributes transport) {
                return transport.toBuilder().set(PeerCertificate.COMMON_NAME, commonName).build();
              }
            })
        .build()
        .start();
  }

  @Test
  void aCertificateIdentifiesTheUserUnlessATokenIsSent() throws Exception {
    for (String name : List.of("alice", "stranger")) {
      io.grpc.Server shown = serverFor(name);
      ManagedChannel channel =
          InProcessChannelBuilder.forName("shows-" + name).directExecutor().build();
      if (name.equals("alice")) {
        assertEquals(1, kv(channel).range(range("a/1", ONE)).getCount());
        put(channel, "a/1", "by certificate");
      } else {
        denied(() -> kv(channel).range(range("a/1", ONE)));
        denied(() -> put(channel, "a/1", "x"));
      }
      denied(() -> kv(channel).range(range("r", ONE)));
      Channel withToken = TestUsers.with("token", people.logIn("reader"), channel);
      assertEquals(1, kv(withToken).range(range("r", ONE)).getCount());
      denied(() -> kv(withToken).range(range("a/1", ONE)));
      fails(
          EtcdError.INVALID_AUTH_TOKEN,
          () -> kv(TestUsers.with("token", "x", channel)).range(range("a/1", ONE)));
      channel.shutdownNow();
      shown.shutdownNow();
    }
  }

  @Test
  void theGatewayTakesATokenFromItsHeader() throws Exception {
    String logIn = "{\"name\":\"alice\",\"password\":\"alice\"}";
    String answer = post("/v3/auth/authenticate", logIn, "").body();
    String token = answer.replaceFirst(".*\"token\":\"([^\"]+)\".*", "$1");
    String get = "{\"key\":\"YS8x\"}"; // a/1
    assertTrue(post("/v3/kv/range", get, token).body().contains("\"count\":\"1\""));
    assertTrue(post("/v3/kv/range", get, "Bearer " + token).body().contains("\"count\":\"1\""));
    HttpResponse<String> anonymous = post("/v3/kv/range", get, "");
    assertEquals(400, anonymous.statusCode());
    assertTrue(anonymous.body().contains(EtcdError.USER_EMPTY.text()));
    assertEquals(401, post("/v3/kv/range", get, "nonsense").statusCode());
    assertEquals(403, post("/v3/kv/range", "{\"key\":\"cg==\"}", token).statusCode());
  }

  private HttpResponse<String> post(String path, String json, String token) throws Exception {
    return HttpCalls.post("http://127.0.0.1:" + server.address().getPort() + path, json, token);
  }

  @Test
  void deletingAUserOrChangingItsPasswordRevokesItsTokens() {
    people.add("short", Permission.Type.READWRITE, "s", ONE);
    Channel first = people.as("short");
    put(first, "s", "1");
    var unused =
        people
            .admin()
            .userChangePassword(
                AuthUserChangePasswordRequest.newBuilder()
                    .setName("short")
                    .setPassword("short")
                    .build());
    fails(EtcdError.INVALID_AUTH_TOKEN, () -> put(first, "s", "2"));
    Channel second = people.as("short");
    put(second, "s", "2");
    var gone =
        people.admin().userDelete(AuthUserDeleteRequest.newBuilder().setName("short").build());
    assertTrue(gone.hasHeader());
    fails(EtcdError.INVALID_AUTH_TOKEN, () -> put(second, "s", "3"));
    fails(
        EtcdError.AUTH_FAILED,
        () -> AuthGrpc.newBlockingStub(server.channel).authenticate(logIn("short", "short")));
  }

  @Test
  void disablingAuthenticationAllowsAllRequestsAndRevokesTokens() {
    try (ServerFixture other = new ServerFixture()) {
      TestUsers there = new TestUsers(other.channel);
      fails(
          EtcdError.ROOT_USER_NOT_EXIST,
          () -> there.admin().authEnable(dev.balsa.api.AuthEnableRequest.getDefaultInstance()));
      fails(EtcdError.AUTH_NOT_ENABLED, () -> there.logIn("root"));
      Channel admin = there.enable();
      var unused = there.admin().authDisable(AuthDisableRequest.getDefaultInstance());
      put(other.channel, "x", "1");
      put(admin, "x", "2");
      unused = AuthGrpc.newBlockingStub(admin).authDisable(AuthDisableRequest.getDefaultInstance());
      assertTrue(unused.hasHeader());
      var again =
          AuthGrpc.newBlockingStub(other.channel)
              .authEnable(dev.balsa.api.AuthEnableRequest.getDefaultInstance());
      assertTrue(again.hasHeader());
      fails(EtcdError.INVALID_AUTH_TOKEN, () -> put(admin, "x", "3"));
      put(there.as("root"), "x", "4");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"PUT", "TXN"})
  void aWriteThatOvertakesTheEnablingOfAuthenticationIsRepeatedWithItsToken(CommandKind write) {
    String token = "abcdefghijklmnop.1";
    DirectReplica replica =
        new DirectReplica() {
          @Override
          public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
            if (kind == write && caller.equals(Caller.ANONYMOUS)) {
              super.propose(CommandKind.AUTH_ENABLE, new byte[0], caller, outcome -> {});
              byte[] logIn =
                  InternalAuthenticateRequest.newBuilder()
                      .setName("root")
                      .setSimpleToken(token)
                      .build()
                      .toByteArray();
              super.propose(CommandKind.AUTHENTICATE, logIn, caller, outcome -> {});
            }
            super.propose(kind, body, caller, reply);
          }
        };
    try (ServerFixture other = new ServerFixture(replica, ApiSettings.DEFAULT)) {
      TestUsers there = new TestUsers(other.channel);
      there.add("root");
      there.grant("root", "root");
      Channel root = TestUsers.with("token", token, other.channel);
      if (write == CommandKind.PUT) {
        put(root, "x", "1");
      } else {
        RequestOp put = RequestOp.newBuilder().setRequestPut(putOf("x", "1")).build();
        kv(root).txn(TxnRequest.newBuilder().addSuccess(put).addFailure(nested(put, 100)).build());
      }
      assertEquals(1, kv(root).range(range("x", ByteString.EMPTY)).getCount());
    }
  }

  private static RequestOp nested(RequestOp inner, int levels) {
    RequestOp op = inner;
    for (int i = 0; i < levels; i++) {
      op = RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addSuccess(op)).build();
    }
    return op;
  }

  @Test
  void aLogInThatARestartInterruptsHasATextAfterWhichGoResumesItsWatches() {
    try {
      for (EtcdError error : List.of(EtcdError.STOPPED, EtcdError.TIMEOUT_DUE_TO_LEADER_FAIL)) {
        server.replica.writeFailure = error;
        assertEquals(
            "UNAVAILABLE: " + error.text() + "; try again later",
            assertThrows(StatusRuntimeException.class, () -> people.logIn("alice")).getMessage());
      }
    } finally {
      server.replica.writeFailure = null;
    }
  }
}
