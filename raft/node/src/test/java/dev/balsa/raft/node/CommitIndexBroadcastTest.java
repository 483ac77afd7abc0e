package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.EntryType;
import dev.balsa.raft.RaftCore;
import org.junit.jupiter.api.Test;

/** Messages and disks take no time here: only a commit index that is held back arrives late. */
class CommitIndexBroadcastTest {

  private static final long SOON_NANOS = CommitIndexBroadcast.MAX_DELAY_NANOS / 2;
  private static final long LATE_NANOS = CommitIndexBroadcast.MAX_DELAY_NANOS;

  private final CoreGroup cores = new CoreGroup();
  private final RaftCore leader = cores.leader;
  private final RaftCore follower = cores.follower;
  private final CommitIndexBroadcast news = new CommitIndexBroadcast(leader);
  private long nowNanos = 10 * LATE_NANOS;

  CommitIndexBroadcastTest() {
    cores.watch(() -> news.decide(nowNanos));
  }

  private void put(RaftCore member, long afterNanos) {
    nowNanos += afterNanos;
    member.propose(EntryType.NORMAL, new byte[] {1});
    cores.settle();
  }

  /** Puts in sequence, as from a client that waits for each answer. */
  private void putSteadily() {
    put(leader, SOON_NANOS);
    put(leader, SOON_NANOS);
  }

  private boolean followerKnows() {
    return follower.commitIndex() == leader.commitIndex();
  }

  @Test
  void atLowLoadACommitIsBroadcastAtOnce() {
    for (int i = 0; i < 3; i++) {
      put(leader, LATE_NANOS);
      assertTrue(followerKnows());
      assertEquals(Long.MAX_VALUE, news.deadlineNanos());
    }
  }

  @Test
  void whereOneRequestFollowsTheOtherTheNewsTravelsWithTheNext() {
    putSteadily();
    long committed = leader.commitIndex();
    assertFalse(followerKnows());
    put(leader, SOON_NANOS);
    assertEquals(committed, follower.commitIndex());
  }

  @Test
  void noNewsWaitsBeyondTheDeadlineAndThenNoneWaitsUntilRequestsComeCloseAgain() {
    putSteadily();
    nowNanos = news.deadlineNanos();
    cores.settle();
    assertTrue(followerKnows());
    put(leader, LATE_NANOS);
    assertTrue(followerKnows());
    putSteadily();
    assertFalse(followerKnows());
  }

  @Test
  void aFollowerHasNoNewsToTellAndNoDeadline() {
    CommitIndexBroadcast followers = new CommitIndexBroadcast(follower);
    for (int i = 0; i < 4; i++) {
      put(leader, SOON_NANOS);
      followers.decide(nowNanos);
      assertEquals(Long.MAX_VALUE, followers.deadlineNanos());
    }
  }

  @Test
  void aMemberThatForwardedARequestGetsItsCommitAtOnce() {
    putSteadily();
    put(follower, SOON_NANOS);
    assertTrue(followerKnows());
  }

  @Test
  void aMemberThatRequestsAReadGetsTheCommitIndexAtOnce() {
    putSteadily();
    assertFalse(followerKnows());
    follower.readIndex(7);
    cores.settle();
    assertTrue(followerKnows());
  }
}
