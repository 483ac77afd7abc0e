package dev.balsa.server.api.calls;

import dev.balsa.server.api.wire.ResponseSink;
import io.grpc.ServerCall;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * What the response of one call counts towards the {@link UnreadResponseLimit} of its connection.
 * Thread-safe.
 */
final class ResponseRoom {

  private static final AtomicLongFieldUpdater<ResponseRoom> BYTES =
      AtomicLongFieldUpdater.newUpdater(ResponseRoom.class, "bytes");

  /** The value of {@link #bytes} when the response is no longer in memory. */
  private static final long OVER = -1;

  private final UnreadResponseLimit limit;
  private final boolean asJson;
  private volatile long bytes;

  /** Null unless the call has waited for its client to read responses. */
  private volatile UnreadResponseLimit.Waiter waiter;

  /** Ends the watch for a stalled client; null unless the transport has kept the response. */
  private volatile Runnable unwatch;

  /**
   * @param limit null if responses are not queued at the connection
   */
  ResponseRoom(UnreadResponseLimit limit, boolean asJson) {
    this.asJson = asJson;
    this.limit = limit;
  }

  UnreadResponseLimit limit() {
    return limit;
  }

  /**
   * Counts a response in place of the room that the call has had; false if it does not fit.
   *
   * @param executed whether it belongs to a write, which may exceed the limit
   */
  boolean take(long messageBytes, boolean executed) {
    long responseBytes = counted(messageBytes);
    if (limit == null || responseBytes < UnreadResponseLimit.COUNTED_BYTES) {
      return true;
    }
    long before = bytes;
    if (before > 0 && BYTES.compareAndSet(this, before, 0)) {
      limit.remove(before);
    }
    boolean fits = executed ? limit.addExecuted(responseBytes) : limit.add(responseBytes);
    if (fits) {
      own(responseBytes);
    }
    return fits;
  }

  /** Gives back the room beyond what a response of this size needs. */
  void shrink(long messageBytes) {
    long before = bytes;
    long after = counted(messageBytes);
    if (after < before && BYTES.compareAndSet(this, before, after)) {
      limit.remove(before - after);
    }
  }

  /** Runs a step when a response of this size has room, which is then reserved for it. */
  void await(long messageBytes, Runnable step) {
    long responseBytes = counted(messageBytes);
    UnreadResponseLimit.Waiter next =
        new UnreadResponseLimit.Waiter(
            responseBytes,
            () -> {
              own(responseBytes);
              step.run();
            });
    waiter = next;
    limit.await(next);
  }

  private long counted(long messageBytes) {
    return asJson ? UnreadResponseLimit.jsonBytes(messageBytes) : messageBytes;
  }

  /** Takes over bytes that the limit has counted, until the call is completed. */
  private void own(long counted) {
    if (!BYTES.compareAndSet(this, 0, counted)) {
      limit.remove(counted); // the call was cancelled or has been answered
    }
  }

  /** The call is closed. What its transport still has is given up if the client stalls. */
  void closed(ServerCall<?, ?> call) {
    if (bytes > 0 && call instanceof ResponseSink sink) {
      unwatch =
          limit.watch(
              sink::progress, SocketProgress.of(call.getAttributes()), () -> giveUp(call, sink));
      if (bytes == OVER) {
        unwatch.run();
      }
    }
  }

  private void giveUp(ServerCall<?, ?> call, ResponseSink sink) {
    PiecewiseSender.logStall(call, bytes);
    sink.reset();
    release(); // grpc-java does not notice that its stream was reset
  }

  /** The transport holds no data of the call any more. */
  void release() {
    if (limit != null) {
      UnreadResponseLimit.Waiter waiting = waiter;
      if (waiting != null) {
        limit.cancel(waiting);
      }
      long counted = BYTES.getAndSet(this, OVER);
      if (counted > 0) {
        limit.remove(counted);
      }
      Runnable watched = unwatch;
      if (watched != null) {
        watched.run();
      }
    }
  }
}
