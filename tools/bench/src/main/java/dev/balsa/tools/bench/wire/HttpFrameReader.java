package dev.balsa.tools.bench.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;

/** Splits incoming bytes into frames; buffers the beginning of an incomplete one. */
final class HttpFrameReader {
  interface Sink {
    void frame(ByteBuf in, int type, int flags, int streamId, int offset, int length)
        throws Http2Exception;
  }

  private final Sink sink;
  private final ByteBuf kept =
      Unpooled.buffer(HttpFrames.FRAME_HEADER_BYTES + HttpFrames.MAX_PAYLOAD_BYTES);

  HttpFrameReader(Sink sink) {
    this.sink = sink;
  }

  /** Reads the bytes and releases the buffer. */
  void read(ByteBuf in) throws Http2Exception {
    try {
      if (kept.isReadable()) {
        complete(in);
      }
      if (!kept.isReadable()) {
        frames(in);
        kept.clear();
        kept.writeBytes(in);
      }
    } finally {
      in.release();
    }
  }

  /** Completes a buffered frame with the beginning of the input. */
  private void complete(ByteBuf in) throws Http2Exception {
    fill(in, HttpFrames.FRAME_HEADER_BYTES);
    if (kept.readableBytes() >= HttpFrames.FRAME_HEADER_BYTES) {
      fill(in, HttpFrames.FRAME_HEADER_BYTES + kept.getUnsignedMedium(0));
      frames(kept);
    }
  }

  private void fill(ByteBuf in, int bytes) {
    int missing = Math.max(0, bytes - kept.readableBytes());
    kept.writeBytes(in, Math.min(missing, in.readableBytes()));
  }

  private void frames(ByteBuf in) throws Http2Exception {
    while (in.readableBytes() >= HttpFrames.FRAME_HEADER_BYTES) {
      int at = in.readerIndex();
      int length = in.getUnsignedMedium(at);
      if (in.readableBytes() < HttpFrames.FRAME_HEADER_BYTES + length) {
        return;
      }
      sink.frame(
          in,
          in.getByte(at + 3),
          in.getByte(at + 4),
          in.getInt(at + 5) & Integer.MAX_VALUE,
          at + HttpFrames.FRAME_HEADER_BYTES,
          length);
      in.skipBytes(HttpFrames.FRAME_HEADER_BYTES + length);
    }
  }

  void close() {
    kept.release();
  }
}
