package dev.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** What the core asks of its caller's disk, and the calls and states that it refuses. */
class CallerContractTest {

  private static final Members THREE = Members.ofVoters(1L, 2L, 3L);
  private static final SnapshotMetadata START = new SnapshotMetadata(1, 1, THREE);

  private final LoneMember member = new LoneMember(settings -> {});
  private final RaftCore core = member.core;

  private static Entry entry(long term, long index) {
    return new Entry(term, index, EntryType.NORMAL, null);
  }

  private void persist(Ready ready) {
    core.persisted(ready.persistTerm(), ready.persistIndex());
  }

  @Test
  void entriesCountAsUnappliedUntilTheCallerReportsThem() {
    core.step(Message.append(2, 1, 2, 1, 1, List.of(entry(2, 2), entry(2, 3)), 2));
    persist(core.ready());
    assertEquals(List.of(2L), core.ready().committed().stream().map(Entry::index).toList());
    assertEquals(List.of(2L, 3L), core.unapplied().stream().map(Entry::index).toList());
    core.applied(2);
    assertEquals(List.of(3L), core.unapplied().stream().map(Entry::index).toList());
  }

  @Test
  void votesEntriesAndSnapshotsAreSyncedButACommitIndexWaitsForATickAndIsNot() {
    core.step(Message.voteRequest(MessageType.VOTE, 2, 1, 2, 1, 1, false));
    Ready vote = core.ready();
    assertTrue(vote.mustSync());
    assertEquals(List.of(), vote.sendNow());
    persist(vote);

    core.step(Message.append(2, 1, 2, 1, 1, List.of(entry(2, 2)), 1));
    Ready entries = core.ready();
    assertTrue(entries.mustSync());
    assertEquals(List.of(2L, 2L), List.of(entries.persistTerm(), entries.persistIndex()));
    persist(entries);

    core.tick();
    core.step(Message.heartbeat(2, 1, 2, 2, 0));
    assertFalse(core.ready().hasPersistPart());
    core.tick();
    Ready commit = core.ready();
    assertEquals(new HardState(2, 2, 2), commit.hardState());
    assertFalse(commit.mustSync());
    persist(commit);

    assertFalse(core.awaitsSnapshot());
    core.step(Message.snapshot(2, 1, 2, new SnapshotMetadata(9, 2, THREE)));
    Ready snapshot = core.ready();
    assertTrue(snapshot.mustSync() && core.awaitsSnapshot());
    assertEquals(List.of(2L, 9L), List.of(snapshot.persistTerm(), snapshot.persistIndex()));
    persist(snapshot);
    assertFalse(core.awaitsSnapshot());
  }

  @Test
  void aMessageThatWaitsForTheDiskIsNoWorkAndOnlyTheHighestAcceptanceLeaves() {
    core.step(Message.append(2, 1, 1, 1, 1, List.of(entry(1, 2)), 1));
    Ready first = core.ready();
    core.step(Message.append(2, 1, 1, 2, 1, List.of(entry(1, 3), entry(1, 4)), 1));
    core.step(Message.append(2, 1, 1, 2, 1, List.of(entry(1, 3)), 1));
    assertFalse(core.hasReady());
    persist(first);
    assertEquals("APPEND_REPLY 4+0", LoneMember.to(2, member.drain()));
  }

  @Test
  void aSnapshotOfEntriesThatTheLogHasIsAcknowledged() {
    member.receive(Message.append(2, 1, 1, 1, 1, List.of(entry(1, 2), entry(1, 3)), 1));
    Message snapshot = Message.snapshot(2, 1, 1, new SnapshotMetadata(2, 1, THREE));
    assertEquals("APPEND_REPLY 2+0", LoneMember.to(2, member.receive(snapshot)));
  }

  @Test
  void aSnapshotOfAClusterWithoutThisMemberIsIgnored() {
    SnapshotMetadata mark = new SnapshotMetadata(9, 1, Members.ofVoters(2L, 3L));
    assertEquals(List.of(), member.receive(Message.snapshot(2, 1, 1, mark)));
    assertEquals(1, core.lastIndex());
    assertEquals(2, core.leaderId());
  }

  @Test
  void aSnapshotSupersedesAChangeThatWasCommittedButNotSynced() {
    byte[] change = ConfCodec.encode(ConfChange.of(ConfChangeType.ADD_NODE, 4));
    core.step(
        Message.append(2, 1, 1, 1, 1, List.of(new Entry(1, 2, EntryType.CONF_CHANGE, change)), 2));
    core.step(Message.snapshot(2, 1, 1, new SnapshotMetadata(9, 1, THREE)));
    member.receive(Message.append(2, 1, 1, 9, 1, List.of(entry(1, 10)), 10));
    assertEquals(10, core.appliedIndex());
    assertEquals(THREE, core.members());
  }

  @Test
  void aCandidateRefusesProposalsAndReads() {
    core.campaign();
    assertEquals(ProposalResult.NO_LEADER, core.propose(EntryType.NORMAL, new byte[1]));
    assertFalse(core.readIndex(1));
    assertEquals(1, core.memberId());
  }

  @Test
  void aCommittedEntryIsNeverOverwritten() {
    member.receive(Message.append(2, 1, 1, 1, 1, List.of(entry(1, 2)), 2));
    assertThrows(IllegalStateException.class, () -> core.log().merge(List.of(entry(2, 2))));
    assertThrows(
        IllegalStateException.class,
        () -> core.log().replaceWith(new SnapshotMetadata(2, 2, THREE)));
    assertThrows(IllegalArgumentException.class, () -> core.log().append(entry(1, 4)));
  }

  @Test
  void callsThatClaimMoreThanHasHappenedAreRefused() {
    member.receive(Message.append(2, 1, 1, 1, 1, List.of(entry(1, 2)), 1));
    List<Executable> calls =
        List.of(
            () -> core.applied(2),
            () -> core.compactLog(2),
            () -> core.persisted(1, 2),
            () -> core.snapshotted(new SnapshotMetadata(2, 1, THREE)),
            () -> core.step(Message.heartbeat(2, 1, 1, 3, 0)),
            () -> core.step(Message.heartbeat(3, 1, 1, 1, 0)));
    calls.forEach(call -> assertThrows(IllegalStateException.class, call));
  }

  @Test
  void aRestoredLogThatDoesNotFitTogetherIsRefused() {
    Entry change = new Entry(1, 2, EntryType.CONF_CHANGE, new byte[1]);
    List<Executable> starts =
        List.of(
            () -> restart(1, 1, entry(1, 3)),
            () -> restart(1, 1, entry(2, 2), entry(1, 3)),
            () -> restart(3, 1, entry(1, 2)),
            () -> restart(2, 3, entry(1, 2)),
            () -> restart(1, 0),
            () -> restart(2, 2, change));
    starts.forEach(start -> assertThrows(IllegalArgumentException.class, start));
  }

  private static void restart(long commit, long applied, Entry... log) {
    RestoredState restored =
        new RestoredState(new HardState(2, 0, commit), START, List.of(log), applied);
    new LoneMember(settings -> {}, false, restored).drain();
  }

  @Test
  void aSettingOutOfRangeIsRefusedByName() {
    Map<String, UnaryOperator<RaftConfig.Builder>> settings =
        Map.of(
            "heartbeatTicks", it -> it.heartbeatTicks(0),
            "electionTicks", it -> it.electionTicks(1),
            "maxMessageBytes", it -> it.maxMessageBytes(0),
            "maxMessageEntries", it -> it.maxMessageEntries(0),
            "maxInflightMessages", it -> it.maxInflightMessages(0),
            "maxInflightBytes", it -> it.maxInflightBytes(0),
            "maxUncommittedBytes", it -> it.maxUncommittedBytes(0),
            "maxCommittedBytes", it -> it.maxCommittedBytes(0),
            "maxPendingReads", it -> it.maxPendingReads(0));
    settings.forEach((name, setting) -> assertRefused(name, setting.apply(RaftConfig.builder(1))));
    assertRefused("memberId", RaftConfig.builder(0));
    assertRefused("electionSpreadTicks", RaftConfig.builder(1).electionSpreadTicks(-1));
    assertRefused("patienceTicks", RaftConfig.builder(1).patienceTicks(-1));
    assertFalse(RaftConfig.of(1).batchedLearners().test(2));
  }

  private static void assertRefused(String name, RaftConfig.Builder builder) {
    String message = assertThrows(IllegalArgumentException.class, builder::build).getMessage();
    assertTrue(message.startsWith(name), message);
  }

  @Test
  void aRepeatedRequestGetsTheSameAnswer() {
    Message request = Message.voteRequest(MessageType.VOTE, 2, 1, 2, 1, 1, false);
    assertEquals(member.receive(request), member.receive(request));
    Message append = Message.append(2, 1, 2, 1, 1, List.of(entry(2, 2)), 2);
    assertEquals(member.receive(append), member.receive(append));
  }

  @Test
  void aVoteCannotBeChangedOrForgottenWithinItsTerm() {
    Ballot ballot = new Ballot(new HardState(2, 3, 0));
    assertThrows(IllegalStateException.class, () -> ballot.voteFor(2));
    assertThrows(IllegalStateException.class, () -> ballot.enterTerm(2));
  }
}
