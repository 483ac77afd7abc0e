package dev.balsa.server.api.calls;

import dev.balsa.server.platform.tracing.CallTrace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * When a unary call reached each stage, to explain slow calls. Written by the threads that serve
 * the call, one after another; 0 means not reached. The last stage ends with the response, and so
 * includes the way back to the connection's event loop.
 */
final class CallStages {

  private volatile long proposedNanos;
  private volatile long committedNanos;
  private volatile long confirmedNanos;

  /** The node has proposed the command. */
  void proposed(long nanos) {
    proposedNanos = nanos;
  }

  /** A majority has the command on disk. */
  void committed(long nanos) {
    committedNanos = nanos;
  }

  /** A linearizable read knows the index that it needs, and this member has applied it. */
  void confirmed(long nanos) {
    confirmedNanos = nanos;
  }

  /** The duration of each stage, as log fields. */
  List<Object> fields(long startedNanos, long endedNanos) {
    List<Object> fields = new ArrayList<>();
    long last = startedNanos;
    last = add(fields, "queued", last, proposedNanos);
    last = add(fields, "replicated", last, committedNanos);
    if (last == committedNanos && last != 0) {
      add(fields, "applied", last, endedNanos);
    }
    if (confirmedNanos != 0) {
      last = add(fields, "confirmed", startedNanos, confirmedNanos);
      add(fields, "read", last, endedNanos);
    }
    return fields;
  }

  private static long add(List<Object> fields, String name, long from, long to) {
    if (to == 0) {
      return from;
    }
    fields.add(name);
    fields.add(Duration.ofNanos(to - from));
    return to;
  }

  /** Adds the stages to the trace, as events of its span. */
  void report(CallTrace trace, long startedNanos, long endedNanos) {
    report(trace, "proposed", startedNanos, proposedNanos);
    report(trace, "committed", startedNanos, committedNanos);
    if (committedNanos != 0) {
      report(trace, "applied", startedNanos, endedNanos);
    }
    report(trace, "confirmed", startedNanos, confirmedNanos);
  }

  private static void report(CallTrace trace, String stage, long startedNanos, long nanos) {
    if (nanos != 0) {
      trace.reached(stage, nanos - startedNanos);
    }
  }
}
