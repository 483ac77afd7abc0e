package dev.balsa.server.storage.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** How much CPU time background work leaves for requests. */
class BackgroundThrottleTest {
  private static final long MILLI = 1_000_000;

  private final BackgroundThrottle throttle = new BackgroundThrottle();

  @Test
  void pausesAsLongAsItWorked() {
    assertEquals(5 * MILLI, throttle.worked(5 * MILLI));
    assertEquals(3 * MILLI, throttle.worked(3 * MILLI));
  }

  @Test
  void accumulatesShortPauses() {
    assertEquals(0, throttle.worked(MILLI / 2));
    assertEquals(MILLI, throttle.worked(MILLI / 2));
    assertEquals(0, throttle.worked(MILLI / 2));
  }

  @Test
  void aStepThatWasHeldUpDoesNotStopTheWorkForLong() {
    assertEquals(BackgroundThrottle.MAX_PAUSE_NANOS, throttle.worked(60_000 * MILLI));
    assertEquals(0, throttle.worked(0));
  }
}
