package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.logging.LogTap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.PooledByteBufAllocator;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameAllocatorTest {

  private final PooledByteBufAllocator pool = new PooledByteBufAllocator(true);
  private final FrameAllocator frames = new FrameAllocator(pool, new SpareBuffers(2 << 20));

  private long pooled() {
    return pool.metric().directArenas().stream().mapToLong(arena -> arena.numAllocations()).sum();
  }

  @Test
  void theBuffersOfSmallFramesTakeNothingFromThePool() {
    for (ByteBuf small : new ByteBuf[] {frames.buffer(), frames.buffer(9), frames.buffer(9, 9)}) {
      assertTrue(small.hasArray());
      assertTrue(small.release());
    }
    assertEquals(0, pooled());
  }

  @Test
  void largeBuffersAndThoseForTheSocketComeFromThePool() {
    ByteBuf large = frames.buffer(FrameAllocator.MAX_HEAP_BYTES + 1);
    ByteBuf socket = frames.ioBuffer(16);
    assertTrue(large.isDirect() && socket.isDirect());
    assertEquals(2, pooled());
    assertTrue(large.release() && socket.release());
  }

  @Test
  void aSpareBufferIsLentAgainOnlyWhenAllItsSlicesAreReleased() {
    int bytes = LargeResponse.CHUNK_BYTES + 1;
    ByteBuf first = frames.buffer(bytes, bytes).writeByte(1);
    ByteBuf unsent = first.readRetainedSlice(1);
    first.release();
    ByteBuf second = frames.buffer(bytes, bytes).writeByte(2);
    assertEquals(0, pooled());
    ByteBuf third = frames.buffer(bytes, bytes).writeByte(3);
    assertEquals(1, pooled(), "a heap of 64 MiB allows two spare buffers");
    assertEquals(1, unsent.getByte(0));

    unsent.release();
    ByteBuf fourth = frames.buffer(bytes, bytes);
    assertEquals(1, pooled());
    assertEquals(0, fourth.readableBytes());
    assertEquals(bytes, fourth.maxWritableBytes());
    fourth.writeByte(4);
    assertEquals(2, second.getByte(0));
    List.of(second, third, fourth).forEach(ByteBuf::release);
  }

  @Test
  void aLackOfMemoryIsLoggedOnceForAConnection() {
    FrameAllocator exhausted =
        new FrameAllocator(
            new PooledByteBufAllocator(true) {
              @Override
              protected ByteBuf newDirectBuffer(int initialBytes, int maxBytes) {
                throw new OutOfMemoryError("no direct memory");
              }
            },
            new SpareBuffers(0));
    try (LogTap log = new LogTap(FrameAllocator.class.getName())) {
      assertThrows(OutOfMemoryError.class, () -> exhausted.ioBuffer(16));
      assertThrows(OutOfMemoryError.class, () -> exhausted.buffer(1_000));
      assertEquals(1, log.lines.size());
      assertTrue(log.lines.get(0).contains("no direct memory"), log.lines::toString);
    }
  }

  @Test
  void aHeaderBlockMayOutgrowItsFirstBuffer() {
    ByteBuf block = frames.buffer();
    for (int i = 0; i < 5_000; i++) {
      block.writeInt(i);
    }
    for (int i = 0; i < 5_000; i++) {
      assertEquals(i, block.readInt());
    }
    assertFalse(block.isReadable());
    assertTrue(block.release());
  }
}
