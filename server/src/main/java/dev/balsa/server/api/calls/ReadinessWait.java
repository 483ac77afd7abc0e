package dev.balsa.server.api.calls;

import io.grpc.Status;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Waits between two messages that hold a revision of the store until their stream is ready, and
 * ends the stream if its client has stalled. Thread-safe.
 */
public final class ReadinessWait implements PiecewiseResponses.Holder {
  private final PiecewiseResponses shared;
  private final StreamCall call;
  private final AtomicReference<Runnable> next = new AtomicReference<>();
  private volatile long sinceNanos;

  public ReadinessWait(PiecewiseResponses shared, StreamCall call) {
    this.shared = shared;
    this.call = call;
  }

  /** Runs a step once the stream is ready or has ended. One step waits at a time. */
  public void then(Runnable step) {
    sinceNanos = shared.now();
    shared.add(this);
    next.set(step);
    check();
  }

  /** To be called when the stream may be ready, and when it has ended. */
  public void check() {
    if (next.get() != null && (call.isReady() || call.isEnded())) {
      Runnable step = next.getAndSet(null);
      if (step != null) {
        shared.remove(this);
        step.run();
      }
    }
  }

  @Override
  public void checkStall(long nowNanos) {
    if (nowNanos - sinceNanos >= PiecewiseResponses.STALL_NANOS) {
      // With this code, a client that wakes up resumes its watchers.
      call.end(Status.UNAVAILABLE.withDescription(StatusMapper.STALLED.getDescription()));
    }
    check();
  }
}
