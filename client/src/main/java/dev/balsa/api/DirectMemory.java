package dev.balsa.api;

import io.grpc.netty.shaded.io.netty.buffer.AbstractByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.WriteBufferWaterMark;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;

/**
 * Keeps messages out of direct memory in a JVM that has less of it than heap. Balsa's limits follow
 * the heap, and {@code -XX:MaxDirectMemorySize} is 10 MB in images that Spring Boot builds. Only
 * the bytes that a socket is reading or writing are direct then. For Balsa's own packages.
 */
public final class DirectMemory {
  private DirectMemory() {}

  /** Whether this JVM has less direct memory than heap. */
  public static boolean isScarce() {
    return PlatformDependent.maxDirectMemory() < maxHeapBytes();
  }

  /** The only place where the client asks the JVM about the size of its heap. */
  public static long maxHeapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns how much of the heap is in use, garbage included. */
  public static long usedHeapBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  /** Sets up a connection that no event loop has yet. */
  public static void conserve(Channel connection) {
    if (isScarce()) {
      connection.pipeline().addFirst(new Setup());
    }
  }

  private static final class Setup extends ChannelInboundHandlerAdapter {
    private static final ByteBufAllocator ALLOCATOR = new HeapFirstAllocator();

    /** What is queued for a socket is direct. HTTP/2 queues up to 32 KiB whatever the limit is. */
    private static final WriteBufferWaterMark QUEUED = new WriteBufferWaterMark(8 << 10, 16 << 10);

    /** Runs after gRPC has set its own allocator. */
    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ctx.channel().config().setAllocator(ALLOCATOR).setWriteBufferWaterMark(QUEUED);
    }

    /** gRPC keeps the buffers that it has read until their message is complete. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      Http2ConnectionHandler http2 = ctx.pipeline().get(Http2ConnectionHandler.class);
      if (http2 != null) {
        http2.setCumulator(Setup::joinInHeap);
        ctx.pipeline().remove(this);
      }
      ctx.fireChannelRead(message);
    }

    private static ByteBuf joinInHeap(ByteBufAllocator allocator, ByteBuf rest, ByteBuf read) {
      try {
        ByteBuf joined = allocator.heapBuffer(rest.readableBytes() + read.readableBytes());
        joined.writeBytes(rest).writeBytes(read);
        rest.release();
        return joined;
      } finally {
        read.release();
      }
    }
  }

  /** Returns direct buffers only to callers that ask for them: sockets and native TLS. */
  private static final class HeapFirstAllocator extends AbstractByteBufAllocator {
    private static final int PAGE_BYTES = 8 << 10;

    /** Chunks of 256 KiB. */
    private static final int CHUNK_ORDER = 5;

    /** One arena, and no caches that each thread would fill. */
    private final ByteBufAllocator pool =
        new PooledByteBufAllocator(true, 0, 1, PAGE_BYTES, CHUNK_ORDER, 0, 0, false);

    @Override
    protected ByteBuf newHeapBuffer(int initialBytes, int maxBytes) {
      return UnpooledByteBufAllocator.DEFAULT.heapBuffer(initialBytes, maxBytes);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialBytes, int maxBytes) {
      return pool.directBuffer(initialBytes, maxBytes);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return true;
    }
  }
}
