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

  @Test
  void aFailureIsExcusedOnlyIfEveryReferenceFailsToo() {
    assertEquals(Verdict.BROKEN, verdict(FAILED, served(1), FAILED));
    assertEquals(Verdict.BROKEN, verdict(FAILED, FAILED, served(1)));
    assertEquals(Verdict.BROKEN, verdict(FAILED, null, null));
    assertEquals(Verdict.UNSERVED, verdict(FAILED, FAILED, FAILED));
  }

  @Test
  void overTwiceTheEarlierCpuTimeIsListedUnlessItIsNoise() {
    assertEquals(Verdict.SLOWER, verdict(served(2_001), served(1_000), null));
    assertEquals(Verdict.SERVED, verdict(served(2_000), served(1_000), served(1)));
    assertEquals(Verdict.SERVED, verdict(served(100), served(10), null));
    assertEquals(Verdict.SERVED, verdict(served(9_000), FAILED, null));
  }
}
