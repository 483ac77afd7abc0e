package dev.balsa.server.api.transport;

import dev.balsa.server.api.wire.WireMessage;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.List;

/**
 * A unary call: one request, one response.
 *
 * @param <Q> the type of the request
 * @param <A> the type of the response
 */
final class FastUnaryCall<Q, A> extends FastCall<Q, A> {

  private List<ByteBuf> answer = List.of();

  /** Whether a piece was written, and with it the headers. For the event loop. */
  private boolean hasPieces;

  /** Whether the trailers were written. For the event loop. */
  private boolean hasTrailers;

  FastUnaryCall(
      FastResponseWriter responses,
      Http2Stream stream,
      ServerMethodDefinition<Q, A> method,
      FastRequestHead request) {
    super(responses, stream, method, request);
  }

  /** Calls the handler with the complete request. */
  void serve(ByteBuf message) {
    if (isLate()) {
      return;
    }
    try {
      start();
      deliver(message);
      listener().onHalfClose();
    } catch (RuntimeException e) {
      abort(Status.fromThrowable(e)); // an unreadable request
    }
    limitTime();
  }

  @Override
  public void request(int messages) {
    // The only request is already here.
  }

  @Override
  public void sendMessage(A message) {
    answer = pack(getMethodDescriptor().streamResponse(message), true);
  }

  @Override
  public void sendPiece(WireMessage piece, long offset, long size, Runnable sent) {
    List<ByteBuf> chunks = pieces().pack(piece, offset, size);
    responses.execute(
        chunks,
        () -> {
          if (!hasPieces && !hasTrailers) {
            hasPieces = true;
            responses.begin(stream);
          }
          pieces().write(chunks, !hasTrailers, this::progressed, sent);
        });
  }

  /** Drops pieces that arrive from now on; returns whether any was written. For the event loop. */
  boolean endPieces() {
    hasTrailers = true;
    return hasPieces;
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (end()) {
      responses.send(this, answer, status, trailers);
    } else {
      answer.forEach(ByteBuf::release); // the call ended while the response was made
    }
  }

  @Override
  void refuse(Status status) {
    Metadata trailers = new Metadata(); // first: a call that has ended cannot be refused again
    if (end()) {
      if (listener() == null) {
        logRefusal(status);
      }
      responses.send(this, List.of(), status, trailers);
    }
  }
}
