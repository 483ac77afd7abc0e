package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.Members;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Change.Kind;
import dev.balsa.server.state.command.AutopilotProto.Stored;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The effect of the autopilot's entries on a cluster with the voters 1, 2, 3 and observer 4. */
class AutopilotRulesTest {

  private static final MemberProfile MANAGED = MemberProfile.running("eu", true, false);

  private final MemoryBackend backend = new MemoryBackend();
  private final Store store = Store.open(backend, StoreConfig.DEFAULT);
  private final ClusterState cluster = ClusterState.load(store);
  private final Applier applier =
      new Applier(
          store, cluster, AuthState.load(store, AuthConfig.TokenKind.none().create(null, null)));
  private long index;

  @BeforeEach
  void found() throws IOException {
    List<MemberInfo> founders =
        LongStream.of(1, 2, 3)
            .mapToObj(id -> new MemberInfo(id, "m" + id, List.of(url(id)), List.of(), false))
            .toList();
    for (Entry entry : FirstEntries.selfManaging(founders, 3)) {
      apply(entry.type(), entry.data());
    }
    apply(admit(4, "m4", url(4)));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static String url(long id) {
    return "http://m" + id + ":2380";
  }

  private static Change.Builder admit(long id, String name, String url) {
    return decision(Kind.ADMIT, id)
        .setName(name)
        .addPeerUrls(url)
        .setProfile(AutopilotCodec.toWire(id, MANAGED));
  }

  private static Change.Builder decision(Kind kind, long id) {
    return Change.newBuilder()
        .setKind(kind)
        .setMember(id)
        .setExpectedNumber(3)
        .addAllExpectedVoters(List.of(1L, 2L, 3L));
  }

  private CommandOutcome apply(Change.Builder change) throws IOException {
    return apply(EntryType.CONF_CHANGE_V2, AutopilotCodec.encode(change.build()));
  }

  private void apply(Update.Builder update) throws IOException {
    byte[] body = update.build().toByteArray();
    apply(EntryType.NORMAL, CommandCodec.encode(7, CommandKind.AUTOPILOT, body));
  }

  /** Also checks that a restart, or the receiver of a snapshot, arrives at the same state. */
  private CommandOutcome apply(EntryType type, byte[] data) throws IOException {
    store.beginBatch();
    Entry entry = new Entry(1, ++index, type, data);
    AppliedEntry applied =
        type == EntryType.NORMAL
            ? applier.apply(index, data)
            : new MembershipApplier(cluster, ApplyRules.OWN).apply(entry).applied();
    store.commitBatch(index, 1);
    assertEquals(cluster.snapshot(), ClusterState.load(store).snapshot());
    assertEquals(cluster.configuration(), ClusterState.membersIn(backend));
    return applied.outcome();
  }

  private void assertHasNoEffect(Change.Builder change) throws IOException {
    ClusterSnapshot before = cluster.snapshot();
    assertInstanceOf(CommandOutcome.Failed.class, apply(change));
    assertEquals(before, cluster.snapshot());
  }

  private AutopilotState state() {
    return cluster.snapshot().autopilot();
  }

  private byte[] record() {
    return store.getAux(Space.META, ClusterState.AUTOPILOT.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aSwapIsAJointConfigurationUntilRaftEndsIt() throws IOException {
    apply(decision(Kind.SWAP, 4).setOther(3));
    assertEquals(
        new Members(List.of(1L, 2L, 4L), List.of(), List.of(1L, 2L, 3L), List.of(3L), true),
        cluster.configuration());
    apply(Update.newBuilder().setDisable(true));
    apply(EntryType.CONF_CHANGE_V2, new byte[0]);
    assertEquals(
        new Members(List.of(1L, 2L, 4L), List.of(3L), List.of(), List.of(), false),
        cluster.configuration());
    assertNull(record());
  }

  @Test
  void aDecisionHasNoEffectIfTheVotersOrTheSettingsHaveChanged() throws IOException {
    apply(Update.newBuilder().setSetPaused(true));
    assertHasNoEffect(decision(Kind.DEMOTE, 3));
    apply(Update.newBuilder().setSetPaused(false));
    apply(Update.newBuilder().setSetVoters(5));
    assertHasNoEffect(decision(Kind.DEMOTE, 3));
    apply(Update.newBuilder().setSetVoters(3));
    apply(decision(Kind.PROMOTE, 4));
    assertHasNoEffect(decision(Kind.DEMOTE, 3));
    assertHasNoEffect(decision(Kind.REMOVE, 4));
  }

  @Test
  void aVoterIsNeverRemovedAndAStoppingObserverNeverPromoted() throws IOException {
    assertHasNoEffect(decision(Kind.REMOVE, 3));
    var stopping = AutopilotCodec.toWire(4, MANAGED.at(MemberProfile.Stage.STOPPING));
    apply(Update.newBuilder().setPublish(stopping));
    assertHasNoEffect(decision(Kind.PROMOTE, 4));
    assertHasNoEffect(decision(Kind.SWAP, 4).setOther(3));
  }

  @Test
  void anAdmissionMayBeRepeatedEvenAfterThePromotionButNotAfterTheRemoval() throws IOException {
    apply(admit(5, "m5", url(5)));
    apply(decision(Kind.REMOVE, 5));
    assertEquals(
        new CommandOutcome.Failed(EtcdError.MEMBER_NOT_FOUND), apply(admit(5, "m5", url(5))));
    apply(decision(Kind.PROMOTE, 4));
    ClusterSnapshot before = cluster.snapshot();
    assertInstanceOf(CommandOutcome.MembersChanged.class, apply(admit(4, "m4", url(4))));
    assertEquals(before, cluster.snapshot());
  }

  @Test
  void anAdmissionMarksMembersWithTheSameNameOrAddressAndKeepsTheirVotes() throws IOException {
    apply(admit(5, "m1", url(2)));
    assertEquals(List.of(1L, 2L, 3L), cluster.configuration().voters());
    assertEquals(
        List.of(1L, 2L),
        state().profiles().keySet().stream().filter(id -> state().profile(id).replaced()).toList());
  }

  @Test
  void onlyTheAutopilotsRemovalsCountAsAutomatic() throws IOException {
    apply(decision(Kind.REMOVE, 4));
    var remove = new ConfChangeCodec.Decoded(1, ConfChangeType.REMOVE_NODE, 3, new byte[0]);
    apply(EntryType.CONF_CHANGE, ConfChangeCodec.encode(remove));
    assertTrue(state().wasRemovedAutomatically(4));
    assertFalse(state().wasRemovedAutomatically(3));
    assertEquals(List.of(1L, 2L), List.copyOf(state().profiles().keySet()));
  }

  @Test
  void theRecordOfThreeVotersHasNoSourceThatAnOlderReleaseWouldLack() throws IOException {
    assertEquals(VoterSource.UNKNOWN, state().source());
    apply(Update.newBuilder().setSetVoters(1));
    assertEquals(VoterSource.OPERATOR, state().source());
    apply(Update.newBuilder().setSetVoters(1).setSource(Stored.Source.SETTINGS));
    assertEquals(VoterSource.SETTINGS, state().source());
    apply(Update.newBuilder().setSetVoters(3).setSource(Stored.Source.SETTINGS));
    assertEquals(VoterSource.UNKNOWN, state().source());
  }

  @Test
  void theNumberOfAShrinkFollowsTheSettingsOnceOneMemberIsLeftEvenIfItsEntryIsRepeated()
      throws IOException {
    Update.Builder shrink = Update.newBuilder().setSetVoters(1).setSource(Stored.Source.SHRINK);
    apply(shrink);
    for (long other = 2; other <= 4; other++) {
      assertFalse(MemberRegistry.of(cluster.snapshot()).votersFollowSettings());
      apply(decision(Kind.EVICT, other));
    }
    apply(shrink);
    apply(admit(5, "m5", url(5)));
    assertEquals(VoterSource.SETTINGS, state().source());
  }

  @Test
  void oneVoterOfAnOlderReleaseFollowsTheSettingsOnlyIfItHasAlwaysBeenAlone() throws IOException {
    for (boolean hadOthers : List.of(false, true)) {
      MemberRegistry registry = new MemberRegistry();
      registry.put(new MemberInfo(1, "m1", List.of(url(1)), List.of(), false));
      registry.setAutopilot(AutopilotState.OFF.withSettings(true, 1, false));
      if (hadOthers) {
        registry.putRemoved(2);
      }
      var unused =
          new AutopilotRules(registry).take(AutopilotCodec.encode(admit(4, "m4", url(4)).build()));
      assertEquals(!hadOthers, registry.votersFollowSettings());
    }
  }

  @Test
  void aRestoredClusterKeepsOnlyTheNumberOfVoters() throws IOException {
    apply(Update.newBuilder().setSetVoters(5));
    apply(Update.newBuilder().setSetPaused(true));
    assertEquals(
        AutopilotState.OFF.withSettings(false, 5, false),
        AutopilotCodec.decodeState(AutopilotCodec.restored(record(), false)));
  }

  @Test
  void aRestoreKeepsWhoHasChosenOneVoter() {
    for (VoterSource source : VoterSource.values()) {
      byte[] record =
          AutopilotCodec.encodeState(
              AutopilotState.OFF.withSettings(true, 1, false).withSource(source));
      assertEquals(
          source, AutopilotCodec.decodeState(AutopilotCodec.restored(record, false)).source());
      assertEquals(
          source == VoterSource.UNKNOWN ? VoterSource.SETTINGS : source,
          AutopilotCodec.decodeState(AutopilotCodec.restored(record, true)).source());
    }
  }

  @Test
  void noEntryOfTheAutopilotMayBeProposedBesideEtcd() {
    byte[] body = Update.newBuilder().setEnable(3).build().toByteArray();
    for (EtcdRelease release : EtcdRelease.ALL) {
      assertFalse(
          ApplyRules.ofEtcd(release, 1, 1)
              .permits(EntryType.NORMAL, CommandCodec.encode(1, CommandKind.AUTOPILOT, body)));
    }
  }
}
