package dev.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.ConfChange.MemberChange;
import dev.balsa.raft.ConfChange.Transition;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Rules of Raft thesis, chapter 4, about membership changes that the golden traces do not show, one
 * test per sentence.
 */
class PaperMembershipTest {

  private static final ConfChange ADD_4 = ConfChange.of(ConfChangeType.ADD_NODE, 4);
  private static final ConfChange LEARN_4 = ConfChange.of(ConfChangeType.ADD_LEARNER_NODE, 4);

  private static ConfChange joint(Transition transition, MemberChange... changes) {
    return new ConfChange(transition, List.of(changes));
  }

  // 4.1: "a leader does not begin a cluster membership change until the previous one completes".
  @Test
  void oneChangeIsMadeAtATime() {
    Group group = Group.of(3).elect(1);
    group.isolate(2);
    group.isolate(3);
    assertEquals(ProposalResult.ACCEPTED, group.change(1, LEARN_4));
    assertEquals(
        ProposalResult.CONF_CHANGE_PENDING,
        group.change(1, ConfChange.of(ConfChangeType.REMOVE_NODE, 3)));
    group.join(2);
    group.tick(1, 3);
    assertEquals(
        ProposalResult.ACCEPTED, group.change(1, ConfChange.of(ConfChangeType.REMOVE_NODE, 3)));
  }

  // The bug in single-server changes (raft-dev, 2015): "a leader may not append a new configuration
  // entry until it has committed an entry from its current term".
  @Test
  void aNewLeaderChangesNothingBeforeItHasCommittedInItsTerm() {
    Group group = Group.of(3);
    group.lose(message -> message.type() == MessageType.APPEND);
    group.elect(1);
    assertEquals(ProposalResult.CONF_CHANGE_PENDING, group.change(1, LEARN_4));
    group.lose(message -> false);
    group.tick(1, 2);
    assertEquals(ProposalResult.ACCEPTED, group.change(1, LEARN_4));
  }

  // 4.2.1: a new server gets the log as a non-voting member: its copy does not count, its voice
  // does not either, and it does not campaign.
  @Test
  void aLearnerGetsTheLogAndDoesNotCount() {
    Members members = new Members(List.of(1L, 2L), List.of(3L), List.of(), List.of(), false);
    Group group = Group.of(members, settings -> {});
    group.elect(1);
    group.propose(1, "a");
    assertEquals(List.of("a"), group.applied(3));
    group.isolate(2);
    long before = group.core(1).commitIndex();
    group.propose(1, "b");
    assertEquals(before, group.core(1).commitIndex());
    group.tick(3, 100);
    assertEquals(RaftRole.FOLLOWER, group.core(3).role());
    assertEquals(0, group.core(3).leaderId());
    assertTrue(group.core(1).status().peers().get(1).learner());
  }

  // The order to take over may come before the change is applied that it depends on: candidates
  // count
  // by the configuration that they have applied, so it is obeyed then.
  @Test
  void aTransferTargetCampaignsOnceItHasAppliedTheRemoval() {
    RaftCore late =
        new RaftCore(
            RaftConfig.of(2),
            new SplittableRandom(1),
            RestoredState.firstStart(Members.ofVoters(1L, 2L, 3L)));
    late.step(
        Message.append(
            1,
            2,
            2,
            1,
            1,
            List.of(
                new Entry(
                    2,
                    2,
                    EntryType.CONF_CHANGE,
                    ConfCodec.encode(ConfChange.of(ConfChangeType.REMOVE_NODE, 1)))),
            2));
    Ready ready = late.ready();
    late.persisted(ready.persistTerm(), ready.persistIndex());
    assertEquals(1, late.ready().committed().size());
    late.step(Message.timeoutNow(1, 2, 2));
    assertEquals(RaftRole.FOLLOWER, late.role());
    late.applyConfChange(ConfChange.of(ConfChangeType.REMOVE_NODE, 1));
    late.applied(2);
    assertEquals(RaftRole.CANDIDATE, late.role());
    assertEquals(3, late.term());
  }

  // 4.2.3: "a server that is not part of the configuration" cannot disturb it.
  @Test
  void aRemovedMemberDoesNotDisruptTheCluster() {
    Group group = Group.of(3).elect(1);
    group.isolate(3);
    group.change(1, ConfChange.of(ConfChangeType.REMOVE_NODE, 3));
    group.join(3);
    group.tickAll(100);
    assertTrue(group.core(1).isLeader());
    assertEquals(2, group.core(1).term());
  }

  // ... also if the leader that began it is gone.
  @Test
  void aNewLeaderLeavesAnInheritedJointConfiguration() {
    Group group = Group.of(3).elect(1);
    group.lose(
        message ->
            (message.type() == MessageType.APPEND || message.type() == MessageType.COMMIT)
                && message.commit() >= 4);
    group.change(
        1,
        joint(
            Transition.AUTO,
            new MemberChange(ConfChangeType.ADD_LEARNER_NODE, 4),
            new MemberChange(ConfChangeType.ADD_LEARNER_NODE, 5)));
    group.isolate(1);
    group.lose(message -> false);
    group.tickAll(60);
    long leader = group.core(2).leaderId();
    assertTrue(leader == 2 || leader == 3);
    assertFalse(group.core(leader).members().isJoint());
    assertEquals(List.of(4L, 5L), group.core(leader).members().learners());
  }

  @Test
  void aNewLeaderAcceptsNoChangeBeforeItHasLeftAnInheritedJointConfiguration() {
    Members joint = new Members(List.of(1L), List.of(5L), List.of(1L), List.of(), true);
    RaftCore core =
        new RaftCore(RaftConfig.of(1), new SplittableRandom(1), RestoredState.firstStart(joint));
    core.campaign();
    while (core.commitIndex() < core.lastIndex()) {
      Ready ready = core.ready();
      core.persisted(ready.persistTerm(), ready.persistIndex());
    }
    assertEquals(RaftRole.LEADER, core.role());
    assertEquals(
        ProposalResult.CONF_CHANGE_PENDING,
        core.propose(EntryType.CONF_CHANGE, ConfCodec.encode(ADD_4)));
  }

  // A member knows of a committed change that it has not applied: it would count votes by a
  // configuration that is over.
  @Test
  void aMemberCampaignsOnlyAfterItHasAppliedTheCommittedChanges() {
    List<Entry> entries = List.of(new Entry(2, 2, EntryType.CONF_CHANGE, ConfCodec.encode(ADD_4)));
    RestoredState restored =
        new RestoredState(
            new HardState(2, 0, 2),
            new SnapshotMetadata(1, 1, Members.ofVoters(1L, 2L, 3L)),
            entries,
            1);
    RaftCore core = new RaftCore(RaftConfig.of(1), new SplittableRandom(1), restored);
    core.campaign();
    assertEquals(RaftRole.FOLLOWER, core.role());
    assertEquals(entries, core.ready().committed());
    core.applyConfChange(ADD_4);
    core.applied(2);
    core.campaign();
    assertEquals(RaftRole.PRE_CANDIDATE, core.role());
  }

  // One change at a time: the second in a log proves that the first is committed, even if the
  // commit index on disk is older.
  @Test
  void aChangeInTheLogProvesTheOneBeforeItCommitted() {
    List<Entry> entries =
        List.of(
            new Entry(2, 2, EntryType.CONF_CHANGE, ConfCodec.encode(LEARN_4)),
            new Entry(2, 3, EntryType.NORMAL, null),
            new Entry(2, 4, EntryType.CONF_CHANGE, ConfCodec.encode(ADD_4)));
    RestoredState restored =
        new RestoredState(
            new HardState(2, 0, 1),
            new SnapshotMetadata(1, 1, Members.ofVoters(1L, 2L, 3L)),
            entries,
            1);
    RaftCore core = new RaftCore(RaftConfig.of(1), new SplittableRandom(1), restored);
    assertEquals(2, core.commitIndex());
  }

  // 2 led, removed itself and stepped down with the longest log. 1 has a longer log than 3 and does
  // not know that 2 is out; 3 knows. The answers to 1's candidacy tell it.
  @Test
  void aCandidateLearnsOfACommittedChangeFromVoteRejections() {
    Group group = Group.of(3).elect(2);
    group.isolate(1);
    group.lose(message -> message.type() == MessageType.TIMEOUT_NOW);
    group.change(2, ConfChange.of(ConfChangeType.REMOVE_NODE, 2));
    assertEquals(List.of(1L, 3L), group.core(3).members().voters());
    group.join(1);
    RaftCore one = group.core(1);
    one.step(
        Message.append(
            2,
            1,
            2,
            2,
            2,
            List.of(group.core(3).log().at(3), new Entry(2, 4, EntryType.NORMAL, null)),
            2));
    group.member(2).crash(0);
    group.tickAll(80);
    assertEquals(List.of(1L, 3L), one.members().voters());
    assertTrue(one.isLeader());
  }

  // The state machine may still be busy with older changes when a snapshot arrives: they belong to
  // the old configuration, and the snapshot's comes when it is installed.
  @Test
  void olderChangesThatAreAppliedLateDoNotTouchTheSnapshotsConfiguration() {
    List<Entry> entries = List.of(new Entry(2, 2, EntryType.CONF_CHANGE, ConfCodec.encode(ADD_4)));
    RestoredState restored =
        new RestoredState(
            new HardState(2, 0, 2),
            new SnapshotMetadata(1, 1, Members.ofVoters(1L, 2L, 3L)),
            entries,
            1);
    RaftCore core = new RaftCore(RaftConfig.of(1), new SplittableRandom(1), restored);
    assertEquals(entries, core.ready().committed());
    SnapshotMetadata mark = new SnapshotMetadata(9, 2, Members.ofVoters(1L, 2L, 3L));
    core.step(Message.snapshot(2, 1, 2, mark));
    core.ready();
    assertEquals(List.of(1L, 2L, 3L, 4L), core.applyConfChange(ADD_4).voters());
    core.applied(2);
    core.persisted(2, 9);
    assertEquals(mark.members(), core.members());
  }

  @Test
  void anInvalidChangeIsRejectedAndChangesNothing() {
    Group group = Group.of(2);
    RaftCore core = group.core(1);
    Members before = core.members();
    core.applyConfChange(ConfChange.of(ConfChangeType.REMOVE_NODE, 0));
    assertThrows(
        IllegalArgumentException.class, () -> core.applyConfChange(ConfChange.LEAVE_JOINT));
    assertThrows(
        IllegalArgumentException.class,
        () ->
            core.applyConfChange(
                joint(
                    Transition.AUTO,
                    new MemberChange(ConfChangeType.REMOVE_NODE, 1),
                    new MemberChange(ConfChangeType.REMOVE_NODE, 2))));
    assertEquals(before, core.members());
  }
}
