package dev.balsa.tools.bench.wire;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Collection;

/**
 * Queues outgoing messages within the peer's flow-control windows (RFC 9113 section 5.2). Messages
 * that do not fit wait in order; the queue never holds more than the messages of the calls in
 * flight.
 */
final class SendQueue {
  private record Waiting(Stream stream, int streamId, ByteBuf bytes, boolean end) {
    boolean isOver() {
      return stream.id != streamId;
    }
  }

  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long windowBytes = HttpFrames.DEFAULT_WINDOW_BYTES;
  private int initialWindowBytes = HttpFrames.DEFAULT_WINDOW_BYTES;

  int initialWindowBytes() {
    return initialWindowBytes;
  }

  void send(ByteBuf out, Stream stream, byte[] message, boolean end) {
    int size = MessageReader.PREFIX_BYTES + message.length;
    if (waiting.isEmpty()
        && size <= HttpFrames.MAX_PAYLOAD_BYTES
        && size <= windowBytes
        && size <= stream.sendWindowBytes) {
      frameHeader(out, stream, size, end);
      out.writeByte(0).writeInt(message.length).writeBytes(message);
      return;
    }
    ByteBuf bytes = Unpooled.buffer(size, size);
    bytes.writeByte(0).writeInt(message.length).writeBytes(message);
    waiting.add(new Waiting(stream, stream.id, bytes, end));
    drain(out);
  }

  private void frameHeader(ByteBuf out, Stream stream, int size, boolean end) {
    HttpFrames.header(out, size, HttpFrames.DATA, end ? HttpFrames.END_STREAM : 0, stream.id);
    windowBytes -= size;
    stream.sendWindowBytes -= size;
  }

  private void drain(ByteBuf out) {
    while (!waiting.isEmpty()) {
      Waiting first = waiting.peek();
      if (first.isOver()) {
        waiting.remove();
        continue;
      }
      long window = Math.min(windowBytes, first.stream().sendWindowBytes);
      int left = first.bytes().readableBytes();
      int size = (int) Math.min(Math.min(window, left), HttpFrames.MAX_PAYLOAD_BYTES);
      if (size <= 0) {
        return;
      }
      frameHeader(out, first.stream(), size, first.end() && size == left);
      out.writeBytes(first.bytes(), size);
      if (size == left) {
        waiting.remove();
      }
    }
  }

  /** Handles WINDOW_UPDATE for one stream, or for the connection if the stream number is 0. */
  void widen(ByteBuf out, int streamId, Stream stream, int bytes) {
    if (streamId == 0) {
      windowBytes += bytes;
    } else if (stream != null) {
      stream.sendWindowBytes += bytes;
    }
    drain(out);
  }

  /** Handles the peer's SETTINGS_INITIAL_WINDOW_SIZE, which also adjusts open streams. */
  void initialWindow(int bytes, Collection<Stream> open) {
    for (Stream stream : open) {
      stream.sendWindowBytes += bytes - initialWindowBytes;
    }
    initialWindowBytes = bytes;
  }
}
