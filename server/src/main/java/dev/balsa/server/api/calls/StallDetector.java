package dev.balsa.server.api.calls;

import dev.balsa.server.api.wire.PieceSink;
import io.grpc.ServerCall;

/** Notices that the client of a call has stopped reading. Thread-safe. */
final class StallDetector {
  private final ServerCall<?, ?> call;
  private long progress;
  private long sinceNanos;

  StallDetector(ServerCall<?, ?> call) {
    this.call = call;
  }

  /** The call begins to wait for its client. */
  synchronized void restart(long nowNanos) {
    progress = progress();
    sinceNanos = nowNanos;
  }

  synchronized boolean hasStalled(long nowNanos) {
    boolean silent =
        nowNanos - sinceNanos >= PiecewiseResponses.STALL_NANOS
            && !SocketProgress.of(call.getAttributes()).isDraining(PiecewiseResponses.STALL_NANOS);
    if (progress != progress()) { // after the socket, which may have just taken what was waiting
      restart(nowNanos);
      return false;
    }
    return silent;
  }

  private long progress() {
    return call instanceof PieceSink sink ? sink.progress() : 0;
  }
}
