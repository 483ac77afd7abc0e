package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.raft.ReadState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads on the leader of three members; the test decides when a round ends. */
class ReadFlowTest {

  private static final long TIMEOUT_NANOS = 7_000_000_000L;
  private static final long FIRST_ROUND = 100;
  private static final long INDEX = 1;

  private int wakeUps;
  private final NodeInbox<Void> inbox = new NodeInbox<>(1, () -> wakeUps++);
  private final List<Integer> served = new ArrayList<>();
  private final ReadFlow<Void> reads =
      new ReadFlow<>(
          new CoreGroup().leader,
          inbox,
          TIMEOUT_NANOS,
          FIRST_ROUND,
          round -> served.add(round.reads().size()));
  private long nowNanos = 5;

  private void arrive(int count) {
    for (int i = 0; i < count; i++) {
      inbox.offer(ReadCallback.of(view -> {}, failure -> {}));
    }
  }

  /** Ends a round, counted from 0. */
  private void end(int round) {
    reads.answered(new ReadState(FIRST_ROUND + round, INDEX));
  }

  @Test
  void readsThatArriveDuringARoundShareTheNextOne() {
    arrive(1);
    assertEquals(1, reads.start(nowNanos));
    arrive(2);
    assertEquals(0, reads.start(nowNanos));
    arrive(3);
    end(0);
    assertEquals(5, reads.start(nowNanos));
    end(1);
    assertEquals(List.of(1, 5), served);
  }

  @Test
  void readsDoNotWaitForARoundToDistantMembers() {
    arrive(1);
    assertEquals(1, reads.start(nowNanos));
    assertEquals(nowNanos + ReadFlow.MAX_DELAY_NANOS, reads.deadlineNanos());
    arrive(2);
    nowNanos = reads.deadlineNanos();
    assertEquals(2, reads.start(nowNanos));
    assertEquals(nowNanos + ReadFlow.MAX_DELAY_NANOS, reads.deadlineNanos());
    end(0);
    end(1);
    assertEquals(List.of(1, 2), served);
    assertEquals(0, reads.start(nowNanos));
    assertEquals(Long.MAX_VALUE, reads.deadlineNanos());
  }

  @Test
  void readsWakeTheNodeOnlyIfARoundMayStart() {
    arrive(1);
    assertEquals(1, wakeUps);
    assertEquals(1, reads.start(nowNanos));
    arrive(2);
    assertEquals(1, wakeUps);
    end(0);
    assertEquals(2, reads.start(nowNanos));
    end(1);
    assertEquals(0, reads.start(nowNanos));
    arrive(1);
    assertEquals(2, wakeUps);
  }

  @Test
  void aRoundThatTakesLongDoesNotHoldUpLaterReads() {
    arrive(1);
    assertEquals(1, reads.start(nowNanos));
    nowNanos = reads.deadlineNanos();
    assertEquals(0, reads.start(nowNanos));
    assertEquals(Long.MAX_VALUE, reads.deadlineNanos());
    arrive(1);
    assertEquals(2, wakeUps);
  }

  @Test
  void theAnswerToAnEarlierAttemptServesARead() {
    arrive(1);
    assertEquals(1, reads.start(nowNanos));
    reads.tick(nowNanos + ReadFlow.RETRY_NANOS);
    reads.tick(nowNanos + 2 * ReadFlow.RETRY_NANOS);
    end(1);
    assertEquals(List.of(1), served);
  }

  @Test
  void anAnswerServesAllReadsThatBeganBeforeItsRequest() {
    arrive(1);
    assertEquals(1, reads.start(nowNanos));
    arrive(2);
    assertEquals(2, reads.start(reads.deadlineNanos()));
    end(1);
    assertEquals(List.of(1, 2), served);
  }

  @Test
  void anAnswerServesNoReadThatBeganAfterItsRequest() {
    arrive(1);
    assertEquals(1, reads.start(nowNanos));
    reads.tick(nowNanos + ReadFlow.RETRY_NANOS);
    arrive(2);
    assertEquals(2, reads.start(reads.deadlineNanos()));
    end(0);
    end(1);
    assertEquals(List.of(1), served);
  }

  @Test
  void anAnswerToARequestFromBeforeARestartServesNoRead() {
    arrive(1);
    assertEquals(1, reads.start(nowNanos));
    for (long context : List.of(FIRST_ROUND - 1, FIRST_ROUND + 1, Long.MIN_VALUE, Long.MAX_VALUE)) {
      reads.answered(new ReadState(context, INDEX));
    }
    assertEquals(List.of(), served);
  }
}
