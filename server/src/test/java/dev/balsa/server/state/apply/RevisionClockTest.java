package dev.balsa.server.state.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionClockTest {

  private static final long FOURTEEN_DIGITS = 100_000_000_000_000L;
  private static final long SECOND = 1_000_000;
  private static final long NOW = micros("2027-01-01");

  private static long micros(String day) {
    return Instant.EPOCH.until(Instant.parse(day + "T00:00:00Z"), ChronoUnit.SECONDS) * SECOND;
  }

  @Test
  @Tag("extended")
  void aRestoreEachHourKeepsFourteenDigitsUntil2057() {
    long revision = 41;
    for (long now = NOW; now < micros("2057-01-01"); now += 3_600 * SECOND) {
      long next = RevisionClock.target(revision, now);
      assertTrue(next > revision && next < FOURTEEN_DIGITS);
      revision = next + 3_600 * 99_000;
    }
  }

  @Test
  void aMillionRestoresInQuickSuccessionStayWithTheClock() {
    long revision = 41;
    long now = NOW;
    for (int restores = 0; restores < 1_000_000; restores++) {
      now += 2 * SECOND;
      long written = revision + 1_000;
      revision = RevisionClock.target(written + RevisionClock.gainWithoutClock(written), now);
    }
    assertEquals(RevisionClock.target(41, now), revision);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1969-01-01", "1970-01-01", "2026-01-01", "2058-01-01", "9999-01-01"})
  void aWrongClockAddsABillion(String day) {
    assertEquals(1_000_000_041, RevisionClock.target(41, micros(day)));
  }

  @Test
  void anOldBackupBeginsAboveAChainOfEarlierRestores() {
    long second = RevisionClock.target(RevisionClock.target(41, NOW) + 500, NOW + SECOND);
    assertTrue(RevisionClock.target(41, NOW + 2 * SECOND) > second + 500);
  }

  @Test
  void aStoreThatRelease020HasRaisedGoesOnWithItsMicroseconds() {
    assertEquals(NOW + SECOND, RevisionClock.target(NOW + 500, NOW + SECOND));
    assertEquals(NOW + 2 * SECOND, RevisionClock.target(NOW + 500, NOW + 2 * SECOND));
  }
}
