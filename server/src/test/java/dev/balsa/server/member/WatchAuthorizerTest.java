package dev.balsa.server.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthDisableRequest;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthRoleDeleteRequest;
import dev.balsa.api.AuthRoleGrantPermissionRequest;
import dev.balsa.api.AuthRoleRevokePermissionRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserChangePasswordRequest;
import dev.balsa.api.AuthUserDeleteRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.AuthUserRevokeRoleRequest;
import dev.balsa.api.Permission;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.Credentials;
import dev.balsa.watch.WatchMessage;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A watch gets the events before the change that takes its permission away, and none after it. */
class WatchAuthorizerTest {

  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final String DENIED = EtcdError.PERMISSION_DENIED.printed();
  private static final String INTERRUPTED = EtcdError.WATCH_USER_UNKNOWN.text();

  private final SimulatedCluster cluster = new SimulatedCluster(SEED, 3);
  private final List<CommandOutcome> outcomes = new ArrayList<>();
  private int proposed;
  private int leader;
  private int follower;

  /** The values and cancel reasons that a stream receives. */
  private final class Received implements WatchSink {
    private final List<String> texts = new ArrayList<>();
    private final WatchSession session;
    private boolean ready = true;

    Received(String commonName, String... keys) throws Exception {
      this(
          new CallIdentity(
              cluster.replica(follower).authority(), new Credentials(null, commonName)),
          keys);
    }

    Received(CallIdentity identity, String... keys) throws Exception {
      MemberApi member = cluster.replica(follower);
      session = member.watches().openWatch(identity, this, error -> texts.add(error.text()));
      for (String key : keys) {
        assertTrue(session.create(WatchRequest.of(key.getBytes(UTF_8), new byte[0])));
      }
      settle();
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void send(WatchMessage message) {
      message.events().forEach(event -> texts.add(new String(event.kv().value(), UTF_8)));
      if (message.canceled()) {
        texts.add(message.cancelReason());
      }
    }

    void expect(String... expected) throws Exception {
      settle();
      assertEquals(List.of(expected), texts, "seed " + SEED);
    }
  }

  /** Ann has the roles a and b, each for the key of that name. */
  @BeforeEach
  void form() throws Exception {
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).auth = new AuthConfig(AuthConfig.DEFAULT.tokens(), 4);
      cluster.machine(i).nodeConfig = NodeConfig.of(100, 1_000, 5, 2, 1 << 20, 0);
    }
    cluster.start().agree();
    leader = cluster.leader();
    follower = (leader + 1) % cluster.size();
    for (String user : List.of("root", "ann")) {
      addUser(user, "b2xk");
    }
    grant("root", "root");
    for (String role : List.of("a", "b")) {
      propose(CommandKind.AUTH_ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(role));
      allow(role, role, Permission.Type.READ);
      grant("ann", role);
    }
    settle();
  }

  private void propose(CommandKind kind, MessageLite.Builder request) {
    proposed++;
    cluster
        .replica(leader)
        .writes()
        .propose(kind, request.build().toByteArray(), Caller.SERVER, outcomes::add);
  }

  private void awaitAnswers() throws Exception {
    cluster.turnUntil(() -> outcomes.size() == proposed, "all answers");
  }

  private void settle() throws Exception {
    awaitAnswers();
    cluster.agree();
    cluster.pass(200_000_000L);
  }

  private void enable() throws Exception {
    propose(CommandKind.AUTH_ENABLE, AuthEnableRequest.newBuilder());
    settle();
  }

  private void put(String key, String value) {
    propose(CommandKind.PUT, SimulatedMember.put(key, value).toBuilder());
  }

  private void grant(String user, String role) {
    propose(
        CommandKind.AUTH_USER_GRANT_ROLE,
        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
  }

  private void allow(String role, String key, Permission.Type type) {
    var permission = Permission.newBuilder().setKey(ByteString.copyFromUtf8(key)).setPermType(type);
    propose(
        CommandKind.AUTH_ROLE_GRANT_PERMISSION,
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission));
  }

  private void revokeRoleA() {
    propose(
        CommandKind.AUTH_USER_REVOKE_ROLE,
        AuthUserRevokeRoleRequest.newBuilder().setName("ann").setRole("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"revoke role", "delete role", "revoke permission", "write only"})
  void aChangeEndsOnlyTheWatchThatItForbidsEvenIfItIsUndoneAtOnce(String change) throws Exception {
    enable();
    Received ann = new Received("ann", "a", "b");
    put("a", "before");
    switch (change) {
      case "revoke role" -> revokeRoleA();
      case "delete role" ->
          propose(CommandKind.AUTH_ROLE_DELETE, AuthRoleDeleteRequest.newBuilder().setRole("a"));
      case "revoke permission" ->
          propose(
              CommandKind.AUTH_ROLE_REVOKE_PERMISSION,
              AuthRoleRevokePermissionRequest.newBuilder()
                  .setRole("a")
                  .setKey(ByteString.copyFromUtf8("a")));
      default -> allow("a", "a", Permission.Type.WRITE);
    }
    put("a", "secret");
    allow("b", "a", Permission.Type.READ);
    put("b", "other");
    ann.expect("before", DENIED, "other");
  }

  @Test
  void aWatchGoesOnIfAnotherRolePermitsIt() throws Exception {
    enable();
    Received ann = new Received("ann", "a");
    allow("b", "a", Permission.Type.READ);
    revokeRoleA();
    put("a", "after");
    ann.expect("after");
  }

  @Test
  void neitherASlowReaderNorALateRequestEscapes() throws Exception {
    enable();
    Received slow = new Received("ann", "a");
    slow.ready = false;
    put("a", "unread");
    revokeRoleA();
    put("a", "secret");
    settle();
    slow.ready = true;
    slow.session.drained();
    slow.expect(DENIED);
    new Received("ann", "a").expect(DENIED);
  }

  @Test
  void enablingAuthenticationInterruptsTheStreamsThatNameNoPermittedUser() throws Exception {
    Received stranger = new Received((String) null, "a");
    Received certificateOfNoUser = new Received("host", "a");
    Received idle = new Received((String) null);
    Received ann = new Received("ann", "a");
    enable();
    put("a", "secret");
    stranger.expect(INTERRUPTED);
    certificateOfNoUser.expect(INTERRUPTED);
    idle.expect();
    ann.expect("secret");
  }

  @Test
  void aChangeThatArrivesInASnapshotCountsToo() throws Exception {
    enable();
    Received ann = new Received("ann", "a", "b");
    cutOff();
    revokeRoleA();
    put("a", "secret");
    put("b", "other");
    catchUpBySnapshot();
    ann.expect(DENIED, "other");
  }

  @ParameterizedTest
  @ValueSource(strings = {"b2xk", ""})
  void aDeletedUsersWatchEndsAlthoughASnapshotHasANewUserOfThatName(String hash) throws Exception {
    changeAnnsPassword(hash);
    enable();
    Received ann = new Received(annLogsIn(), "a");
    cutOff();
    createAnnAgain(hash.isEmpty() ? "" : "bmV3");
    put("a", "secret");
    catchUpBySnapshot();
    ann.expect(INTERRUPTED);
  }

  @Test
  void aUserWhomASnapshotLacksIsDenied() throws Exception {
    enable();
    Received ann = new Received(annLogsIn(), "a");
    cutOff();
    propose(CommandKind.AUTH_USER_DELETE, AuthUserDeleteRequest.newBuilder().setName("ann"));
    put("a", "secret");
    catchUpBySnapshot();
    ann.expect(DENIED);
  }

  @Test
  void aUserWhomASnapshotLeavesInDoubtIsNotDeniedAndResumesAfterALogIn() throws Exception {
    enable();
    Received ann = new Received(annLogsIn(), "a");
    Received certificate = new Received("ann", "a");
    cutOff();
    changeAnnsPassword("bmV3");
    for (int i = 0; i < 10; i++) {
      addUser("user" + i, "b2xk");
    }
    put("a", "missed");
    catchUpBySnapshot();
    ann.expect(INTERRUPTED);
    certificate.expect("missed");
    Received resumed = new Received(annLogsIn(), "a");
    put("a", "after");
    resumed.expect("after");
  }

  @Test
  void aDeletedUsersLateRequestGetsNothingAlthoughThereIsANewUserOfThatName() throws Exception {
    enable();
    CallIdentity deleted = annLogsIn();
    createAnnAgain("bmV3");
    settle();
    Received late = new Received(deleted, "a");
    Received successor = new Received(annLogsIn(), "a");
    put("a", "secret");
    late.expect(INTERRUPTED);
    successor.expect("secret");
  }

  @Test
  void aNewPasswordEndsTheStreamsOfTokensButNotThoseOfCertificates() throws Exception {
    enable();
    Received token = new Received(annLogsIn(), "a");
    Received certificate = new Received("ann", "a");
    put("a", "before");
    changeAnnsPassword("bmV3");
    put("a", "secret");
    token.expect("before", INTERRUPTED);
    certificate.expect("before", "secret");
  }

  @Test
  void aNewPasswordCountsAlsoIfItArrivesInASnapshot() throws Exception {
    enable();
    Received ann = new Received(annLogsIn(), "a");
    cutOff();
    changeAnnsPassword("bmV3");
    put("a", "secret");
    catchUpBySnapshot();
    ann.expect(INTERRUPTED);
  }

  @Test
  void aTokenThatDisablingHasRevokedGetsNothingOnceAuthenticationIsBack() throws Exception {
    enable();
    Received ann = new Received(annLogsIn(), "a");
    propose(CommandKind.AUTH_DISABLE, AuthDisableRequest.newBuilder());
    put("a", "open");
    enable();
    put("a", "secret");
    ann.expect("open", INTERRUPTED);
  }

  @Test
  void aWatchOutlastsASnapshotThatShowsItsUserToBeTheSame() throws Exception {
    enable();
    Received ann = new Received(annLogsIn(), "a");
    cutOff();
    for (int i = 0; i < 10; i++) {
      addUser("user" + i, "b2xk");
    }
    put("a", "after");
    catchUpBySnapshot();
    ann.expect("after");
  }

  private CallIdentity annLogsIn() {
    Authority authority = cluster.replica(follower).authority();
    String token = authority.tokens().newPrefix() + ".1";
    authority.assignToken("ann", token);
    var identity = new CallIdentity(authority, new Credentials(token, null));
    assertNull(identity.check((now, caller) -> now.mustBeKnown(caller)));
    return identity;
  }

  private void addUser(String name, String hash) {
    propose(
        CommandKind.AUTH_USER_ADD,
        AuthUserAddRequest.newBuilder().setName(name).setHashedPassword(hash));
  }

  private void changeAnnsPassword(String hash) {
    propose(
        CommandKind.AUTH_USER_CHANGE_PASSWORD,
        AuthUserChangePasswordRequest.newBuilder().setName("ann").setHashedPassword(hash));
  }

  private void createAnnAgain(String hash) {
    propose(CommandKind.AUTH_USER_DELETE, AuthUserDeleteRequest.newBuilder().setName("ann"));
    addUser("ann", hash);
    grant("ann", "a");
  }

  private void cutOff() {
    cluster.network.cut(cluster.ids.get(leader), cluster.ids.get(follower));
    cluster.network.snapshots.clear();
  }

  private void catchUpBySnapshot() throws Exception {
    for (int i = 0; i < 60; i++) { // refused puts, which make the log larger than the store
      propose(CommandKind.PUT, SimulatedMember.put("c", "v".repeat(4_000)).toBuilder().setLease(1));
      awaitAnswers();
    }
    cluster.network.heal();
    settle();
    assertFalse(cluster.network.snapshots.isEmpty(), "seed " + SEED);
  }
}
