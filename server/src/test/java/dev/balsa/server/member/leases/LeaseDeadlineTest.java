package dev.balsa.server.member.leases;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.LeaseRows;
import dev.balsa.server.member.leases.LeaseExpiryTracker.LastRenewal;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The edges of a lease's life on the leader. Lease 1 is granted at {@link #START} for 10 s. */
class LeaseDeadlineTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long START = 100 * SECOND;
  private static final long END = START + 10 * SECOND;

  private final LeaseExpiryTracker tracker = new LeaseExpiryTracker(7 * SECOND);
  private final List<String> replies = new ArrayList<>();

  /** Ten seconds are left of each lease, and the log has their time. */
  private static final class Checkpoints implements InheritedLeases.Terms {
    @Override
    public long leftNanos(long id) {
      return 10 * SECOND;
    }

    @Override
    public boolean isCheckpointed(long id) {
      return true;
    }

    @Override
    public boolean restartsAll() {
      return false;
    }
  }

  private record At(long nanoTime) implements Clock {
    @Override
    public long wallMillis() {
      return 0;
    }
  }

  @BeforeEach
  void grant() {
    tracker.promote(new Checkpoints(), START, START, 2);
    tracker.granted(1, 10, START);
  }

  private void renew(long nowNanos) {
    tracker.renew(1, 1, nowNanos, reply("at once"), reply("after a commit"));
  }

  private LeaseReply reply(String when) {
    return new LeaseReply() {
      @Override
      public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
        replies.add(ttl + " " + when);
      }

      @Override
      public void failed(EtcdError error) {
        throw new AssertionError(error);
      }
    };
  }

  @Test
  void fromItsDeadlineOnALeaseExpiresAndNoRenewalIsAcknowledged() {
    assertEquals(0, tracker.renewNow(1, new At(END)));
    assertFalse(tracker.renewAtAnswer(1, true, END, new At(END)));
    assertEquals(List.of(1L), tracker.expired(END));
    renew(END);
    assertEquals(List.of(), replies);
  }

  @Test
  void aRenewalCountsFromItsAnswer() {
    assertTrue(tracker.renewAtAnswer(1, false, END, new At(END - 1)));
    assertEquals(List.of(), tracker.expired(END + 9 * SECOND));
    assertEquals(List.of(1L), tracker.expired(END + 10 * SECOND));
  }

  @Test
  void theRenewalOfARevokedLeaseIsAcknowledgedOnlyIfItCannotHaveExpired() {
    tracker.removeRevoked(1);
    assertTrue(tracker.renewAtAnswer(1, true, END, new At(END - 1)));
    assertFalse(tracker.renewAtAnswer(1, true, END, new At(END)));
  }

  @Test
  void aFormerLeaderNeitherAcknowledgesNorExpires() {
    assertTrue(tracker.isPrimary());
    assertEquals(2, tracker.term());
    tracker.demote();
    assertFalse(tracker.isPrimary());
    assertFalse(tracker.renewAtAnswer(1, true, END, new At(START)));
    assertEquals(List.of(), tracker.expired(END));
  }

  @Test
  void anIdleLeaseIsCheckpointedAndThenRenewedOnlyThroughTheLog() {
    assertNull(tracker.checkpointIfIdle(2, START));
    assertEquals(new LastRenewal(START, false), tracker.checkpointIfIdle(1, START - 1));
    assertFalse(tracker.checkpointRemoved(1));
    assertEquals(new LastRenewal(START, true), tracker.checkpointIfIdle(1, START));
    assertArrayEquals(new long[] {10}, tracker.listing().ttlSeconds());

    assertEquals(0, tracker.renewNow(1, new At(START)));
    assertFalse(tracker.renewAtAnswer(1, false, END, new At(START)));
    assertTrue(tracker.renewAtAnswer(1, true, END, new At(START)));
    renew(START);
    assertTrue(tracker.checkpointRemoved(1));
    renew(START);
    assertEquals(List.of("10 after a commit", "10 at once"), replies);
  }

  @Test
  void aNewLeaderContinuesFromTheCheckpointsAndRenewsThroughTheLog() {
    tracker.promote(new Checkpoints(), END, END, 3);
    assertFalse(tracker.renewAtAnswer(1, true, END, new At(END)), "asked of an earlier term");
    assertEquals(7, tracker.remainingSeconds(1, END + 3 * SECOND));
    renew(END);
    assertEquals(List.of("10 after a commit"), replies);
  }

  @Test
  void renewalsCountFromWhenTheOldLeaderCanAcknowledgeNoneAnyMore() {
    tracker.promote(new FixedTerms(id -> 12 * SECOND), START, START + 2 * SECOND, 3);
    renew(START + SECOND);
    assertEquals(11, tracker.remainingSeconds(1, START + SECOND));
  }

  @Test
  void aRenewalEndsTheExtraTimeOfAnInheritedLease() {
    tracker.promote(new FixedTerms(id -> 60 * SECOND), START, START, 3);
    tracker.queueInherited(START);
    renew(START);
    assertEquals(List.of(1L), tracker.expired(END));
  }

  @Test
  void scansAreHalfASecondApart() {
    assertEquals(List.of(), tracker.expired(END - 1));
    assertEquals(END - 1 + SECOND / 2, tracker.deadlineNanos());
    assertEquals(List.of(), tracker.expired(END));
  }

  @Test
  void aScanOverSeveralTurnsKeepsItsLimit() {
    int count = 3 * LeaseExpiryTracker.MAX_QUEUED_PER_TURN;
    for (long id = 2; id <= count; id++) {
      tracker.granted(id, 10, START);
      if (id % 3 != 1) {
        tracker.renewNow(id, new At(END - 1));
      }
    }
    int expired = 0;
    for (int turn = 0; turn < 5; turn++) {
      expired += tracker.expired(END).size();
    }
    assertEquals(LeaseExpiryTracker.MAX_EXPIRED_PER_SCAN, expired);
  }

  @Test
  void aLeaseThatASnapshotLacksIsGoneForTheClientsThatWait() {
    tracker.granted(2, 10, START);
    renew(END);
    tracker.replaced(List.of(new Lease(2, 10, 0)), END);
    assertEquals(List.of("0 at once"), replies);
    assertEquals(List.of(2L), tracker.expired(END));
  }

  @Test
  void revokedLeasesLeaveNoHeapBehindAndTheOthersStillExpire() {
    long before = tracker.heapBytes();
    for (long id = 2; id < 5_000; id++) {
      tracker.granted(id, 1_000_000, START);
      tracker.removeRevoked(id);
    }
    long growth = tracker.heapBytes() - before;
    assertTrue(
        growth > 0 && growth < 2 * LeaseExpiryTracker.MAX_QUEUED_PER_TURN * LeaseQueue.ENTRY_BYTES,
        growth + " bytes");
    assertEquals(List.of(1L), tracker.expired(END));
  }

  @Test
  void aFollowerCountsTheHeapThatItWouldNeedAsLeader() {
    tracker.demote();
    LeaseRows rows = new LeaseRows(3);
    tracker.granted(2, 10, START);
    rows.add(1);
    rows.add(2);
    assertEquals(rows.heapBytes() + 4 * LeaseQueue.ENTRY_BYTES, tracker.heapBytes());
  }

  @Test
  void noCallKeepsOtherThreadsFromRenewing() {
    tracker.queueInherited(START);
    tracker.demote();
    tracker.replaced(List.of(new Lease(1, 10, 0), new Lease(2, 10, 0)), START);
    tracker.promote(new FixedTerms(id -> 10 * SECOND), START, START, 3);
    tracker.queueInherited(START);
    tracker.checkpointIfIdle(2, START);
    tracker.checkpointRemoved(2);
    tracker.removeRevoked(2);
    renew(START);
    tracker.renewNow(1, new At(START));
    tracker.renewAtAnswer(1, true, END, new At(START));
    tracker.remainingSeconds(1, START);
    tracker.listing();
    tracker.expired(START);
    assertEquals(10, renewOnAnotherThread());
  }

  @Test
  void aRenewalOnAnotherThreadDoesNotWaitForTheApplyThread() {
    List<Long> renewed = new ArrayList<>();
    tracker.promote(
        new FixedTerms(
            id -> {
              renewed.add(renewOnAnotherThread());
              return 10 * SECOND;
            }),
        START,
        START,
        3);
    tracker.queueInherited(START);
    assertEquals(List.of(0L), renewed);
  }

  @Test
  void aLeaseCanBeRenewedOnAnotherThreadAfterACheckOfItsTime() {
    assertFalse(tracker.isOver(1, START));
    assertEquals(10, renewOnAnotherThread());
  }

  private long renewOnAnotherThread() {
    return CompletableFuture.supplyAsync(
            () -> tracker.renewNow(1, new At(START)), task -> new Thread(task).start())
        .join();
  }

  @Test
  void theQueueGivesLeasesByTimeAndThenById() {
    long seed = 1;
    Random random = new Random(seed);
    LeaseQueue queue = new LeaseQueue();
    List<Long> naive = new ArrayList<>();
    for (int i = 0; i < 4_096; i++) {
      long each = random.nextInt(100_000);
      queue.add(each / 1_000, each % 1_000);
      naive.add(each);
    }
    assertEquals(naive.size(), queue.filter((atNanos, id) -> true).size());
    naive.sort(null);
    for (long each : naive) {
      assertEquals(each, queue.firstNanos() * 1_000 + queue.firstId(), "seed " + seed);
      queue.removeFirst();
    }
    assertTrue(queue.isEmpty());
  }
}
