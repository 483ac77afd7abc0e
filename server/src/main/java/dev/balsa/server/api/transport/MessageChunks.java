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

  static final int MAX_PIECE_BYTES = 1 << 20;

  private final ByteBufAllocator allocator;
  private final List<ByteBuf> pieces = new ArrayList<>(1);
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
        out.piece().writeByte(0).writeInt(bytes);
        out.left -= prefix;
      }
      out.fill(message);
      return out.pieces;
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
        pieces.forEach(ByteBuf::release);
      }
    }
  }

  /** The buffer to write to. */
  private ByteBuf piece() {
    ByteBuf last = pieces.isEmpty() ? null : pieces.get(pieces.size() - 1);
    if (last == null || !last.isWritable()) {
      int bytes = (int) Math.min(MAX_PIECE_BYTES, left);
      last = allocator.buffer(bytes, bytes);
      pieces.add(last);
    }
    return last;
  }

  @Override
  public void write(int octet) {
    piece().writeByte(octet);
    left--;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    int written = 0;
    while (written < length) {
      ByteBuf piece = piece();
      int count = Math.min(length - written, piece.writableBytes());
      piece.writeBytes(bytes, offset + written, count);
      written += count;
      left -= count;
    }
  }
}
