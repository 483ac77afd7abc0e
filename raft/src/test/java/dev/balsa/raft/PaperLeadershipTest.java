package dev.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Rules of the Raft paper and thesis about leadership that the golden traces do not show. */
class PaperLeadershipTest {

  private static List<ReadState> reads(Group group, long id) {
    return group.member(id).reads;
  }

  // Thesis 9.6: asking in advance changes nothing at the voter: it may say yes to many.
  @Test
  void aPreVoteDoesNotCountAsAVote() {
    Group group = Group.of(3);
    RaftCore voter = group.core(3);
    for (long candidate = 1; candidate <= 2; candidate++) {
      voter.step(Message.voteRequest(MessageType.PRE_VOTE, candidate, 3, 2, 1, 1, false));
    }
    assertEquals(1, voter.term());
    assertEquals(0, voter.status().vote());
    assertEquals(2, voter.ready().sendNow().stream().filter(m -> !m.reject()).count());
  }

  // Thesis 6.4, step 1: "If the leader has not yet marked an entry from its current term committed,
  // it waits until it has done so."
  @Test
  void aReadWaitsForACommitInTheLeadersTerm() {
    Group group = Group.of(3);
    group.lose(message -> message.type() == MessageType.APPEND);
    group.elect(1);
    group.core(1).readIndex(5);
    group.settle();
    assertEquals(List.of(), reads(group, 1));
    group.lose(message -> false);
    group.tick(1, 2);
    assertEquals(List.of(new ReadState(5, 2)), reads(group, 1));
  }

  @Test
  void aReadWithoutALeaderIsRefusedAtOnce() {
    assertFalse(Group.of(3).core(1).readIndex(1));
  }

  @Test
  void readsBeyondTheLimitAreRefused() {
    Group group = Group.of(3, settings -> settings.maxPendingReads(2)).elect(1);
    group.isolate(1);
    assertTrue(group.core(1).readIndex(1));
    assertTrue(group.core(1).readIndex(2));
    group.settle();
    assertFalse(group.core(1).readIndex(3));
  }

  @Test
  void aFollowerForwardsATransferRequest() {
    Group group = Group.of(3).elect(1);
    group.core(2).transferLeadership(2);
    group.settle();
    assertTrue(group.core(2).isLeader());
  }

  @Test
  void leadershipIsNotTransferredToLearnersOrNonMembers() {
    Members members = new Members(List.of(1L, 2L), List.of(3L), List.of(), List.of(), false);
    Group group = Group.of(members, settings -> {});
    group.elect(1);
    group.core(1).transferLeadership(3);
    group.core(1).transferLeadership(9);
    group.core(1).transferLeadership(1);
    assertEquals(0, group.core(1).status().transferTarget());
    assertEquals(ProposalResult.ACCEPTED, group.propose(1, "a"));
  }

  // Paper 8: "If the client's first choice is not the leader, that server will reject the client's
  // request" - or, as here, pass it on.
  @Test
  void aFollowerForwardsProposalsAsOneMessage() {
    Group group = Group.of(3).elect(1);
    for (int i = 0; i < 5; i++) {
      assertEquals(
          ProposalResult.FORWARDED, group.core(2).propose(EntryType.NORMAL, new byte[] {1}));
    }
    group.settle();
    assertEquals(1, group.sentBy(2, MessageType.PROPOSE).size());
    assertEquals(7, group.core(2).commitIndex());
    assertEquals(ProposalResult.NO_LEADER, Group.of(3).core(1).propose(EntryType.NORMAL, null));
  }
}
