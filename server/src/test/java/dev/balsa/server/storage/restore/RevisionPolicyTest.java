package dev.balsa.server.storage.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.state.apply.RevisionRaise;
import org.junit.jupiter.api.Test;

class RevisionPolicyTest {

  private static final long NOW = 1_800_000_000_000_000L;
  private static final long MINUTE = 60_000_000;

  /** A revision that is ahead of the clock would be repeated, or undercut, by the next restore. */
  @Test
  void aFixedListThatIsRestoredSoonAfterAnotherRestoreStillBeginsAtTheTime() {
    for (long now = NOW + MINUTE; now < NOW + 20 * MINUTE; now += MINUTE) {
      long restored = RevisionPolicy.raise(3, now, 0).target().applyAsLong(NOW + 500);
      assertEquals(now, RevisionRaise.target(restored, now));
    }
  }
}
