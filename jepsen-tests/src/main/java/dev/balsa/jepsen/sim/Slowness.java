package dev.balsa.jepsen.sim;

import java.util.Locale;

/**
 * How slow the links, disks and processors of a {@link SlowRun} are.
 *
 * @param roundTripNanos added to each round trip between two members
 * @param syncNanos added to each write to the log of a slow disk
 * @param disks whose disks are slow
 * @param throttled whether each process runs for only a fifth of every 100 ms, like a container
 *     with a fifth of a core
 * @param dnsNanos added to each answer from DNS
 */
record Slowness(
    long roundTripNanos, long syncNanos, Disks disks, boolean throttled, long dnsNanos) {

  private static final long MILLI = 1_000_000L;

  /** How long a resolver takes whose first server is down. */
  static final long FALLBACK_DNS_NANOS = 5_050 * MILLI;

  private static final long PERIOD_NANOS = 100 * MILLI;
  private static final long QUOTA_NANOS = PERIOD_NANOS / 5;

  /** The members with a slow disk; one member is chosen by its role once the cluster has formed. */
  enum Disks {
    LEADER,
    FOLLOWER,
    ALL
  }

  /** Half of the values are the worst ones, because most limits only show there. */
  static Slowness draw(long seed) {
    SimRandom random = SimRandom.of(seed, "slowness");
    int kinds = (int) random.between(1, 7);
    long roundTripMillis = random.nextBoolean() ? 1_400 : random.logBetween(50, 1_400);
    long syncMillis = random.nextBoolean() ? 4_000 : random.logBetween(100, 4_000);
    return new Slowness(
        (kinds & 1) == 0 ? 0 : roundTripMillis * MILLI,
        (kinds & 2) == 0 ? 0 : syncMillis * MILLI,
        Disks.values()[random.nextInt(Disks.values().length)],
        (kinds & 4) != 0,
        random.oneIn(4) ? FALLBACK_DNS_NANOS : 0);
  }

  /**
   * A short election timeout for these delays, at least the default. A vote takes a round trip and
   * two syncs, and a new connection takes up to four round trips.
   */
  long electionMillis() {
    long roundTrip = roundTripNanos + (throttled ? 2 * PERIOD_NANOS : 0);
    return Math.max(1_000, (4 * roundTrip + 5 * syncNanos / 2) / MILLI);
  }

  /** The first moment from {@code atNanos} on at which the process at that place runs. */
  long runsAt(int place, long atNanos) {
    long inPeriod = (atNanos + place * (QUOTA_NANOS + 3 * MILLI)) % PERIOD_NANOS;
    return throttled && inPeriod >= QUOTA_NANOS ? atNanos + PERIOD_NANOS - inPeriod : atNanos;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "round trips of %d ms, syncs of %d ms on %s, %s, DNS after %d ms, election timeout %d ms",
        roundTripNanos / MILLI,
        syncNanos / MILLI,
        disks.name().toLowerCase(Locale.ROOT),
        throttled ? "a fifth of a core" : "whole cores",
        dnsNanos / MILLI,
        electionMillis());
  }
}
