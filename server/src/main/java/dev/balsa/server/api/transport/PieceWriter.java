package dev.balsa.server.api.transport;

import dev.balsa.server.api.wire.MessageMarshallers;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.List;

/** Writes the pieces of a gRPC message as the DATA frames of one stream. */
record PieceWriter(FastResponseWriter responses, Http2Stream stream) {

  /** A client that takes this much of a message is reading, however large the message is. */
  private static final int PROGRESS_BYTES = 32 << 10;

  /** Encodes a piece; the first one with gRPC's prefix for the whole message. Any thread. */
  List<ByteBuf> pack(WireMessage piece, long offset, long size) {
    List<ByteBuf> chunks = new ArrayList<>();
    if (offset == 0) {
      chunks.add(Unpooled.buffer(GrpcFastPath.PREFIX_BYTES).writeByte(0).writeInt((int) size));
    }
    chunks.addAll(responses.pack(new MessageMarshallers.ResponseStream(piece), false));
    return chunks;
  }

  /**
   * Writes a piece. For the event loop.
   *
   * @param wanted false if the response has ended meanwhile
   * @param progressed runs whenever a part has left, before the last one
   */
  void write(List<ByteBuf> chunks, boolean wanted, Runnable progressed, Runnable sent) {
    if (wanted && FastResponseWriter.isOpen(stream)) {
      writeInParts(chunks, progressed, sent);
    } else {
      chunks.forEach(ByteBuf::release);
      sent.run();
    }
  }

  private void writeInParts(List<ByteBuf> chunks, Runnable progressed, Runnable sent) {
    int rest = sizeOf(chunks);
    if (rest <= 2 * PROGRESS_BYTES) {
      responses.write(stream, chunks, sent);
      return;
    }
    for (ByteBuf chunk : chunks) {
      while (chunk.isReadable()) {
        ByteBuf part = chunk.readRetainedSlice(Math.min(PROGRESS_BYTES, chunk.readableBytes()));
        rest -= part.readableBytes();
        responses.write(stream, List.of(part), rest == 0 ? sent : progressed);
      }
      chunk.release();
    }
  }

  /** A loop, because a stream pipeline is a measurable part of a lease renewal or an event. */
  static int sizeOf(List<ByteBuf> chunks) {
    int bytes = 0;
    for (ByteBuf chunk : chunks) {
      bytes += chunk.readableBytes();
    }
    return bytes;
  }

  /** Resets the stream, which frees its unsent frames. Any thread. */
  void reset() {
    responses.execute(List.of(), () -> responses.reset(stream));
  }
}
