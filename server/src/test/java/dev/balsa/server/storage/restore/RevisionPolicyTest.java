package dev.balsa.server.storage.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.state.apply.RevisionClock;
import dev.balsa.server.state.apply.RevisionRaise;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionPolicyTest {

  private static final long NOW = 1_800_000_000_000_000L;
  private static final long BILLION = 1_000_000_000;
  private static final long MINUTE = 60_000_000;

  /** A revision that is ahead of the clock would be repeated, or undercut, by the next restore. */
  @Test
  void aFixedListThatIsRestoredSoonAfterAnotherRestoreStillBeginsAtTheTime() {
    long first = RevisionClock.target(41, NOW);
    for (long now = NOW + MINUTE; now < NOW + 200 * MINUTE; now += MINUTE) {
      assertEquals(RevisionClock.target(41, now), served(3, first + 500, 0, now));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aBumpIsAMinimumAndRisesWithEachRestoreOfOneBackup(int members) {
    long saved = RevisionClock.target(41, NOW) + 500;
    long reached = saved + BILLION;
    for (long now = NOW + MINUTE; now < NOW + 600 * MINUTE; now += MINUTE) {
      long next = served(members, saved, BILLION, now);
      assertTrue(next > reached + 1_000_000, next + " after " + reached);
      reached = next;
    }
    assertEquals(RevisionClock.target(41, NOW + 599 * MINUTE), reached);
  }

  /** The first revision that clients see. */
  private static long served(int members, long saved, long minGain, long now) {
    RevisionPolicy policy = RevisionPolicy.raise(members, now, 0, minGain);
    long restored = policy.target().applyAsLong(saved);
    return policy.dueAtStart().isEmpty()
        ? restored
        : new RevisionRaise.Due(restored, policy.dueAtStart().getAsLong()).command(now).getTarget();
  }
}
