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
   */
  void write(List<ByteBuf> chunks, boolean wanted, Runnable sent) {
    if (wanted && FastResponseWriter.isOpen(stream)) {
      responses.write(stream, chunks, sent);
    } else {
      chunks.forEach(ByteBuf::release);
      sent.run();
    }
  }

  /** Resets the stream, which frees its unsent frames. Any thread. */
  void reset() {
    responses.execute(List.of(), () -> responses.reset(stream));
  }
}
