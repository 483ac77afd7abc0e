package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Members;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointFlowTest {

  private static final long EVERY_ENTRIES = 100;
  private static final long MAX_REPLAY_BYTES = 1_000;
  private static final Members SELF = Members.ofVoters(7L);

  private final TestEnvironment environment = new TestEnvironment();
  private int checkpoints;
  private int wakeUps;

  private final NodeInbox<Void> inbox = new NodeInbox<>(8, () -> {});
  private final CheckpointFlow flow =
      new CheckpointFlow(
          () -> checkpoints++,
          environment,
          inbox,
          new CheckpointFlow.Limits(EVERY_ENTRIES, Long.MAX_VALUE, MAX_REPLAY_BYTES),
          new CheckpointFlow.Replayed(0, 0),
          () -> wakeUps++,
          failure -> {
            throw new AssertionError(failure);
          });

  @Test
  void aCheckpointThatTheBackgroundHadNoRoomForIsAskedForWithTheNextBatch() {
    environment.tasksToRefuse = 1;
    flow.applied(EVERY_ENTRIES, 1, 10);
    flow.start(assertInstanceOf(NodeInbox.Event.CheckpointDue.class, inbox.pollNotice()), SELF);
    environment.runBackground();
    assertNull(inbox.pollNotice(), "it was refused");

    flow.applied(EVERY_ENTRIES + 1, 1, 10);
    NodeInbox.Event.CheckpointDue again =
        assertInstanceOf(NodeInbox.Event.CheckpointDue.class, inbox.pollNotice());
    assertEquals(EVERY_ENTRIES + 1, again.index());
    flow.start(again, SELF);
    environment.runBackground();
    NodeInbox.Event.StoreFlushed flushed =
        assertInstanceOf(NodeInbox.Event.StoreFlushed.class, inbox.pollNotice());
    assertEquals(EVERY_ENTRIES + 1, flushed.mark().index());
    assertEquals(1, checkpoints);
    flow.finished(EVERY_ENTRIES + 1);
    flow.applied(EVERY_ENTRIES + 2, 1, 10);
    assertNull(inbox.pollNotice(), "the next one is a hundred entries away");
  }

  @Test
  void theEndOfAnOvertakenCheckpointIsNotTheEndOfTheNextOne() {
    flow.applied(100, 1, 10);
    assertEquals(100, due());
    flow.overtaken(150); // a snapshot arrived during the flush
    flow.installed(150);
    flow.applied(250, 1, 10);
    assertEquals(250, due());
    flow.finished(100); // the flush has ended, and its result is not needed
    flow.applied(350, 1, 10);
    assertNull(inbox.pollNotice(), "one is under way");
    flow.finished(250);
    flow.applied(351, 1, 10);
    assertEquals(351, due());
  }

  @Test
  void applyingWaitsForASlowCheckpointBeforeTheLogIsTooLongForTheNextStart() {
    flow.applied(100, 1, 600);
    flow.applied(101, 1, 399);
    assertFalse(flow.blocksApplying());
    flow.applied(102, 1, 1);
    assertTrue(flow.blocksApplying());
    flow.finished(due());
    assertFalse(flow.blocksApplying());
    assertEquals(1, wakeUps);
    flow.applied(200, 1, 599);
    assertEquals(200, due());
    assertFalse(flow.blocksApplying(), "it counts from the finished checkpoint");
  }

  @Test
  void aSnapshotEndsTheWaitForACheckpoint() {
    flow.applied(100, 1, MAX_REPLAY_BYTES);
    assertTrue(flow.blocksApplying());
    flow.overtaken(150);
    assertFalse(flow.blocksApplying());
    assertEquals(1, wakeUps);
  }

  @Test
  void aCheckpointThatEndsWithAnErrorStopsTheNodeInsteadOfBlockingItForEver() {
    Error error = new OutOfMemoryError("Java heap space");
    List<Throwable> failures = new ArrayList<>();
    CheckpointFlow failing =
        new CheckpointFlow(
            () -> {
              throw error;
            },
            environment,
            inbox,
            new CheckpointFlow.Limits(EVERY_ENTRIES, Long.MAX_VALUE, MAX_REPLAY_BYTES),
            new CheckpointFlow.Replayed(0, 0),
            () -> {},
            failures::add);
    failing.start(new NodeInbox.Event.CheckpointDue(100, 1), SELF);
    assertThrows(OutOfMemoryError.class, environment::runBackground);
    assertEquals(List.of(error), failures);
  }

  private long due() {
    return assertInstanceOf(NodeInbox.Event.CheckpointDue.class, inbox.pollNotice()).index();
  }
}
