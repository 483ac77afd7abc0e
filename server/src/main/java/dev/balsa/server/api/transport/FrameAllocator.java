package dev.balsa.server.api.transport;

import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.buffer.AbstractByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledHeapByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledUnsafeHeapByteBuf;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import java.util.function.BiConsumer;

/**
 * Allocates the small buffers of HTTP/2 on the heap, and all others from the pool or from the
 * {@link SpareBuffers}.
 *
 * <p>Each response needs half a dozen buffers of a few dozen bytes: the heads of its frames, its
 * header blocks and often its message. {@link FrameGatherer} copies and releases them before the
 * flush, and for such a short life the young generation is cheaper than a pool with its counters,
 * queues and cold memory.
 */
final class FrameAllocator extends AbstractByteBufAllocator {

  /** The size of Netty's buffer for a header block of unknown length. */
  static final int MAX_HEAP_BYTES = 256;

  /** False unless a JVM option enables it. */
  private static final boolean UNSAFE = PlatformDependent.hasUnsafe();

  private static final Log LOG = Log.of(FrameAllocator.class);

  @SuppressWarnings("UnnecessaryLambda") // has to exist before the heap is full
  private static final BiConsumer<Log, Throwable> WARN =
      (log, error) -> log.warn("no memory for a buffer of a client's connection", error);

  private final ByteBufAllocator pool;
  private final SpareBuffers spares;
  private volatile boolean warned;

  FrameAllocator(ByteBufAllocator pool, SpareBuffers spares) {
    super(true);
    this.pool = pool;
    this.spares = spares;
  }

  @Override
  public ByteBuf buffer() {
    return buffer(MAX_HEAP_BYTES);
  }

  @Override
  public ByteBuf buffer(int initialBytes) {
    return buffer(initialBytes, Integer.MAX_VALUE);
  }

  @Override
  public ByteBuf buffer(int initialBytes, int maxBytes) {
    try {
      return allocate(initialBytes, maxBytes);
    } catch (OutOfMemoryError e) {
      throw logged(e);
    }
  }

  private ByteBuf allocate(int initialBytes, int maxBytes) {
    if (initialBytes > MAX_HEAP_BYTES) {
      ByteBuf spare = initialBytes == maxBytes ? spares.borrow(maxBytes) : null;
      return spare != null ? spare : pool.buffer(initialBytes, maxBytes);
    }
    return UNSAFE
        ? new UnpooledUnsafeHeapByteBuf(this, initialBytes, maxBytes)
        : new UnpooledHeapByteBuf(this, initialBytes, maxBytes);
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialBytes, int maxBytes) {
    try {
      return pool.heapBuffer(initialBytes, maxBytes);
    } catch (OutOfMemoryError e) {
      throw logged(e);
    }
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialBytes, int maxBytes) {
    try {
      return pool.directBuffer(initialBytes, maxBytes);
    } catch (OutOfMemoryError e) {
      throw logged(e);
    }
  }

  /** Netty's frame writer catches the error, and gRPC then closes the connection in silence. */
  private OutOfMemoryError logged(OutOfMemoryError error) {
    if (!warned) {
      warned = true;
      HeapProbe.handle(WARN, LOG, error);
    }
    return error;
  }

  @Override
  public boolean isDirectBufferPooled() {
    return pool.isDirectBufferPooled();
  }
}
