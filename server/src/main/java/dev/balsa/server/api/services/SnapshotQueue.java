package dev.balsa.server.api.services;

import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.FairSemaphore;
import dev.balsa.server.api.calls.PiecewiseResponses;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Lets a limited number of clients save a snapshot at once; the others wait. Thread-safe. */
final class SnapshotQueue {
  private static final Log LOG = Log.of(SnapshotQueue.class);

  /** What a snapshot under way takes, also while its client does not read. */
  private static final int SNAPSHOT_BYTES = 1 << 20;

  private final ApiContext context;
  private final FairSemaphore running;

  SnapshotQueue(ApiContext context) {
    this.context = context;
    this.running = new FairSemaphore(context.memory().plan().maxSnapshots());
  }

  /**
   * Sends a snapshot once this member has every write that was acknowledged before the call.
   *
   * @param onlyCurrent whether the call fails if no quorum confirms that
   * @param onReady accepts the action to run each time that the client can take more
   */
  void add(
      StreamCall call, BooleanSupplier permitted, boolean onlyCurrent, Consumer<Runnable> onReady) {
    Runnable step = () -> enqueue(call, permitted, onReady);
    // Not on the thread of consensus, and if possible not behind other calls' background work.
    Runnable enqueue =
        () -> {
          if (!call.loop().runLater(step, 0) && !context.background().execute(step)) {
            call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
          }
        };
    Consumer<EtcdError> unconfirmed =
        error -> {
          if (onlyCurrent) {
            call.fail(error);
          } else {
            LOG.warn(
                "sending a snapshot that may be old: no quorum confirms that it is current",
                "error",
                error.text());
            enqueue.run();
          }
        };
    if (onlyCurrent || context.cluster().status().hasLeader()) {
      context.reads().linearize(ReadReply.ofHealthCheck(_ -> enqueue.run(), unconfirmed));
    } else {
      unconfirmed.accept(EtcdError.NO_LEADER);
    }
  }

  private void enqueue(StreamCall call, BooleanSupplier permitted, Consumer<Runnable> onReady) {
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
    AtomicBoolean waiting = new AtomicBoolean(true);
    call.onEnd(
        () -> {
          context.piecewise().remove(timeout);
          if (waiting.getAndSet(false)) {
            permit.release();
          }
        });
    permit.acquire(
        () -> {
          context.piecewise().remove(timeout);
          if (waiting.getAndSet(false)) {
            start(call, permitted, onReady, permit);
          }
        });
  }

  /** A stream takes heap until it has closed, which can be long after its call has ended. */
  private void start(
      StreamCall call,
      BooleanSupplier permitted,
      Consumer<Runnable> onReady,
      FairSemaphore.Permit permit) {
    context.memory().addOverhead(SNAPSHOT_BYTES);
    Runnable release =
        () -> {
          context.memory().addOverhead(-SNAPSHOT_BYTES);
          permit.release();
        };
    SnapshotStream stream = null;
    try {
      stream = new SnapshotStream(context, call, permitted, release);
      stream.start();
      onReady.accept(stream::proceed);
      stream.proceed(); // the transport may have become ready in between
    } catch (RuntimeException e) {
      call.end(StatusMapper.of(e));
    } finally {
      if (stream == null) {
        release.run();
      }
    }
  }
}
