package dev.balsa.server.api.top;

import java.util.ArrayDeque;
import java.util.List;

/**
 * The latest sampled calls, in bounded memory. The sketches of {@link UsageMeter} rank keys and
 * clients separately; only the calls themselves show which client used which key. Not thread-safe.
 */
final class RecentCalls {

  /** About a thousand calls with short keys, which are a second or two under full load. */
  private static final int MAX_BYTES = 512 << 10;

  private static final int CALL_BYTES = 200;

  private final ArrayDeque<MeasuredCall> calls = new ArrayDeque<>();
  private long bytes;
  private long completeSinceNanos;

  RecentCalls(long nowNanos) {
    this.completeSinceNanos = nowNanos;
  }

  void add(MeasuredCall call) {
    calls.add(call);
    bytes += sizeOf(call);
    while (bytes > MAX_BYTES) {
      MeasuredCall oldest = calls.remove();
      bytes -= sizeOf(oldest);
      completeSinceNanos = oldest.endedNanos();
    }
  }

  private static int sizeOf(MeasuredCall call) {
    return CALL_BYTES + call.names().sizeBytes();
  }

  /** The time since which all sampled calls are still kept. */
  long completeSinceNanos() {
    return completeSinceNanos;
  }

  List<MeasuredCall> toList() {
    return List.copyOf(calls);
  }
}
