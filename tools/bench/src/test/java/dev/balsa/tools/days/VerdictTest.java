package dev.balsa.tools.days;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the suite holds against Balsa. */
class VerdictTest {
  private static final Outcome FAILED = new Outcome("an error", Duration.ZERO);

  private static Outcome served(long millis) {
    return new Outcome("", Duration.ofMillis(millis));
  }

  private static Verdict verdict(Outcome tested, Outcome earlier, Outcome etcd) {
    return Verdict.of(Day.QUIET, tested, Optional.ofNullable(earlier), Optional.ofNullable(etcd));
  }

  private static Verdict ofFailedRestart(Outcome earlier, Outcome etcd) {
    return Verdict.of(Day.RESTART, FAILED, Optional.ofNullable(earlier), Optional.ofNullable(etcd));
  }

  @Test
  void aFailureIsExcusedOnlyIfEveryReferenceFailsToo() {
    assertEquals(Verdict.BROKEN, ofFailedRestart(served(1), FAILED));
    assertEquals(Verdict.BROKEN, ofFailedRestart(FAILED, served(1)));
    assertEquals(Verdict.BROKEN, ofFailedRestart(null, null));
    assertEquals(Verdict.UNSERVED, ofFailedRestart(FAILED, FAILED));
  }

  @Test
  void aQuietDayExcusesNoFailure() {
    assertEquals(Verdict.BROKEN, verdict(FAILED, FAILED, FAILED));
  }

  @Test
  void overTwiceTheEarlierCpuTimeIsListedUnlessItIsNoise() {
    assertEquals(Verdict.SLOWER, verdict(served(2_001), served(1_000), null));
    assertEquals(Verdict.SERVED, verdict(served(2_000), served(1_000), served(1)));
    assertEquals(Verdict.SERVED, verdict(served(100), served(10), null));
    assertEquals(Verdict.SERVED, verdict(served(9_000), FAILED, null));
  }
}
