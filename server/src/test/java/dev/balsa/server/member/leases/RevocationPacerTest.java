package dev.balsa.server.member.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RevocationPacerTest {

  private static final long MILLI = 1_000_000;

  private final RevocationPacer pacer = new RevocationPacer();
  private final List<Long> revoked = new ArrayList<>();

  @Test
  void largeLeasesAreRevokedOneAtATimeWithGaps() {
    addLarge(1_000);
    assertEquals(1, pacer.release(0, revoked::add));
    assertEquals(0, pacer.release(19 * MILLI, revoked::add));
    assertEquals(20 * MILLI, pacer.deadlineNanos());
    assertEquals((990 * 20 + 9 * 50) * MILLI, drain(20 * MILLI));
    assertEquals(1_000, revoked.size());
  }

  @Test
  void theKeysOfOneScanAreSpreadUntilTheNext() {
    LongStream.rangeClosed(1, 40).forEach(id -> pacer.add(id, 250, 0));
    assertEquals(LeaseExpiryTracker.SCAN_INTERVAL_NANOS / 40 * 39, drain(0));
  }

  @Test
  void aSessionDoesNotWaitBehindAMillionKeys() {
    addLarge(1_000);
    pacer.release(0, revoked::add);
    pacer.add(5_000, 60, 10 * MILLI);
    pacer.release(20 * MILLI, revoked::add);
    assertEquals(5_000, revoked.get(1));
  }

  @Test
  void aSessionDoesNotWaitLongAfterOneHugeLease() {
    pacer.add(1, 1_000_000, 0);
    pacer.release(0, revoked::add);
    pacer.add(2, 60, MILLI);
    pacer.release(200 * MILLI, revoked::add);
    assertEquals(List.of(1L, 2L), revoked);
  }

  @Test
  void thePaceRisesWithTheBacklog() {
    addLarge(4_000);
    pacer.release(0, revoked::add);
    assertEquals(5 * MILLI, pacer.deadlineNanos());
  }

  @Test
  void aLeaseIsRevokedOnceAndNotAfterItHasGone() {
    addLarge(3);
    addLarge(3);
    pacer.remove(2);
    assertTrue(drain(0) > 0);
    assertEquals(List.of(1L, 3L), revoked);
  }

  private void addLarge(int count) {
    for (long id = 1; id <= count; id++) {
      pacer.add(id, 1_000, 0);
    }
  }

  /** Returns when the last lease was released. */
  private long drain(long fromNanos) {
    long now = fromNanos;
    pacer.release(now, revoked::add);
    for (int turn = 0; pacer.deadlineNanos() != Long.MAX_VALUE; turn++) {
      assertTrue(turn < 10_000, "the pacer never ends");
      now = pacer.deadlineNanos();
      pacer.release(now, revoked::add);
    }
    return now;
  }

  @Test
  void smallLeasesGoTogetherUpToAHundredKeys() {
    LongStream.rangeClosed(1, 5).forEach(id -> pacer.add(id, 50, 0));
    assertEquals(2, pacer.release(0, revoked::add));
  }

  @Test
  void aLargeLeaseIsPassedOnlyForALimitedTime() {
    pacer.add(1, 1_000_000, 0);
    pacer.add(2, 100, 17_000 * MILLI);
    pacer.add(3, 100, 19_000 * MILLI);
    drain(19_000 * MILLI);
    assertEquals(List.of(2L, 1L, 3L), revoked);
  }

  @Test
  void aFormerLeaderForgetsItsLeasesAndTheirBacklog() {
    addLarge(4_000);
    pacer.clear();
    assertEquals(Long.MAX_VALUE, pacer.deadlineNanos());
    addLarge(2);
    assertEquals(50 * MILLI, drain(0));
    assertEquals(List.of(1L, 2L), revoked);
  }

  @Test
  void aRevocationThatWasLostCanBeTriedAgain() {
    addLarge(1);
    drain(0);
    addLarge(1);
    drain(0);
    assertEquals(List.of(1L, 1L), revoked);
  }
}
