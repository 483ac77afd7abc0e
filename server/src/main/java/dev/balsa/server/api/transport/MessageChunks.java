package dev.balsa.server.api.transport;

import io.grpc.Drainable;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a message of known length into buffers of at most 1 MiB: the pool would allocate larger
 * ones anew each time.
 */
final class MessageChunks extends OutputStream {

  static final int MAX_CHUNK_BYTES = 1 << 20;

  private final ByteBufAllocator allocator;
  private final List<ByteBuf> chunks = new ArrayList<>(1);
  private long left;

  private MessageChunks(ByteBufAllocator allocator, long bytes) {
    this.allocator = allocator;
    this.left = bytes;
  }

  /**
   * Splits a message into buffers.
   *
   * @param prefixed whether to start with gRPC's prefix: a compression flag of 0 and the length
   */
  static List<ByteBuf> of(InputStream message, boolean prefixed, ByteBufAllocator allocator) {
    try (message) {
      int bytes = message.available();
      int prefix = prefixed ? GrpcFastPath.PREFIX_BYTES : 0;
      MessageChunks out = new MessageChunks(allocator, (long) prefix + bytes);
      if (prefixed) {
        out.chunk().writeByte(0).writeInt(bytes);
        out.left -= prefix;
      }
      out.fill(message);
      return out.chunks;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void fill(InputStream message) throws IOException {
    boolean whole = false;
    try {
      if (message instanceof Drainable drainable) {
        drainable.drainTo(this);
      } else {
        message.transferTo(this);
      }
      whole = true;
    } finally {
      if (!whole) {
        chunks.forEach(ByteBuf::release);
      }
    }
  }

  /** The buffer to write to. */
  private ByteBuf chunk() {
    ByteBuf last = chunks.isEmpty() ? null : chunks.get(chunks.size() - 1);
    if (last == null || !last.isWritable()) {
      int bytes = (int) Math.min(MAX_CHUNK_BYTES, left);
      last = allocator.buffer(bytes, bytes);
      chunks.add(last);
    }
    return last;
  }

  @Override
  public void write(int octet) {
    chunk().writeByte(octet);
    left--;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    int written = 0;
    while (written < length) {
      ByteBuf chunk = chunk();
      int count = Math.min(length - written, chunk.writableBytes());
      chunk.writeBytes(bytes, offset + written, count);
      written += count;
      left -= count;
    }
  }
}
