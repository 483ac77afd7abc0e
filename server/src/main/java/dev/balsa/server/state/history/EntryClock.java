package dev.balsa.server.state.history;

import dev.balsa.server.platform.env.Clock;
import java.util.function.Predicate;

/**
 * Adds the time to the first entry of each second and of each term. Used by the leader's node agent
 * only.
 */
public final class EntryClock {

  private static final long MILLIS_PER_SECOND = 1_000;

  private final Clock clock;
  private final Predicate<byte[]> startsTimes;
  private boolean tells;
  private long term;
  private long second;

  /**
   * @param tells whether this log may contain times; a log shared with etcd members has only what
   *     etcd writes
   */
  public EntryClock(Clock clock, boolean tells) {
    this(clock, data -> tells);
  }

  /**
   * @param startsTimes whether the log may contain times from an entry with this data on
   */
  public EntryClock(Clock clock, Predicate<byte[]> startsTimes) {
    this.clock = clock;
    this.startsTimes = startsTimes;
  }

  /** Returns the data of a client's request as it goes into the log, with the time if it is due. */
  public byte[] timed(byte[] data, long inTerm) {
    tells = tells || startsTimes.test(data);
    if (!tells || data.length == 0) {
      return data;
    }
    long now = clock.wallMillis() / MILLIS_PER_SECOND;
    // A request that was returned by another leader has that leader's time.
    if (now == second && inTerm == term && EntryTime.of(data) == 0) {
      return data;
    }
    second = now;
    term = inTerm;
    return EntryTime.with(data, now);
  }

  /** Notes that the last data did not get into the log, so the next entry gets the time again. */
  public void wasRefused() {
    second = 0;
  }
}
