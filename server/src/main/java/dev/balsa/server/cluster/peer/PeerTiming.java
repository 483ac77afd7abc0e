package dev.balsa.server.cluster.peer;

/**
 * Timeouts between members. Ticks are those of {@link PeerTransport#tick}.
 *
 * @param electionTicks the election timeout
 * @param timeoutTicks ticks of silence after which a connection counts as dead and is replaced:
 *     five election timeouts, as in etcd. On an overloaded machine a member may not answer for
 *     several of them. A new connection would cost it even more time, and messages would be lost
 * @param bulkTimeoutTicks the same for the stream that carries entries, where a large entry on a
 *     slow network may take longer
 * @param connectMillis connect timeout: an election timeout, so that members connect over every
 *     link on which they could elect a leader
 * @param callTimeoutNanos timeout of a unary call to another member
 */
public record PeerTiming(
    int electionTicks,
    int timeoutTicks,
    int bulkTimeoutTicks,
    int connectMillis,
    long callTimeoutNanos) {

  private static final int TIMEOUT_FACTOR = 5;
  private static final long NANOS_PER_MILLI = 1_000_000L;
  private static final long BULK_TIMEOUT_NANOS = 10_000_000_000L;
  private static final int MIN_CONNECT_MILLIS = 500;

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
        (int) Math.max(MIN_CONNECT_MILLIS, electionNanos / NANOS_PER_MILLI),
        callTimeoutNanos);
  }
}
