package dev.balsa.server.api.transport;

import dev.balsa.server.api.wire.ResponseSink;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;

/**
 * A unary call of grpc-java that knows its HTTP/2 stream. grpc-java itself can neither show how
 * much of a response has been read, nor take it back.
 *
 * @param <Q> the type of the request
 * @param <A> the type of the response
 */
class ResettableCall<Q, A> extends SimpleForwardingServerCall<Q, A> implements ResponseSink {
  final PieceWriter writer;
  private volatile int progress;

  ResettableCall(ServerCall<Q, A> call, PieceWriter writer) {
    super(call);
    this.writer = writer;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes it
  final void progressed() {
    progress++;
  }

  @Override
  public final long progress() {
    return progress;
  }

  @Override
  public final void reset() {
    writer.reset();
  }
}
