package dev.balsa.server.api.calls;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Waits between two messages that hold a revision of the store until their stream is ready, and
 * ends the stream if its client has stalled. Thread-safe.
 */
public final class ReadinessWait implements PiecewiseResponses.Holder {
  private final PiecewiseResponses shared;
  private final StreamCall call;
  private final AtomicReference<Runnable> next = new AtomicReference<>();
  private final StallDetector stall;

  public ReadinessWait(PiecewiseResponses shared, StreamCall call) {
    this.shared = shared;
    this.call = call;
    this.stall = call.newStallDetector();
  }

  /** Runs a step once the stream is ready or has ended. One step waits at a time. */
  public void then(Runnable step) {
    stall.restart(shared.now());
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
    if (stall.hasStalled(nowNanos)) {
      call.end(StatusMapper.STALLED);
    }
    check();
  }
}
