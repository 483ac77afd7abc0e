package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A few direct buffers for the pieces of large responses, which are used again and again. Netty's
 * pool frees its memory after each such response, and the page faults of the next one would take a
 * quarter of a list's CPU time. The garbage collector frees the buffers with this object.
 * Thread-safe.
 */
final class SpareBuffers {

  private static final int BUFFER_BYTES = MessageChunks.MAX_CHUNK_BYTES;

  private final long limit;

  /** This list has one reference to each buffer, and a borrower a second one. Guarded by this. */
  private final List<ByteBuf> buffers = new ArrayList<>();

  SpareBuffers(long maxBytes) {
    limit = maxBytes / BUFFER_BYTES;
  }

  /**
   * An empty buffer with exactly this capacity, which its release gives back; null if all are in
   * use, or if it would be too small or too large for one.
   */
  ByteBuf borrow(int bytes) {
    if (bytes <= LargeResponse.CHUNK_BYTES || bytes > BUFFER_BYTES) {
      return null;
    }
    synchronized (this) {
      ByteBuf free = free();
      return free == null ? null : free.retainedSlice(0, bytes).clear();
    }
  }

  private ByteBuf free() {
    for (ByteBuf buffer : buffers) {
      if (buffer.refCnt() == 1) {
        return buffer;
      }
    }
    if (buffers.size() == limit) {
      return null;
    }
    ByteBuf fresh = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(BUFFER_BYTES));
    buffers.add(fresh);
    return fresh;
  }
}
