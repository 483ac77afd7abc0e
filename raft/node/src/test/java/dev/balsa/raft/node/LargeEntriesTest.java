package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.Ready;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log of few large entries uses as little memory as one of many small ones. */
class LargeEntriesTest {

  private static final int ENTRY_BYTES = 1_000;
  private static final long KEPT_BYTES = 10 * ENTRY_BYTES;
  private static final LogMemory MEMORY = new LogMemory(KEPT_BYTES, KEPT_BYTES, 2L * KEPT_BYTES, 0);

  @Test
  void largeEntriesCallForACheckpointLongBeforeTheirNumberDoes() {
    NodeInbox<Void> inbox = new NodeInbox<>(16, () -> {});
    CheckpointFlow checkpoints =
        new CheckpointFlow(
            null,
            null,
            inbox,
            new CheckpointFlow.Limits(10_000, KEPT_BYTES, Long.MAX_VALUE),
            new CheckpointFlow.Replayed(0, 0),
            () -> {},
            failure -> {});
    for (int index = 1; index < 10; index++) {
      checkpoints.applied(index, 2, ENTRY_BYTES);
      assertNull(inbox.pollNotice());
    }
    checkpoints.applied(10, 2, ENTRY_BYTES);
    assertEquals(new NodeInbox.Event.CheckpointDue(10, 2), inbox.pollNotice());
    checkpoints.finished(10);
    checkpoints.applied(11, 2, ENTRY_BYTES);
    assertNull(inbox.pollNotice(), "it counts from the last one");
  }

  @Test
  void entriesThatWouldFillTheHeapAreNotKeptForThoseThatCatchUp() {
    assertEquals(KEPT_BYTES / ENTRY_BYTES, keptBehindAMark(oneOfTwoWithEntries(100)));
  }

  @Test
  void aMemberThatIsAloneKeepsNothingForThoseThatCatchUp() {
    assertEquals(0, keptBehindAMark(leaderWithEntries(100)));
  }

  @Test
  void aMemberThatIsAloneKeepsNoAppliedEntriesUntilTheNextMarkEither() {
    RaftCore core = leaderWithEntries(100);
    new LogRetention(core, null, null, 5_000, MEMORY).applied();
    assertEquals(core.appliedIndex() + 1, core.firstIndex());
  }

  private static long keptBehindAMark(RaftCore core) {
    LogRetention retention = new LogRetention(core, null, null, 5_000, MEMORY);
    retention.marked(core.status().appliedIndex());
    return core.status().appliedIndex() - core.firstIndex() + 1;
  }

  @Test
  void aMarkDropsNoEntriesAfterItHoweverLargeTheyAre() {
    RaftCore core = leaderWithEntries(100);
    LogRetention retention = new LogRetention(core, null, null, 5_000, MEMORY);
    retention.marked(50);
    assertEquals(51, core.firstIndex());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void forAnObserverThatAnswersButTakesNoEntriesTheLeaderKeepsNoMoreThanItsLimit(boolean marks) {
    Members members = new Members(List.of(1L), List.of(2L), List.of(), List.of(), false);
    RaftCore core =
        new RaftCore(RaftConfig.of(1), new SplittableRandom(1), RestoredState.firstStart(members));
    core.campaign();
    turn(core);
    core.step(replyOfTheObserver(core, MessageType.APPEND_REPLY, core.appliedIndex()));
    long taken = core.appliedIndex();
    LogRetention retention =
        new LogRetention(
            core, id -> -1, id -> false, 0, new LogMemory(KEPT_BYTES, 0, KEPT_BYTES, 0));
    for (int i = 1; i <= 100; i++) {
      core.propose(EntryType.NORMAL, new byte[ENTRY_BYTES]);
      turn(core);
      core.step(replyOfTheObserver(core, MessageType.HEARTBEAT_REPLY, 0));
      if (marks) {
        retention.marked(core.appliedIndex());
      } else {
        retention.applied();
      }
      long kept = core.appliedIndex() - core.firstIndex() + 1;
      long missing = core.appliedIndex() - taken;
      if (missing <= KEPT_BYTES / ENTRY_BYTES) {
        assertEquals(missing, kept);
      }
      assertTrue(kept <= KEPT_BYTES / ENTRY_BYTES, () -> kept + " entries at " + missing);
    }
  }

  @Test
  void aFollowerDropsAppliedEntriesBeyondItsLimitWithoutWaitingForAMark() {
    RaftCore core = oneOfTwoWithEntries(100);
    new LogRetention(core, null, null, 5_000, MEMORY).applied();
    assertEquals(7, core.appliedIndex() - core.firstIndex() + 1);
  }

  @Test
  void aFollowerTakesNoMoreEntriesWhileThoseThatItHasToApplyFillItsLimit() {
    RaftCore core = oneOfTwoWithEntries(11, 11, 0);
    LogRetention retention = new LogRetention(core, null, null, 5_000, MEMORY);
    assertFalse(retention.hasRoom());
    core.applied(core.ready().committed().get(0).index());
    assertTrue(retention.hasRoom());
  }

  @Test
  void aFollowerWithNothingToApplyTakesTheEntriesThatACommitMayNeed() {
    RaftCore core = oneOfTwoWithEntries(100, 0, 0);
    assertTrue(new LogRetention(core, null, null, 5_000, MEMORY).hasRoom());
  }

  private static Message replyOfTheObserver(RaftCore core, MessageType type, long index) {
    return new Message(type, 2, 1, core.term(), 0, index, List.of(), 0, false, 0, 0, null);
  }

  private static RaftCore oneOfTwoWithEntries(int count) {
    return oneOfTwoWithEntries(count, count, count);
  }

  private static RaftCore oneOfTwoWithEntries(int count, int committed, int applied) {
    List<Entry> entries =
        IntStream.rangeClosed(2, count + 1)
            .mapToObj(index -> new Entry(1, index, EntryType.NORMAL, new byte[ENTRY_BYTES]))
            .toList();
    SnapshotMetadata begin = new SnapshotMetadata(1, 1, Members.ofVoters(1L, 2L));
    return new RaftCore(
        RaftConfig.of(1),
        new SplittableRandom(1),
        new RestoredState(new HardState(1, 0, committed + 1), begin, entries, applied + 1));
  }

  private static RaftCore leaderWithEntries(int count) {
    RaftCore core =
        new RaftCore(
            RaftConfig.of(1),
            new SplittableRandom(1),
            RestoredState.firstStart(Members.ofVoters(1L)));
    core.campaign();
    turn(core);
    for (int i = 0; i < count; i++) {
      core.propose(EntryType.NORMAL, new byte[ENTRY_BYTES]);
      turn(core);
    }
    return core;
  }

  /** Persists what is to be persisted, and applies what is committed then. */
  private static void turn(RaftCore core) {
    Ready ready = core.ready();
    core.persisted(ready.persistTerm(), ready.persistIndex());
    List<Entry> committed = core.ready().committed();
    core.applied(committed.get(committed.size() - 1).index());
  }
}
