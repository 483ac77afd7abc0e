package dev.balsa.server.api.calls;

import dev.balsa.server.api.wire.PieceSink;
import io.grpc.ServerCall;
import java.util.function.LongSupplier;

/** Notices that the client of a call has stopped reading. Thread-safe. */
final class StallDetector {
  private final LongSupplier parts;
  private final SocketProgress socket;
  private boolean started;
  private long progress;
  private long sinceNanos;

  StallDetector(ServerCall<?, ?> call) {
    this(
        call instanceof PieceSink sink ? sink::progress : () -> 0,
        SocketProgress.of(call.getAttributes()));
  }

  /**
   * @param parts a number that changes whenever the client has taken a part of its response
   */
  StallDetector(LongSupplier parts, SocketProgress socket) {
    this.parts = parts;
    this.socket = socket;
  }

  /** The call begins to wait for its client. Without this, it begins at the first check. */
  synchronized void restart(long nowNanos) {
    started = true;
    progress = parts.getAsLong();
    sinceNanos = nowNanos;
  }

  synchronized boolean hasStalled(long nowNanos) {
    boolean silent =
        started
            && nowNanos - sinceNanos >= PiecewiseResponses.STALL_NANOS
            && !socket.isDraining(PiecewiseResponses.STALL_NANOS);
    // After the socket, which may have just taken what was waiting.
    if (!started || progress != parts.getAsLong()) {
      restart(nowNanos);
      return false;
    }
    return silent;
  }
}
