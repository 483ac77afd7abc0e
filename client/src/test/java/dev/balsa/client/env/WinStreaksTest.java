package dev.balsa.client.env;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a client that keeps changing a key lets others have a turn. */
class WinStreaksTest {

  private static final Bytes KEY = Bytes.of("k");

  private final WinStreaks<Bytes> streaks = new WinStreaks<>();
  private long revision;
  private long now;

  private long pauseAfterWin(long roundTrip) {
    long sent = now;
    now += roundTrip;
    streaks.won(KEY, revision, ++revision, sent, now);
    return streaks.pauseNanos(KEY, now);
  }

  private List<Integer> pausesIn(int wins) {
    List<Integer> pauses = new ArrayList<>();
    for (int win = 1; win <= wins; win++) {
      if (pauseAfterWin(10) > 0) {
        pauses.add(win);
      }
    }
    return pauses;
  }

  @Test
  void pausesBecomeRareWithoutRivalsAndComeSoonerAfterOne() {
    assertEquals(List.of(8, 16, 32, 64, 128, 192, 256), pausesIn(300));
    revision++;
    assertEquals(List.of(2, 4, 8, 16), pausesIn(20));
  }

  @Test
  void aPauseLastsTwoOrdinaryRoundTripsAndAnIdleClientHasServedIt() {
    pausesIn(7);
    assertEquals(20, pauseAfterWin(5_000));
    assertEquals(0, streaks.pauseNanos(KEY, now + 20));
  }
}
