package dev.balsa.server.cluster.peer;

/**
 * Timeouts between members. Ticks are those of {@link PeerTransport#tick}.
 *
 * @param electionTicks the election timeout
 * @param timeoutTicks ticks of silence after which a connection counts as dead and is replaced:
 *     five election timeouts, as in etcd. On an overloaded machine a member may not answer for
 *     several of them. A new connection would cost it even more time, and messages would be lost
 * @param bulkTimeoutTicks the same for the stream that carries entries, where pings wait behind
 *     data and signs of progress are rarer
 * @param electionMillis the election timeout, and at least half a second
 * @param callTimeoutNanos timeout of a unary call to another member
 */
public record PeerTiming(
    int electionTicks,
    int timeoutTicks,
    int bulkTimeoutTicks,
    int electionMillis,
    long callTimeoutNanos) {

  private static final int TIMEOUT_FACTOR = 5;
  private static final long NANOS_PER_MILLI = 1_000_000L;
  private static final long BULK_TIMEOUT_NANOS = 10_000_000_000L;
  private static final int MIN_ELECTION_MILLIS = 500;
  private static final int CONNECT_MARGIN_MILLIS = 1_000;

  /**
   * Derives the timeouts from those of consensus.
   *
   * @param tickNanos the length of a tick
   * @param electionTicks the election timeout
   * @param callTimeoutNanos timeout of a unary call to another member
   */
  public static PeerTiming of(long tickNanos, int electionTicks, long callTimeoutNanos) {
    long electionNanos = tickNanos * electionTicks;
    return new PeerTiming(
        electionTicks,
        TIMEOUT_FACTOR * electionTicks,
        (int) Math.max((long) TIMEOUT_FACTOR * electionTicks, BULK_TIMEOUT_NANOS / tickNanos),
        (int) Math.max(MIN_ELECTION_MILLIS, electionNanos / NANOS_PER_MILLI),
        callTimeoutNanos);
  }

  /**
   * The timeout of TCP's handshake, as in etcd. A member can follow a leader over a link that is
   * too slow for elections. With a longer timeout, TCP's backoff would delay a reconnection.
   */
  public int connectMillis() {
    return electionMillis + CONNECT_MARGIN_MILLIS;
  }
}
