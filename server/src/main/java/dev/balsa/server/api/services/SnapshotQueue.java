package dev.balsa.server.api.services;

import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.FairSemaphore;
import dev.balsa.server.api.calls.PiecewiseResponses;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.function.Consumer;

/** Lets a limited number of clients save a snapshot at once; the others wait. Thread-safe. */
final class SnapshotQueue {
  /** What a snapshot under way takes, also while its client does not read. */
  private static final int SNAPSHOT_BYTES = 1 << 20;

  private final ApiContext context;
  private final FairSemaphore running;

  SnapshotQueue(ApiContext context) {
    this.context = context;
    this.running = new FairSemaphore(context.memory().plan().maxSnapshots());
  }

  /**
   * @param onReady accepts the action to run each time that the client can take more
   */
  void add(StreamCall call, Consumer<Runnable> onReady) {
    FairSemaphore.Permit permit = running.permit(1);
    long sinceNanos = context.clock().nanoTime();
    // The others may never be read, and another member may have room.
    PiecewiseResponses.Holder timeout =
        nowNanos -> {
          if (nowNanos - sinceNanos >= PiecewiseResponses.STALL_NANOS) {
            call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
          }
        };
    context.piecewise().add(timeout);
    call.onEnd(
        () -> {
          context.piecewise().remove(timeout);
          permit.release();
        });
    permit.acquire(
        () -> {
          context.piecewise().remove(timeout);
          start(call, onReady);
        });
  }

  private void start(StreamCall call, Consumer<Runnable> onReady) {
    context.memory().addOverhead(SNAPSHOT_BYTES);
    call.onEnd(() -> context.memory().addOverhead(-SNAPSHOT_BYTES));
    try {
      SnapshotStream stream = SnapshotStream.start(context, call);
      onReady.accept(stream::proceed);
      stream.proceed(); // the transport may have become ready in between
    } catch (RuntimeException e) {
      call.end(StatusMapper.of(e));
    }
  }
}
