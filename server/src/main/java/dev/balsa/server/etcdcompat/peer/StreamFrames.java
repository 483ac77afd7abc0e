package dev.balsa.server.etcdcompat.peer;

import dev.balsa.raft.Message;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.util.List;

/** The framing of messages in an endless stream. */
interface StreamFrames {

  /** Maximum size of a message, as in etcd. */
  int MAX_BYTES = 512 << 20;

  /** Writes a keep-alive. */
  void writeAlive(ByteBuf out);

  /** Writes a message of a type that {@link RaftMessageCodec#knows}. */
  void write(Message message, ByteBuf out);

  /**
   * Reads one frame, which may contain no message.
   *
   * @return false if the frame is incomplete; the caller must then read it again from its start
   * @throws IOException if the frame is malformed
   */
  boolean read(ByteBuf in, List<Object> messages) throws IOException;

  /**
   * Reads {@code length | bytes}.
   *
   * @return null if the data is incomplete
   * @throws IOException if the length exceeds the maximum
   */
  static byte[] readSized(ByteBuf in) throws IOException {
    if (in.readableBytes() < Long.BYTES) {
      return null;
    }
    long length = in.readLong();
    if (length < 0 || length > MAX_BYTES) {
      throw new IOException("invalid frame size: " + Long.toUnsignedString(length) + " bytes");
    }
    if (in.readableBytes() < length) {
      return null;
    }
    byte[] bytes = new byte[(int) length];
    in.readBytes(bytes);
    return bytes;
  }

  /** Splits the body of a response into messages. */
  static final class Reader extends ByteToMessageDecoder {

    private final StreamFrames frames;

    Reader(StreamFrames frames) {
      this.frames = frames;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
        throws IOException {
      int start = in.readerIndex();
      if (!frames.read(in, out)) {
        in.readerIndex(start);
      }
    }
  }

  /**
   * Frames of the stream for all types of messages: {@code length | message}, one after another.
   */
  static final class Whole implements StreamFrames {

    /** A heartbeat without sender and receiver, with the fields that older releases require. */
    private static final byte[] ALIVE = {8, 8, 16, 0, 24, 0, 32, 0};

    @Override
    public void writeAlive(ByteBuf out) {
      out.writeLong(ALIVE.length).writeBytes(ALIVE);
    }

    @Override
    public void write(Message message, ByteBuf out) {
      byte[] bytes = RaftMessageCodec.write(message);
      out.writeLong(bytes.length).writeBytes(bytes);
    }

    @Override
    public boolean read(ByteBuf in, List<Object> messages) throws IOException {
      byte[] bytes = StreamFrames.readSized(in);
      if (bytes == null) {
        return false;
      }
      Message message = RaftMessageCodec.read(bytes);
      if (message != null) {
        messages.add(message);
      }
      return true;
    }
  }
}
