package dev.balsa.server.storage.backup;

/**
 * Limits the CPU time of background work, so that it does not delay client requests.
 *
 * <pre>
 *  |work|work|work|---- rest ----|work|work|work|---- rest ----|
 * </pre>
 *
 * <p>A thread that reads the whole state occupies a CPU for that time, and on a small machine all
 * calls would wait behind it. The rest is as long as the time that the work really took: where CPUs
 * are busy, steps take longer, and so do the pauses. Used by one thread at a time.
 */
public final class BackgroundThrottle {

  /** Shorter rests are accumulated, because waking a thread has a cost too. */
  static final long MIN_PAUSE_NANOS = 1_000_000L;

  /** Maximum length of a rest. */
  static final long MAX_PAUSE_NANOS = 100_000_000L;

  private long owedNanos;

  /**
   * Records a step of work.
   *
   * @return how long to rest before the next step; 0 to continue at once
   */
  public long worked(long nanos) {
    owedNanos += nanos;
    if (owedNanos < MIN_PAUSE_NANOS) {
      return 0;
    }
    long pause = Math.min(owedNanos, MAX_PAUSE_NANOS);
    owedNanos = 0;
    return pause;
  }
}
