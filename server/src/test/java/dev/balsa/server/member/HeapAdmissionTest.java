package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.View;
import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.storage.store.HeapShare;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member keeps to its share of the heap, and to those of the other voters. */
class HeapAdmissionTest {

  private static final long SEED = 42;
  private static final long SECOND = 1_000_000_000L;
  private static final long SHARE = 256 << 10;
  private static final HeapShare SMALL = new HeapShare(SHARE, 16 * SHARE);

  private final SimulatedMember machine = new SimulatedMember(SEED);
  private int keys;

  @Test
  void aRefusedWriteHasNoEffectAndTheShareIsNeverExceeded() throws Exception {
    start(SMALL);
    fill();
    long index = machine.store.appliedIndex();
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, error(CommandKind.PUT, longPut()));
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, error(CommandKind.TXN, txn(longPut())));
    assertEquals(index, machine.store.appliedIndex());
    assertEquals(SHARE * 7.0 / 8, (double) machine.member.heap().totalBytes(), SHARE / 32.0);
  }

  @Test
  void writesUnderWayCountAgainstTheShare() throws Exception {
    start(SMALL);
    List<CommandOutcome> outcomes = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      machine
          .member
          .api()
          .writes()
          .propose(CommandKind.PUT, longPut().toByteArray(), outcomes::add);
    }
    machine.turnUntil(() -> outcomes.size() == 1_000, "all answers");
    assertTrue(machine.member.heap().totalBytes() <= SHARE);
    assertTrue(outcomes.contains(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_MANY_REQUESTS)));
    assertNull(error(CommandKind.PUT, longPut()), "their reservations are released");
  }

  @Test
  void locksAndTheirSessionsPassWhileOtherKeysWithLeasesAreRefused() throws Exception {
    start(SMALL);
    fill();
    fillWithShortKeys();
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, error(CommandKind.LEASE_GRANT, grant(1, 86_400)));
    assertNull(error(CommandKind.LEASE_GRANT, grant(0xabc, 60)));
    assertNull(error(CommandKind.TXN, txn(leased("lock/abc", 0xabc))));
    assertNull(error(CommandKind.TXN, txn(leased("lock/abc-1f", 0xabc))));
    PutRequest proclamation = leased("lock/abc", 0).toBuilder().setIgnoreLease(true).build();
    assertNull(error(CommandKind.TXN, txn(proclamation)));
    for (String other : List.of("seen/abd", "seen/abcd", "abc", "lock/abc/total")) {
      assertEquals(
          EtcdError.HEAP_SHARE_EXCEEDED, error(CommandKind.TXN, txn(leased(other, 0xabc))));
    }
    assertEquals(
        EtcdError.HEAP_SHARE_EXCEEDED,
        error(CommandKind.TXN, txn(leased("lock/abc", 0xabc), longPut())));
    assertNull(
        error(CommandKind.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(0xabc).build()));
  }

  @ParameterizedTest
  @ValueSource(longs = {0xabc, 0})
  void aCounterThatKeepsItsLeaseOrHasNoneDoesNotUseTheReserveOfLocks(long lease) throws Exception {
    start(SMALL);
    assertNull(error(CommandKind.LEASE_GRANT, grant(0xabc, 60)));
    assertNull(error(CommandKind.PUT, leased("calls#/0", lease)));
    fill();
    fillWithShortKeys();
    PutRequest addition = leased("calls#/0", 0).toBuilder().setIgnoreLease(true).build();
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, error(CommandKind.TXN, txn(addition)));
  }

  @Test
  void writesResumeAfterADeletionAndACompactionAtItsRevision() throws Exception {
    compactForSpace(SpaceCompaction.NEVER);
    start(SMALL);
    fill();
    fillWithShortKeys();
    assertTrue(notices().contains("has no Java heap left for writes"), notices());
    assertNull(error(CommandKind.DELETE_RANGE, deleteAll()));
    long revision = machine.store.view().revision();
    assertNull(
        error(
            CommandKind.COMPACTION, CompactionRequest.newBuilder().setRevision(revision).build()));
    machine.turnUntil(() -> machine.member.heap().totalBytes() < SHARE / 10, "the share is free");
    assertNull(error(CommandKind.LEASE_GRANT, grant(1, 86_400)), "a put with a TTL needs it");
    assertNull(error(CommandKind.PUT, longPut().toBuilder().setLease(1).build()));
    assertNull(error(CommandKind.PUT, longPut()));
    assertEquals(revision, machine.store.view().compactRevision());
    assertEquals("", notices());
  }

  @Test
  void kubernetesCanCompactAFullMemberThatHasARetention() throws Exception {
    compactForSpace(SpaceCompaction.NEVER);
    start(SMALL);
    fill();
    fillWithShortKeys();
    assertNull(error(CommandKind.DELETE_RANGE, deleteAll()));
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, error(CommandKind.PUT, longPut()));
    assertTrue(notices().contains("balsactl compaction"), notices());
    PutRequest mark = SimulatedMember.put("compact_rev_key", "7");
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, error(CommandKind.TXN, txn(mark, longPut())));
    assertNull(error(CommandKind.TXN, txn(mark)));
  }

  @Test
  void aWriteThatIsLargerThanTheMarginGetsRoomToo() throws Exception {
    start(SMALL);
    while (machine.member.heap().totalBytes() < SHARE * 0.75) {
      putAndDelete();
    }
    PutRequest large = SimulatedMember.put("k".repeat((int) SHARE / 10), "");
    assertEquals(EtcdError.REQUEST_TOO_MANY_REQUESTS, error(CommandKind.PUT, large));
    pass(5);
    assertNull(error(CommandKind.PUT, large));
  }

  @Test
  void historyIsKeptIfCurrentKeysHaveTakenAllTheRoom() throws Exception {
    start(SMALL);
    putAndDelete();
    machine.timeStandsStill = true;
    while (machine.member.heap().totalBytes() < SHARE * 0.95) {
      putUnchecked(longPut());
    }
    machine.timeStandsStill = false;
    pass(5);
    assertEquals(-1, machine.store.view().compactRevision());
    assertTrue(notices().contains("ALARM the history is kept, because it is not what"), notices());
  }

  @Test
  void withEarlyCompactionExpiredKeysMakeRoomByThemselves() throws Exception {
    compactForSpace(SpaceCompaction.EARLY);
    start(SMALL);
    assertNull(error(CommandKind.LEASE_GRANT, grant(1, 1_000)));
    while (error(CommandKind.PUT, longPut().toBuilder().setLease(1).build()) == null) {}
    machine.environment.advance(1_001 * SECOND);
    machine.turnUntil(() -> machine.store.view().keyCount() == 0, "the keys expire");
    machine.turnUntil(() -> machine.store.view().compactRevision() > 0, "a compaction");
    for (int i = 0; i < 3; i++) {
      EtcdError unused = error(CommandKind.PUT, longPut());
      pass(2);
    }
    assertTrue(machine.member.heap().totalBytes() < SHARE / 10);
  }

  @Test
  void byDefaultWritesResumeWhenKeysHaveExpired() throws Exception {
    start(SMALL);
    long lease = 0;
    while (error(CommandKind.LEASE_GRANT, grant(++lease, 1_000)) == null
        && error(CommandKind.PUT, longPut().toBuilder().setLease(lease).build()) == null) {}
    machine.environment.advance(1_001 * SECOND);
    machine.turnUntil(() -> machine.store.view().keyCount() == 0, "the keys expire");
    pass(20);
    for (int i = 0; i < 5; i++) {
      assertNull(error(CommandKind.PUT, longPut()));
    }
  }

  @Test
  void byDefaultOnlyTheOlderHistoryGoesAndOnlyNearTheLimit() throws Exception {
    start(SMALL);
    for (long limit = SHARE / 8 * 7; machine.member.heap().totalBytes() < limit * 0.93; ) {
      putAndDelete();
    }
    pass(20);
    assertEquals(-1, machine.store.view().compactRevision());
    while (machine.member.heap().totalBytes() < SHARE * 0.86) {
      putAndDelete();
    }
    pass(20);
    View view = machine.store.view();
    assertEquals(0.5, (double) view.compactRevision() / view.revision(), 0.1);
  }

  @Test
  void deletionsThatTakeAFullMemberFarBeyondItsShareAreCompactedToo() throws Exception {
    start(SMALL);
    fill();
    pass(2);
    outgrow();
    pass(20);
    assertTrue(machine.member.heap().totalBytes() < SHARE * 0.9);
  }

  @Test
  void aMemberThatStartsBeyondItsShareAcceptsWritesWhileItsHeapHasRoom() throws Exception {
    start(HeapShare.UNLIMITED);
    outgrow();
    machine.restartMachine();
    start(new HeapShare(SHARE, 3 * SHARE));
    assertTrue(notices().contains("accepts writes while the heap has room"), notices());
    while (machine.member.heap().totalBytes() < 2.3 * SHARE) {
      assertNull(error(CommandKind.PUT, longPut()));
    }
    pass(5);
    assertEquals(-1, machine.store.view().compactRevision());
    for (int i = 0; i < 10; i++) {
      EtcdError refusal = putUntilRefused();
      assertTrue(
          refusal == EtcdError.HEAP_SHARE_EXCEEDED
              || refusal == EtcdError.REQUEST_TOO_MANY_REQUESTS);
      pass(2);
    }
    assertTrue(machine.store.view().compactRevision() > 0, "the history goes last");
    assertTrue(machine.member.heap().totalBytes() < 3 * SHARE);
  }

  @Test
  void aSmallObserverDoesNotCompactTheClustersHistory() throws Exception {
    SimulatedCluster cluster = SimulatedCluster.formed(SEED, 1);
    List<CommandOutcome> outcomes = new ArrayList<>();
    MemberChange add =
        new MemberChange.Add(SimulatedMember.info(0, "small").peerUrls(), true, true);
    cluster.replica(0).membership().changeMembers(add, outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "the observer is added");
    long id = ((CommandOutcome.MembersChanged) outcomes.get(0)).memberId();
    SimulatedMember observer = cluster.machine(cluster.addMachine(id, "small"));
    observer.membership = observer.membership.observing(true);
    observer.heap = SMALL;
    cluster.start().agree();
    while (observer.member.heap().totalBytes() < SHARE * 0.9) {
      outcomes.clear();
      cluster.put(0, longKey(), outcomes::add);
      cluster.put(0, "rewritten", outcomes::add);
      cluster.turnUntil(() -> outcomes.size() == 2, "both answers");
    }
    cluster.pass(12 * SECOND);
    assertEquals(-1, cluster.machine(0).store.view().compactRevision());
    outcomes.clear();
    cluster.put(1, longKey(), outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "the observer's answer");
    assertFalse(outcomes.get(0) instanceof CommandOutcome.Failed, outcomes.toString());
  }

  @Test
  void historyIsKeptIfTheOperatorSaysSo() throws Exception {
    compactForSpace(SpaceCompaction.NEVER);
    start(SMALL);
    assertNull(error(CommandKind.PUT, SimulatedMember.put("k", "1")));
    assertNull(error(CommandKind.PUT, SimulatedMember.put("k", "2")));
    fill();
    pass(20);
    assertEquals(-1, machine.store.view().compactRevision());
  }

  @Test
  void aFullMemberKeepsTheHistoryThatACompactionWasAskedToKeep() throws Exception {
    compactForSpace(SpaceCompaction.NEVER);
    start(SMALL);
    for (int i = 0; i < 5; i++) {
      assertNull(error(CommandKind.PUT, SimulatedMember.put("k", "v")));
    }
    assertNull(
        error(CommandKind.COMPACTION, CompactionRequest.newBuilder().setRevision(3).build()));
    fill();
    pass(5);
    assertEquals(3, machine.store.view().compactRevision());
  }

  @Test
  void aVoterThatTheDataHaveOutgrownAlreadyDoesNotStopTheOthers() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(SEED, 3);
    cluster.machine(2).heap = new HeapShare(1_024, 1_024 + 1_024, 16 * SHARE);
    cluster.start().agree();
    List<CommandOutcome> outcomes = new ArrayList<>();
    WriteApi writes = cluster.machine(0).member.api().writes();
    writes.propose(CommandKind.PUT, longPut().toByteArray(), Caller.SERVER, outcomes::add);
    cluster.pass(4 * SECOND);
    cluster.put(0, longKey(), outcomes::add);
    cluster.turnUntil(() -> outcomes.size() == 2, "both answers");
    writes.propose(CommandKind.DELETE_RANGE, deleteAll().toByteArray(), outcomes::add);
    cluster.turnUntil(() -> outcomes.size() == 3, "the deletion");
    assertFalse(outcomes.stream().anyMatch(CommandOutcome.Failed.class::isInstance), "" + outcomes);
  }

  @Test
  void deletionsAndLeasesAreRefusedIfTheHeapCouldNotApplyThem() throws Exception {
    start(new HeapShare(SHARE, 2 * SHARE));
    assertNull(error(CommandKind.LEASE_GRANT, grant(1, 86_400)));
    EtcdError refusal = null;
    while (refusal == null) {
      refusal = error(CommandKind.PUT, longPut().toBuilder().setLease(1).build());
    }
    assertEquals(EtcdError.LEASE_TOO_LARGE, refusal);
    fill();
    assertEquals(EtcdError.DELETION_TOO_LARGE, error(CommandKind.DELETE_RANGE, deleteAll()));
    DeleteRangeRequest some = deleteAll().toBuilder().setRangeEnd(bytes("0020")).build();
    assertNull(error(CommandKind.DELETE_RANGE, some));
    assertNull(error(CommandKind.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(1).build()));
  }

  @Test
  void leasesThatAreRevokedLongBeforeTheirEndLeaveNothingBehind() throws Exception {
    start(HeapShare.UNLIMITED);
    WriteApi writes = machine.member.api().writes();
    byte[] revoke = LeaseRevokeRequest.newBuilder().setID(1).build().toByteArray();
    for (int i = 1; i <= 4_000; i++) {
      writes.propose(CommandKind.LEASE_GRANT, grant(1, 86_400).toByteArray(), outcome -> {});
      writes.propose(CommandKind.LEASE_REVOKE, revoke, outcome -> {});
      if (i % 500 == 0) {
        assertNull(error(CommandKind.PUT, SimulatedMember.put("k", "v")));
      }
    }
    assertTrue(machine.member.heap().leaseBytes() < 20_000);
  }

  @Test
  void aSmallVoterIsNotOverfilledThroughTheOtherMembers() throws Exception {
    SimulatedCluster cluster = new SimulatedCluster(SEED, 3);
    cluster.machine(2).heap = SMALL;
    cluster.start().agree();
    cluster.pass(4 * SECOND);
    for (int through = 0; through < 2; through++) {
      List<CommandOutcome> last = new ArrayList<>();
      do {
        last.clear();
        cluster.put(through, longKey() + longKey() + longKey(), last::add);
        cluster.turnUntil(() -> !last.isEmpty(), "an answer");
      } while (!(last.get(0) instanceof CommandOutcome.Failed) && keys < 1_000);
      assertEquals(List.of(new CommandOutcome.Failed(EtcdError.HEAP_SHARE_EXCEEDED)), last);
    }
    cluster.agree();
    assertTrue(cluster.machine(2).member.heap().totalBytes() <= SHARE);
  }

  @Test
  void aMemberThatMustApplyMoreThanItCanHoldSaysSoAndStops() throws Exception {
    start(new HeapShare(SHARE, 2 * SHARE));
    while (machine.member.heap().totalBytes() < 1.5 * SHARE) {
      putUnchecked(longPut());
    }
    assertTrue(notices().contains("too little Java heap for the cluster's data"), notices());
    assertFalse(machine.member.failure().isDone());
    assertThrows(
        HeapShare.TooSmallException.class,
        () -> {
          while (keys < 1_000) {
            putUnchecked(longPut());
            machine.turn();
          }
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"DELETE_RANGE", "TXN", "LEASE_REVOKE"})
  void aMemberThatMustDeleteMoreThanItsHeapCanSaysSoAndKeepsItsData(CommandKind kind)
      throws Exception {
    start(new HeapShare(SHARE, 2 * SHARE));
    assertNull(error(CommandKind.LEASE_GRANT, grant(1, 86_400)));
    while (keys < 150) {
      putUnchecked(longPut().toBuilder().setLease(1).build());
    }
    RequestOp delete = RequestOp.newBuilder().setRequestDeleteRange(deleteAll()).build();
    MessageLite request =
        switch (kind) {
          case DELETE_RANGE -> deleteAll();
          case TXN -> TxnRequest.newBuilder().addSuccess(delete).build();
          default -> LeaseRevokeRequest.newBuilder().setID(1).build();
        };
    machine.member.api().writes().propose(kind, request.toByteArray(), Caller.SERVER, end -> {});
    Throwable stop = assertThrows(HeapShare.TooSmallException.class, () -> pass(1));
    assertTrue(stop.getMessage().contains("deleting many keys at once"), stop.getMessage());
    assertEquals(150, machine.store.view().keyCount());
  }

  private void outgrow() throws Exception {
    machine.timeStandsStill = true;
    while (machine.member.heap().totalBytes() < 1.3 * SHARE) {
      putAndDelete();
    }
    machine.timeStandsStill = false;
  }

  private void putAndDelete() throws Exception {
    PutRequest put = longPut();
    putUnchecked(put);
    DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(put.getKey()).build();
    assertNull(error(CommandKind.DELETE_RANGE, delete));
  }

  private void compactForSpace(SpaceCompaction mode) {
    MaintenanceConfig config = new MaintenanceConfig(0, 1_000, 0, false, 0, 0, 0, mode, true);
    machine.nodeConfig = machine.nodeConfig.withMaintenance(new AutoCompaction.Off(), 0, config);
  }

  /** As an entry that another member has admitted. */
  private void putUnchecked(PutRequest put) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    byte[] body = put.toByteArray();
    machine.member.api().writes().propose(CommandKind.PUT, body, Caller.SERVER, outcomes::add);
    machine.turnUntil(() -> !outcomes.isEmpty(), "an answer");
  }

  private void start(HeapShare share) throws Exception {
    machine.heap = share;
    machine.start();
  }

  private void fill() throws Exception {
    assertEquals(EtcdError.HEAP_SHARE_EXCEEDED, putUntilRefused());
  }

  private EtcdError putUntilRefused() throws Exception {
    EtcdError refusal = null;
    while (refusal == null && keys < 1_000) {
      refusal = error(CommandKind.PUT, longPut());
    }
    return refusal;
  }

  private void fillWithShortKeys() throws Exception {
    while (error(CommandKind.PUT, SimulatedMember.put("s" + keys++, "")) == null) {}
  }

  private void pass(int seconds) throws Exception {
    long end = machine.environment.clock().nanoTime() + seconds * SECOND;
    machine.turnUntil(() -> machine.environment.clock().nanoTime() > end, "time passes");
  }

  private String notices() throws Exception {
    pass(1);
    StringBuilder texts = new StringBuilder();
    machine.member.api().membership().clusterStatus().getNoticesList().stream()
        .filter(notice -> List.of("heap", "compaction").contains(notice.getKind()))
        .forEach(
            notice -> texts.append(notice.getAlarm() ? "ALARM " : "").append(notice.getText()));
    return texts.toString();
  }

  private EtcdError error(CommandKind kind, MessageLite request) throws Exception {
    return machine.call(kind, request) instanceof CommandOutcome.Failed failed
        ? failed.error()
        : null;
  }

  private String longKey() {
    return "%04d".formatted(keys++) + "x".repeat(1_000);
  }

  private PutRequest longPut() {
    return SimulatedMember.put(longKey(), "v");
  }

  private static PutRequest leased(String key, long lease) {
    return SimulatedMember.put(key, "v").toBuilder().setLease(lease).build();
  }

  private static TxnRequest txn(PutRequest... puts) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (PutRequest put : puts) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
    }
    return txn.build();
  }

  private static LeaseGrantRequest grant(long id, long seconds) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
  }

  private static DeleteRangeRequest deleteAll() {
    return DeleteRangeRequest.newBuilder().setKey(bytes("0")).setRangeEnd(bytes("z")).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
