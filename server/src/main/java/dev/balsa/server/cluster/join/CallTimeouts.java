package dev.balsa.server.cluster.join;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How long to wait for each address, by the outcome of its last call. A dead address and a slow one
 * look alike until the slow one answers. So every call is long, but only a late answer makes a
 * survey wait longer for the next. Agent only.
 */
final class CallTimeouts {

  /** The wait for an address that was not late. */
  private static final long USUAL_MILLIS = 2_000;

  /** A call that takes this long is late. It is also the wait for a silent address. */
  private static final long LATE_MILLIS = USUAL_MILLIS / 2;

  private static final int MAX_ADDRESSES = 1_024;

  /** The shortest wait for a slow address. */
  private final long longMillis;

  private final long callMillis;

  /** The waits for the addresses whose last call was late, the oldest first. */
  private final Map<String, Long> late = new LinkedHashMap<>();

  CallTimeouts(JoinConfig config) {
    longMillis = config.scaledMillis(USUAL_MILLIS);
    callMillis = config.callMillis(USUAL_MILLIS);
  }

  /** The timeout of a survey's call. */
  long callMillis() {
    return callMillis;
  }

  /**
   * How long the survey waits for that call.
   *
   * @param patient whether every address may be slow
   */
  long waitMillis(String url, boolean patient) {
    return Math.max(late.getOrDefault(url, USUAL_MILLIS), patient ? longMillis : 0);
  }

  /** Notes that a survey has ended before its call did. An earlier call may have been answered. */
  void noteSilence(String url) {
    if (!late.containsKey(url)) {
      note(url, false, Long.MAX_VALUE);
    }
  }

  /** Notes how a survey's call has ended, which may be after the survey. */
  void note(String url, boolean answered, long tookNanos) {
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(tookNanos);
    late.remove(url);
    if (tookMillis >= LATE_MILLIS) {
      late.put(url, answered ? Math.max(longMillis, 2 * tookMillis) : LATE_MILLIS);
    }
    if (late.size() > MAX_ADDRESSES) {
      late.remove(late.keySet().iterator().next());
    }
  }
}
