package dev.balsa.server.member.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LeaseExpiryTrackerTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long RETRY = 7 * SECOND;

  private final LeaseExpiryTracker keeper = new LeaseExpiryTracker(RETRY);
  private int lookups;

  @Test
  void nothingRunsOutOnAMemberThatDoesNotLead() {
    keeper.granted(1, 2, 0);
    assertEquals(List.of(), keeper.expired(1_000 * SECOND));
    assertEquals(Long.MAX_VALUE, keeper.deadlineNanos());
  }

  @Test
  void oneScanHandsOutABoundedNumber() {
    lead();
    for (int id = 1; id <= LeaseExpiryTracker.MAX_EXPIRED_PER_SCAN + 10; id++) {
      keeper.granted(id, 2, 0);
    }
    assertEquals(LeaseExpiryTracker.MAX_EXPIRED_PER_SCAN, keeper.expired(3 * SECOND).size());
    assertEquals(10, keeper.expired(4 * SECOND).size());
  }

  @Test
  void aNewLeaderSpreadsAStormOfExpiries() {
    int count = 3 * InheritedLeases.MAX_EXPIRIES_PER_SECOND;
    inherit(count);
    long inFirstSecond = 0;
    long last = 0;
    for (int id = 1; id <= count; id++) {
      long seconds = keeper.remainingSeconds(id, 0);
      assertTrue(seconds >= 10, "no lease may get less than its time");
      inFirstSecond += seconds == 10 ? 1 : 0;
      last = Math.max(last, seconds);
    }
    assertEquals(InheritedLeases.MAX_EXPIRIES_PER_SECOND, inFirstSecond);
    assertEquals(12, last);
  }

  @Test
  void aNewLeaderTakesOverItsLeasesInBoundedStepsAndAllOfThemExpire() {
    int count = 2 * LeaseExpiryTracker.MAX_QUEUED_PER_TURN + 1;
    inherit(count);
    assertEquals(0, lookups);
    assertEquals(LeaseExpiryTracker.MAX_QUEUED_PER_TURN, keeper.queueInherited(0));
    assertEquals(LeaseExpiryTracker.MAX_QUEUED_PER_TURN, lookups);
    assertEquals(LeaseExpiryTracker.MAX_QUEUED_PER_TURN, keeper.queueInherited(0));
    assertEquals(1, keeper.queueInherited(0));
    assertEquals(0, keeper.queueInherited(0));
    Set<Long> expired = new HashSet<>();
    for (int second = 20; second < 26; second++) {
      expired.addAll(keeper.expired(second * SECOND));
    }
    assertEquals(count, expired.size());
  }

  @Test
  void aScanOfManyLeasesThatHaveNotExpiredContinuesInTheNextTurn() {
    lead();
    int revoked = LeaseExpiryTracker.MAX_QUEUED_PER_TURN;
    for (int id = 1; id <= revoked; id++) {
      keeper.granted(id, 2, 0);
      keeper.removeRevoked(id);
    }
    keeper.granted(revoked + 1, 2, 0);
    assertEquals(List.of(), keeper.expired(3 * SECOND));
    assertEquals(3 * SECOND, keeper.deadlineNanos());
    assertEquals(List.of(revoked + 1L), keeper.expired(3 * SECOND));
  }

  private void inherit(int count) {
    for (int id = 1; id <= count; id++) {
      keeper.granted(id, 10, 0);
    }
    lead();
  }

  private void lead() {
    keeper.promote(
        new FixedTerms(
            id -> {
              lookups++;
              return 10 * SECOND;
            }),
        0,
        0,
        2);
  }
}
