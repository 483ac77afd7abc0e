package dev.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group finds a leader although a member has forgotten or missed the commit of a change. */
class ForgottenCommitTest {

  private static final Members TWO = Members.ofVoters(1L, 2L);
  private static final Members ONE_AND_LEARNER =
      new Members(List.of(1L), List.of(2L), List.of(), List.of(), false);
  private static final ConfChange DEMOTE_2 = ConfChange.of(ConfChangeType.ADD_LEARNER_NODE, 2);
  private static final ConfChange PROMOTE_2 = ConfChange.of(ConfChangeType.ADD_NODE, 2);
  private static final ConfChange REMOVE_2 = ConfChange.of(ConfChangeType.REMOVE_NODE, 2);

  private static Entry entry(ConfChange change) {
    return new Entry(2, 2, EntryType.CONF_CHANGE, ConfCodec.encode(change));
  }

  /** Both members have a change at index 2; only member 2 has an entry after it. */
  private static Group restarted(Members first, ConfChange change, HardState one, HardState two) {
    Group group = Group.of(first, settings -> {});
    group.member(1).wal.add(entry(change));
    group.member(1).hardState = one;
    group.member(2).wal.addAll(List.of(entry(change), new Entry(2, 3, EntryType.NORMAL, null)));
    group.member(2).hardState = two;
    group.all().forEach(TestMember::start);
    return group;
  }

  @Test
  void aCandidateLearnsOfACommittedChangeFromARefusalWithAnOlderTerm() {
    Group group = restarted(TWO, DEMOTE_2, new HardState(3, 1, 1), new HardState(2, 1, 2));
    group.tickAll(80);
    assertTrue(group.core(1).isLeader());
  }

  @Test
  void aPromotedMemberWithTheLongerLogLearnsFromACandidateThatItVotes() {
    Group group =
        restarted(ONE_AND_LEARNER, PROMOTE_2, new HardState(2, 1, 2), new HardState(2, 0, 1));
    group.tickAll(80);
    assertTrue(group.core(2).isLeader());
  }

  @Test
  void aCommitIndexIsNotTakenFromAMemberWithAnotherEntryThere() {
    SnapshotMetadata start = new SnapshotMetadata(1, 1, TWO);
    RestoredState restored =
        new RestoredState(new HardState(2, 0, 1), start, List.of(entry(DEMOTE_2)), 1);
    RaftCore core = new RaftCore(RaftConfig.of(1), new SplittableRandom(1), restored);
    core.step(Message.voteRequest(MessageType.PRE_VOTE, 2, 1, 4, 2, 3, false).withCommit(2, 3));
    core.step(Message.voteReply(MessageType.VOTE_REPLY, 2, 1, 2, true, 2, 3));
    assertEquals(1, core.commitIndex());
  }

  /** In term 3, with a change of term 2 that a leader of term 4 has committed unheard. */
  private static LoneMember behindByATerm() {
    SnapshotMetadata start = new SnapshotMetadata(1, 1, Members.ofVoters(1L, 2L, 3L, 4L, 5L));
    RestoredState restored =
        new RestoredState(new HardState(3, 0, 1), start, List.of(entry(DEMOTE_2)), 1);
    return new LoneMember(settings -> settings.checkQuorum(true), false, restored);
  }

  /** The leader of term 3 has another entry at index 2, so it must not count on this log. */
  @ParameterizedTest(name = "{0}, the old leader is heard: {1}")
  @CsvSource({"PRE_VOTE, false", "PRE_VOTE, true", "VOTE, false", "VOTE, true"})
  void aCommitOfALaterTermIsNotHeldAgainstTheLeaderOfAnEarlierOne(MessageType type, boolean heard) {
    LoneMember member = behindByATerm();
    if (heard) {
      member.receive(Message.heartbeat(3, 1, 3, 1, 0));
    }
    member.receive(Message.voteRequest(type, 4, 1, 5, 3, 4, false).withCommit(2, 2));
    List<Entry> other = List.of(new Entry(3, 2, EntryType.NORMAL, null));
    List<Message> replies = member.receive(Message.append(3, 1, 3, 1, 1, other, 1));
    assertEquals(heard ? 1 : 2, member.core.commitIndex());
    assertEquals(heard ? 3 : 2, member.core.log().termAt(2));
    assertEquals(heard, replies.stream().anyMatch(Message::isAcceptance));
  }

  /** The removed member has stopped for good, so it cannot remind the other one. */
  @Test
  void theLastVoterRemembersARemovalThatItHasApplied() {
    Group group = Group.of(2).elect(1);
    group.change(1, REMOVE_2);
    assertEquals(List.of(1L), group.core(1).members().voters());
    group.member(2).crash(0);
    group.member(1).crash(0);
    group.member(1).start();
    group.tickAll(40);
    assertTrue(group.core(1).isLeader());
  }

  @Test
  void theOtherOfTwoVotersLearnsOfItsRemovalOnlyWhenTheLeaderCannotForgetIt() {
    Group group = Group.of(2).elect(1);
    group.stopDisk(2);
    group.change(1, REMOVE_2);
    group.stopDisk(1);
    group.goOnDisk(2);
    group.tickAll(3);
    assertEquals(group.core(1).lastIndex(), group.core(1).commitIndex());
    assertTrue(group.core(2).members().voters().contains(2L));
    group.goOnDisk(1);
    group.settle();
    assertFalse(group.core(2).members().voters().contains(2L));
  }

  @Test
  void aFollowerRemembersARemovalThatItHasApplied() {
    Group group = Group.of(2).elect(2);
    group.lose(message -> message.type() == MessageType.TIMEOUT_NOW);
    group.change(2, REMOVE_2);
    assertEquals(List.of(1L), group.core(1).members().voters());
    group.member(2).crash(0);
    group.member(1).crash(0);
    group.member(1).start();
    group.tickAll(40);
    assertTrue(group.core(1).isLeader());
  }

  private static void enableHandover(Group group) {
    RemovalHandover.enable(
        group.core(2), change -> ConfCodec.decode(change.data()).equals(REMOVE_2));
  }

  @ParameterizedTest(name = "it was elected with the entry in its log: {0}")
  @CsvSource({"false", "true"})
  void aLeaderLeavesTheCommitOfItsRemovalToTheLastVoter(boolean inherited) {
    HardState uncommitted = new HardState(2, 1, 1);
    Group group = inherited ? restarted(TWO, REMOVE_2, uncommitted, uncommitted) : Group.of(2);
    enableHandover(group);
    AtomicBoolean losesTransfers = new AtomicBoolean(true);
    group.lose(message -> losesTransfers.get() && message.type() == MessageType.TIMEOUT_NOW);
    group.elect(2);
    if (!inherited) {
      group.change(2, REMOVE_2);
    }
    group.tickAll(40);
    assertEquals(TWO, group.core(2).members());
    losesTransfers.set(false);
    group.tickAll(40);
    assertTrue(group.core(1).isLeader());
    assertEquals(List.of(1L), group.core(2).members().voters());
  }

  @Test
  void aWriteAfterItsRemovalDoesNotMakeALeaderCommitBoth() {
    Group group = Group.of(2);
    enableHandover(group);
    group.lose(message -> message.type() == MessageType.TIMEOUT_NOW);
    group.elect(2);
    assertEquals(
        ProposalResult.ACCEPTED,
        group.core(2).propose(ConfCodec.typeFor(REMOVE_2), ConfCodec.encode(REMOVE_2)));
    assertEquals(ProposalResult.ACCEPTED, group.propose(2, "later"));
    assertEquals(TWO, group.core(2).members());
  }

  @Test
  void aLeaderOfThreeVotersCommitsItsRemovalItself() {
    Group group = Group.of(3);
    enableHandover(group);
    group.lose(message -> message.type() == MessageType.TIMEOUT_NOW);
    group.elect(2).change(2, REMOVE_2);
    assertEquals(List.of(1L, 3L), group.core(2).members().voters());
  }
}
