package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmType;
import dev.balsa.api.AuthEnableRequest;
import dev.balsa.api.AuthRoleAddRequest;
import dev.balsa.api.AuthRoleGrantPermissionRequest;
import dev.balsa.api.AuthUserAddRequest;
import dev.balsa.api.AuthUserGrantRoleRequest;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.DowngradeVersionTestRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.Permission;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.UserAddOptions;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.ClusterVersionSetRequest;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The same entry in a log created by Balsa and in one created by etcd. For the first kind the first
 * release defines what is expected, because its logs must remain readable.
 */
class ApplyRulesTest {
  private static final long MEMBER = 0x6ce063f696cbce3cL;

  /** One state machine for a log of each kind. */
  private static final class Machine {
    final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
    final ClusterState cluster = ClusterState.load(store);
    final Applier applier;
    final MembershipApplier members;
    private long index;

    Machine(ApplyRules rules) {
      AuthState auth = AuthState.load(store, AuthConfig.TokenKind.none().create(null, null));
      applier = new Applier(store, cluster, auth, rules);
      members = new MembershipApplier(cluster, rules);
    }

    CommandOutcome apply(CommandKind kind, Message request, Caller caller) {
      return apply(CommandCodec.encode(7, kind, request.toByteArray(), caller)).outcome();
    }

    AppliedEntry apply(byte[] data) {
      store.beginBatch();
      AppliedEntry applied = applier.apply(++index, data);
      store.commitBatch(index, 1);
      return applied;
    }

    CommandOutcome add(long id, boolean learner) throws IOException {
      MemberInfo member =
          new MemberInfo(id, "", List.of("http://127.0.0.1:" + id % 10_000), List.of(), learner);
      ConfChangeType type = learner ? ConfChangeType.ADD_LEARNER_NODE : ConfChangeType.ADD_NODE;
      byte[] data =
          ConfChangeCodec.encode(
              new ConfChangeCodec.Decoded(7, type, id, MemberJson.encode(member)));
      store.beginBatch();
      CommandOutcome outcome =
          members.apply(new Entry(1, ++index, EntryType.CONF_CHANGE, data)).applied().outcome();
      store.commitBatch(index, 1);
      return outcome;
    }

    void enableAuth() {
      apply(
          CommandKind.AUTH_USER_ADD,
          AuthUserAddRequest.newBuilder()
              .setName("root")
              .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
              .build(),
          Caller.ANONYMOUS);
      apply(
          CommandKind.AUTH_ROLE_ADD,
          AuthRoleAddRequest.newBuilder().setName("root").build(),
          Caller.ANONYMOUS);
      apply(
          CommandKind.AUTH_USER_GRANT_ROLE,
          AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build(),
          Caller.ANONYMOUS);
      CommandOutcome enabled =
          apply(CommandKind.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance(), Caller.ANONYMOUS);
      assertInstanceOf(CommandOutcome.Done.class, enabled);
    }
  }

  private final Machine balsa = new Machine(ApplyRules.OWN);
  private final Machine etcd = new Machine(ApplyRules.ofEtcd(EtcdRelease.of("3.7.1"), 1, 2));

  @AfterEach
  void close() {
    balsa.store.close();
    etcd.store.close();
  }

  private static CommandOutcome refused(EtcdError error) {
    return new CommandOutcome.Failed(error);
  }

  private static AlarmRequest alarm(AlarmType type) {
    return AlarmRequest.newBuilder()
        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
        .setMemberID(MEMBER)
        .setAlarm(type)
        .build();
  }

  private static LeaseGrantRequest lease(long id, long ttlSeconds) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build();
  }

  private static PutRequest put() {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
  }

  @Test
  void checksPermissionsForAlarmsCompactionAndGrantsOnlyInBalsasLogs() {
    balsa.enableAuth();
    etcd.enableAuth();
    AlarmRequest alarm = alarm(AlarmType.NOSPACE);
    LeaseGrantRequest lease = lease(5, 60);
    CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(1).build();

    CommandOutcome userEmpty = refused(EtcdError.USER_EMPTY);
    assertEquals(userEmpty, balsa.apply(CommandKind.LEASE_GRANT, lease, Caller.ANONYMOUS));
    assertEquals(userEmpty, balsa.apply(CommandKind.COMPACTION, compaction, Caller.ANONYMOUS));
    assertEquals(userEmpty, balsa.apply(CommandKind.ALARM, alarm, Caller.ANONYMOUS));

    assertInstanceOf(
        CommandOutcome.LeaseGranted.class,
        etcd.apply(CommandKind.LEASE_GRANT, lease, Caller.ANONYMOUS));
    assertInstanceOf(
        CommandOutcome.Compacted.class,
        etcd.apply(CommandKind.COMPACTION, compaction, Caller.ANONYMOUS));
    assertInstanceOf(
        CommandOutcome.Alarms.class, etcd.apply(CommandKind.ALARM, alarm, Caller.ANONYMOUS));
    assertEquals(refused(EtcdError.NO_SPACE), etcd.apply(CommandKind.PUT, put(), Caller.SERVER));
  }

  /** Adds a user who may write {@code b} to {@code d}. */
  private static void addWriter(Machine machine) {
    List<Map.Entry<CommandKind, Message>> commands =
        List.of(
            Map.entry(
                CommandKind.AUTH_USER_ADD,
                AuthUserAddRequest.newBuilder()
                    .setName("writer")
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                    .build()),
            Map.entry(
                CommandKind.AUTH_ROLE_ADD,
                AuthRoleAddRequest.newBuilder().setName("writers").build()),
            Map.entry(
                CommandKind.AUTH_ROLE_GRANT_PERMISSION,
                AuthRoleGrantPermissionRequest.newBuilder()
                    .setName("writers")
                    .setPerm(
                        Permission.newBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .setKey(ByteString.copyFromUtf8("b"))
                            .setRangeEnd(ByteString.copyFromUtf8("d")))
                    .build()),
            Map.entry(
                CommandKind.AUTH_USER_GRANT_ROLE,
                AuthUserGrantRoleRequest.newBuilder()
                    .setUser("writer")
                    .setRole("writers")
                    .build()));
    commands.forEach(
        each ->
            assertInstanceOf(
                CommandOutcome.Done.class,
                machine.apply(each.getKey(), each.getValue(), Caller.ANONYMOUS)));
  }

  @Test
  void aRangeWithoutKeysWhereAPermissionBeginsIsAllowedInEtcdsLogsOnly() {
    ByteString begin = ByteString.copyFromUtf8("b");
    DeleteRangeRequest nothing =
        DeleteRangeRequest.newBuilder().setKey(begin).setRangeEnd(begin).build();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(nothing))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(begin)))
            .build();
    Caller writer = new Caller("writer", Long.MAX_VALUE);
    List.of(balsa, etcd)
        .forEach(
            machine -> {
              addWriter(machine);
              machine.enableAuth();
            });
    CommandOutcome denied = refused(EtcdError.PERMISSION_DENIED);
    assertEquals(denied, balsa.apply(CommandKind.TXN, txn, writer));
    assertEquals(denied, balsa.apply(CommandKind.DELETE_RANGE, nothing, writer));
    assertInstanceOf(CommandOutcome.Executed.class, etcd.apply(CommandKind.TXN, txn, writer));
    assertInstanceOf(
        CommandOutcome.Executed.class, etcd.apply(CommandKind.DELETE_RANGE, nothing, writer));
  }

  @Test
  void checksTheTtlOfALeaseInEtcdsLogs() {
    long tooLong = ApplyRules.MAX_LEASE_SECONDS + 1;
    assertEquals(
        new CommandOutcome.LeaseGranted(5, tooLong, 1),
        balsa.apply(CommandKind.LEASE_GRANT, lease(5, tooLong), Caller.ANONYMOUS));
    assertEquals(
        new CommandOutcome.LeaseGranted(6, 1, 1),
        balsa.apply(CommandKind.LEASE_GRANT, lease(6, 1), Caller.ANONYMOUS));
    assertEquals(
        refused(EtcdError.LEASE_TTL_TOO_LARGE),
        etcd.apply(CommandKind.LEASE_GRANT, lease(5, tooLong), Caller.ANONYMOUS));
    assertEquals(
        new CommandOutcome.LeaseGranted(6, 2, 1),
        etcd.apply(CommandKind.LEASE_GRANT, lease(6, 1), Caller.ANONYMOUS));
  }

  @Test
  void aCorruptClusterIsCompactedInBalsasLogsOnly() {
    CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(2).build();
    for (Machine each : List.of(balsa, etcd)) {
      each.apply(CommandKind.PUT, put(), Caller.ANONYMOUS);
      each.apply(CommandKind.ALARM, alarm(AlarmType.CORRUPT), Caller.ANONYMOUS);
    }
    assertInstanceOf(
        CommandOutcome.Compacted.class,
        balsa.apply(CommandKind.COMPACTION, compaction, Caller.ANONYMOUS));
    assertEquals(
        refused(EtcdError.CORRUPT),
        etcd.apply(CommandKind.COMPACTION, compaction, Caller.ANONYMOUS));
  }

  @Test
  void usesTheConfiguredLearnerLimitInEtcdsLogs() throws IOException {
    for (Machine each : List.of(balsa, etcd)) {
      each.add(1, false);
      assertInstanceOf(CommandOutcome.MembersChanged.class, each.add(2, true));
    }
    assertInstanceOf(CommandOutcome.MembersChanged.class, balsa.add(3, true));
    assertEquals(refused(EtcdError.TOO_MANY_LEARNERS), etcd.add(3, true));
  }

  private static byte[] old(String method, String path, String value) {
    // As Go encodes it: with every field, set or not; here the first six.
    String hex =
        "0807" + text(0x12, method) + text(0x1a, path) + text(0x22, value) + "2800" + "3200";
    return HexFormat.of().parseHex(hex);
  }

  private static String text(int tag, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return "%02x%02x%s".formatted(tag, bytes.length, HexFormat.of().formatHex(bytes));
  }

  @Test
  void v2RequestsSetMemberAttributesAndTheVersionInEtcdsLogs() throws IOException {
    etcd.add(MEMBER, false);
    AppliedEntry named =
        etcd.apply(
            old(
                "PUT",
                "/0/members/6ce063f696cbce3c/attributes",
                "{\"name\":\"a\",\"clientURLs\":[\"http://127.0.0.1:2379\"]}"));
    assertEquals(7, named.requestId());
    etcd.apply(old("PUT", "/0/version", "3.4.0"));
    etcd.apply(old("SYNC", "", ""));
    etcd.apply(old("PUT", "/1/old/key", "value"));
    ClusterSnapshot facts = etcd.cluster.snapshot();
    assertEquals("a", facts.members().get(0).name());
    assertEquals(List.of("http://127.0.0.1:2379"), facts.members().get(0).clientUrls());
    assertEquals("3.4.0", facts.version());
    assertEquals(1, etcd.store.revision());
    assertThrows(IllegalStateException.class, () -> balsa.apply(old("PUT", "/0/version", "3.4.0")));
  }

  @Test
  void balsasRulesApplyFromTheEntryThatFinishesTheMoveWhichOnlyRootMayWrite() throws IOException {
    Message nothing = Empty.getDefaultInstance();
    etcd.add(MEMBER, false);
    etcd.add(2, true);
    etcd.enableAuth();
    assertEquals(
        refused(EtcdError.USER_EMPTY),
        etcd.apply(CommandKind.FINISH_MOVE, nothing, Caller.ANONYMOUS));
    assertEquals(refused(EtcdError.TOO_MANY_LEARNERS), etcd.add(3, true));

    etcd.apply(CommandKind.FINISH_MOVE, nothing, Caller.SERVER);
    assertTrue(ClusterState.load(etcd.store).snapshot().moveFinished());
    assertInstanceOf(CommandOutcome.MembersChanged.class, etcd.add(3, true));
    assertEquals(
        refused(EtcdError.USER_EMPTY),
        etcd.apply(CommandKind.ALARM, alarm(AlarmType.NOSPACE), Caller.ANONYMOUS));
    etcd.apply(old("PUT", "/0/version", "3.4.0")); // from a member that lags behind the finish
    assertEquals("3.4.0", etcd.cluster.snapshot().version());
  }

  @Test
  void theEntryThatOnlyTestsDowngradesHasNoEffectInEtcdsLogs() {
    byte[] data =
        InternalRaftRequest.newBuilder()
            .setDowngradeVersionTest(DowngradeVersionTestRequest.getDefaultInstance())
            .build()
            .toByteArray();
    assertInstanceOf(CommandOutcome.Done.class, etcd.apply(data).outcome());
    assertThrows(IllegalStateException.class, () -> balsa.apply(data));
  }

  @Test
  void doesNotApplyReleaseDependentEntriesIfTheReleaseIsUnknown() {
    TxnRequest nested =
        TxnRequest.newBuilder()
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestTxn(
                        TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder().setRequestPut(put()))))
            .build();
    List<ApplyRules> known =
        List.of(
            ApplyRules.ofEtcd(EtcdRelease.of("3.4.23"), 1, 2),
            ApplyRules.ofEtcd(EtcdRelease.of("3.6.14"), 1, 2));
    List<CommandOutcome> outcomes = new ArrayList<>();
    for (ApplyRules rules : known) {
      Machine machine = new Machine(rules);
      machine.apply(CommandKind.ALARM, alarm(AlarmType.NOSPACE), Caller.ANONYMOUS);
      outcomes.add(machine.apply(CommandKind.TXN, nested, Caller.ANONYMOUS));
      machine.store.close();
    }
    assertInstanceOf(CommandOutcome.Executed.class, outcomes.get(0));
    assertEquals(refused(EtcdError.NO_SPACE), outcomes.get(1));

    Machine unknown = new Machine(ApplyRules.ofUnknownEtcd());
    unknown.apply(CommandKind.TXN, nested, Caller.ANONYMOUS);
    unknown.apply(CommandKind.ALARM, alarm(AlarmType.NOSPACE), Caller.ANONYMOUS);
    assertThrows(
        IllegalStateException.class,
        () -> unknown.apply(CommandKind.TXN, nested, Caller.ANONYMOUS));
    unknown.store.close();
  }

  @Test
  void proposesOnlyEntriesThatTheEtcdReleaseCanRead() {
    byte[] version = ClusterVersionSetRequest.newBuilder().setVer("3.4.0").build().toByteArray();
    byte[] modern =
        CommandCodec.encode(7, CommandKind.CLUSTER_VERSION_SET, version, Caller.ANONYMOUS);
    ApplyRules beside34 = ApplyRules.ofEtcd(EtcdRelease.of("3.4.45"), 1, 2);
    ApplyRules beside37 = ApplyRules.ofEtcd(EtcdRelease.of("3.7.1"), 1, 2);
    byte[] old = beside34.encode(7, CommandKind.CLUSTER_VERSION_SET, version, Caller.ANONYMOUS);

    assertTrue(beside34.permits(EntryType.NORMAL, old));
    assertFalse(beside37.permits(EntryType.NORMAL, old));
    assertFalse(beside34.permits(EntryType.NORMAL, modern));
    assertTrue(beside37.permits(EntryType.NORMAL, modern));
    for (ApplyRules each : List.of(beside34, beside37)) {
      assertFalse(each.permits(EntryType.CONF_CHANGE_V2, new byte[0]));
      assertFalse(each.permits(EntryType.NORMAL, new byte[0]));
      assertFalse(each.permits(EntryType.NORMAL, new byte[] {8, 7}));
    }
    etcd.apply(old);
    assertEquals("3.4.0", etcd.cluster.snapshot().version());
  }

  @Test
  void noCommandIsMistakenForAV2Request() {
    Random random = new Random(7);
    for (CommandKind kind : CommandKind.values()) {
      byte[] body = new byte[random.nextInt(40)];
      random.nextBytes(body);
      assertNull(EtcdV2Request.read(CommandCodec.encode(random.nextLong(), kind, body)));
    }
    byte[] txn = TxnRequest.getDefaultInstance().toByteArray();
    assertNull(EtcdV2Request.read(CommandCodec.encode(1, CommandKind.TXN, txn)));
  }

  @Test
  void onlyMembersOfEtcd34GetThePasswordThatTheyHashThemselves() throws IOException {
    byte[] body =
        AuthUserAddRequest.newBuilder()
            .setName("root")
            .setPassword("secret")
            .setHashedPassword("aGFzaA==")
            .build()
            .toByteArray();
    for (String release : List.of("3.4.23", "3.5.33", "3.7.1")) {
      byte[] entry =
          ApplyRules.ofEtcd(EtcdRelease.of(release), 1, 1)
              .encode(7, CommandKind.AUTH_USER_ADD, body, Caller.ANONYMOUS);
      AuthUserAddRequest logged = InternalRaftRequest.parseFrom(entry).getAuthUserAdd();
      assertEquals(release.startsWith("3.4") ? "secret" : "", logged.getPassword(), release);
      assertEquals("aGFzaA==", logged.getHashedPassword(), release);
    }
  }
}
