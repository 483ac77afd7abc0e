package dev.balsa.server.state.apply;

/**
 * Chooses a revision beyond all that a lost cluster may have issued.
 *
 * <p>A backup cannot know how far its cluster got, or how often it was restored before. So the new
 * revision is the time, in ticks of ten microseconds since 2026, which pass faster than a cluster
 * writes. Until 2057 that has at most the 14 digits that Lua's JSON library writes exactly.
 *
 * <p>No member applies this rule: log entries carry its result.
 */
public final class RevisionClock {

  /** What is added to a revision where the clock is of no use. */
  public static final long MARGIN = 1_000_000_000L;

  private static final long EPOCH_MICROS = 1_767_225_600_000_000L;
  private static final long MICROS_PER_TICK = 10;
  private static final long TICKS_PER_SECOND = 100_000;

  /** A clock before April 2026 was never set. */
  private static final long MIN_TICKS = 1_000_000_000_000L;

  /** A clock after May 2057 is wrong. This leaves room for writes below the limit. */
  private static final long MAX_TICKS = 99_000_000_000_000L;

  /** Release 0.2.0 has raised revisions beyond this, to the microseconds since 1970. */
  private static final long LIMIT = 100_000_000_000_000L;

  private RevisionClock() {}

  /** The revision that follows a restore or a recovery at the given time. */
  public static long target(long revision, long wallMicros) {
    return target(revision, 0, wallMicros);
  }

  /**
   * The same with a minimum, which may lead ahead of the clock. The result then grows at half of
   * the clock's speed until that has caught up, so that a repeated restore still gets a higher one.
   *
   * @param minGain the least that is added to the revision
   * @throws ArithmeticException if the sum is too large for a revision
   */
  public static long target(long revision, long minGain, long wallMicros) {
    long now = now(revision, wallMicros);
    if (now <= revision) {
      return Math.addExact(revision, Math.max(minGain, MARGIN));
    }
    return Math.max(now, Math.addExact(revision + (now - revision) / 2, minGain));
  }

  /** Whether a restore at this time would not pass the revision by the clock alone. */
  public static boolean isAhead(long revision, long wallMicros) {
    return revision > now(revision, wallMicros);
  }

  /** The time on the scale of a revision; 0 if the clock is wrong. */
  private static long now(long revision, long wallMicros) {
    long ticks = (wallMicros - EPOCH_MICROS) / MICROS_PER_TICK;
    if (ticks < MIN_TICKS || ticks > MAX_TICKS) {
      return 0;
    }
    return revision < LIMIT ? ticks : wallMicros;
  }

  /**
   * What members that are restored separately add to their revision, without a clock. A revision
   * that is a time already gains only a second: it has to stay behind the clock.
   */
  public static long gainWithoutClock(long revision) {
    return revision > MIN_TICKS ? TICKS_PER_SECOND : MARGIN;
  }
}
