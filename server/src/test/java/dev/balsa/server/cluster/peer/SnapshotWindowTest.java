package dev.balsa.server.cluster.peer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotWindowTest {

  /** The link has a queue without a limit. */
  @ParameterizedTest
  @CsvSource({"10000, 20", "25000, 20", "25000, 1300", "1000000, 3000", "100000000, 1"})
  void aSnapshotFillsTheLinkButNotItsQueue(long bytesPerSecond, long roundTripMillis) {
    SnapshotWindow window = new SnapshotWindow();
    ArrayDeque<Long> confirmations = new ArrayDeque<>();
    long roundTrip = MILLISECONDS.toNanos(roundTripMillis);
    long busyUntil = 0;
    long idle = 0;
    for (long now = 0; now < SECONDS.toNanos(60); now = confirmations.remove()) {
      window.confirmed(now);
      for (int bytes = window.nextBytes(); bytes > 0; bytes = window.nextBytes()) {
        window.sent(bytes, now);
        idle += Math.max(0, now - busyUntil);
        busyUntil = Math.max(now, busyUntil) + SECONDS.toNanos(bytes) / bytesPerSecond;
        confirmations.add(busyUntil + roundTrip);
      }
      assertTrue(busyUntil - now < SECONDS.toNanos(3) + 2 * roundTrip, "a heartbeat would be late");
    }
    assertTrue(idle <= 8 * roundTrip, "the link was idle for longer than a slow start");
  }
}
