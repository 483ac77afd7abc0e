package dev.balsa.server.member.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.Lease;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseExpiryTrackerTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long RETRY = 7 * SECOND;

  private final LeaseExpiryTracker keeper = new LeaseExpiryTracker(RETRY);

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
    List<Lease> leases = new ArrayList<>();
    for (int id = 1; id <= 3 * LeaseExpiryTracker.MAX_EXPIRIES_PER_SECOND; id++) {
      leases.add(new Lease(id, 10, 0));
    }
    keeper.promote(leases, 0, 0, 2);
    long inFirstSecond = 0;
    long last = 0;
    for (int id = 1; id <= leases.size(); id++) {
      long seconds = keeper.remainingSeconds(id, 0);
      assertTrue(seconds >= 10, "no lease may get less than its time");
      inFirstSecond += seconds == 10 ? 1 : 0;
      last = Math.max(last, seconds);
    }
    assertEquals(LeaseExpiryTracker.MAX_EXPIRIES_PER_SECOND, inFirstSecond);
    assertEquals(12, last);
  }

  private void lead() {
    keeper.promote(List.of(), 0, 0, 2);
  }
}
