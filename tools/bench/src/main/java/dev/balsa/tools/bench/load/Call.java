package dev.balsa.tools.bench.load;

import dev.balsa.tools.bench.wire.Connection;
import dev.balsa.tools.bench.wire.Status;
import dev.balsa.tools.bench.wire.Stream;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;

/** A request slot: sends a request, receives the answer, sends the next. */
public abstract class Call extends Stream {
  /** The status for an answer of the wrong kind; gRPC's own codes are not negative. */
  static final Status UNEXPECTED_RESPONSE =
      new Status(
          -1,
          "unexpected response: do --keys, --key-size and --value-size match those of \"fill\"?");

  private ConnectionLoad lane;
  private long dueNanos;
  private boolean expected;

  protected Call() {}

  final void join(ConnectionLoad newLane) {
    lane = newLane;
  }

  /** Sends the next request; its latency counts from the given time. */
  final void fire(long newDueNanos) {
    dueNanos = newDueNanos;
    expected = false;
    sendRequest(lane.connection());
  }

  /** The time at which the current request was due. */
  protected final long dueNanos() {
    return dueNanos;
  }

  protected abstract void sendRequest(Connection connection);

  /** Validates an answer; false if it does not match the request. */
  protected abstract boolean answered(ByteBuf in, int offset, int length);

  @Override
  protected void onMessage(ByteBuf in, int offset, int length) {
    expected = answered(in, offset, length);
  }

  @Override
  protected void onClose(Status status) {
    finished(status.isOk() && !expected ? UNEXPECTED_RESPONSE : status);
  }

  /** Completes the request; the {@link ConnectionLoad} decides when this slot sends again. */
  protected final void finished(Status status) {
    lane.finished(this, dueNanos, status);
  }
}
