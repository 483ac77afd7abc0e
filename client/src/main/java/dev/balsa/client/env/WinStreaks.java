package dev.balsa.client.env;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Makes a client pause that has changed a key several times in a row. Thread-safe.
 *
 * <p>The client next to the leader learns of each change first, so it would win every
 * compare-and-set, and it cannot see the clients that lose. A pause of two round trips gives them a
 * turn. While no other client takes it, the pauses become rarer, so a key without rivals loses
 * little.
 *
 * @param <K> the type of the keys
 */
public final class WinStreaks<K> {

  private static final int FIRST_PAUSE_AFTER = 8;

  /** With eight, the two other instances of three get only a tenth of the updates each. */
  private static final int FIRST_PAUSE_AFTER_A_RIVAL = 2;

  private static final int MAX_WINS_WITHOUT_PAUSE = 64;
  private static final int MAX_KEYS = 1_024;

  private record Streak(
      long revision, long wins, int firstPause, long roundTripNanos, long pauseEndNanos) {}

  /** The keys that were changed last, oldest first. Guarded by this. */
  private final Map<K, Streak> streaks = new LinkedHashMap<>();

  /** Returns how long the next update of a key has to wait; not positive if it need not. */
  public synchronized long pauseNanos(K key, long nowNanos) {
    Streak streak = streaks.get(key);
    return streak == null ? 0 : streak.pauseEndNanos() - nowNanos;
  }

  /** Notes a compare-and-set that has taken a key from one revision to another. */
  public synchronized void won(K key, long from, long to, long sentNanos, long nowNanos) {
    Streak last = streaks.remove(key);
    boolean continues = last != null && last.revision() == from;
    long wins = continues ? last.wins() + 1 : 1;
    int firstPause =
        continues
            ? last.firstPause()
            : last == null ? FIRST_PAUSE_AFTER : FIRST_PAUSE_AFTER_A_RIVAL;
    long roundTrip = nowNanos - sentNanos;
    boolean pauses =
        wins >= firstPause && (Long.bitCount(wins) == 1 || wins % MAX_WINS_WITHOUT_PAUSE == 0);
    // The shorter of two, so that a write that has waited for an election causes no long pause.
    long pause = pauses ? 2 * Math.min(roundTrip, last.roundTripNanos()) : 0;
    streaks.put(key, new Streak(to, wins, firstPause, roundTrip, nowNanos + pause));
    if (streaks.size() > MAX_KEYS) {
      streaks.remove(streaks.keySet().iterator().next());
    }
  }
}
