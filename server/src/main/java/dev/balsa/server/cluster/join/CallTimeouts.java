package dev.balsa.server.cluster.join;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How long to wait for each address, by the outcome of its last call. A dead address and a slow one
 * look alike until the slow one answers. So a silent address gets a long call that no survey waits
 * for, and only an answer earns it a longer wait. Agent only.
 */
final class CallTimeouts {

  /** With the default election timeout. A call opens a connection: up to four round trips. */
  private static final long USUAL_MILLIS = 2_000;

  /** A call gives up on connecting after half of its time. */
  private static final long LATE_MILLIS = USUAL_MILLIS / 2;

  private static final int MAX_ADDRESSES = 1_024;

  private enum Lateness {
    SILENT,
    SLOW
  }

  private final long longMillis;

  /** The addresses whose last call was late, the oldest first. */
  private final Map<String, Lateness> late = new LinkedHashMap<>();

  CallTimeouts(JoinConfig config) {
    longMillis = config.scaledMillis(USUAL_MILLIS);
  }

  /** The timeout for a call to a slow address. */
  long longMillis() {
    return longMillis;
  }

  /** The timeout of a survey's call. */
  long callMillis(String url) {
    return late.containsKey(url) ? longMillis : USUAL_MILLIS;
  }

  /** How long the survey waits for that call. */
  long waitMillis(String url) {
    return late.get(url) == Lateness.SILENT ? LATE_MILLIS : callMillis(url);
  }

  /** Notes that a survey has ended before its call did. An earlier call may have been answered. */
  void noteSilence(String url) {
    if (late.get(url) != Lateness.SLOW) {
      note(url, false, Long.MAX_VALUE);
    }
  }

  /** Notes how a survey's call has ended, which may be after the survey. */
  void note(String url, boolean answered, long tookNanos) {
    late.remove(url);
    if (tookNanos >= TimeUnit.MILLISECONDS.toNanos(LATE_MILLIS)) {
      late.put(url, answered ? Lateness.SLOW : Lateness.SILENT);
    }
    if (late.size() > MAX_ADDRESSES) {
      late.remove(late.keySet().iterator().next());
    }
  }
}
