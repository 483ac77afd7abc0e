package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.shaded.io.netty.buffer.AbstractByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // the tests check what was written
class FrameGathererTest {

  private final EmbeddedChannel channel = new EmbeddedChannel(new FrameGatherer());

  private static ByteBuf piece(int length, int content) {
    ByteBuf bytes = Unpooled.buffer(Math.max(1, length));
    for (int i = 0; i < length; i++) {
      bytes.writeByte(content + i);
    }
    return bytes;
  }

  @Test
  void coalescesWritesUntilAFlushAndThenCompletesTheirPromises() {
    ByteBuf first = piece(9, 1);
    ByteBuf second = piece(40, 2);
    ChannelFuture one = channel.write(first);
    ChannelFuture other = channel.write(second);
    assertFalse(one.isDone());
    assertEquals(0, first.refCnt());

    channel.flush();
    ByteBuf left = channel.readOutbound();
    assertEquals(Unpooled.wrappedBuffer(piece(9, 1), piece(40, 2)), left);
    assertNull(channel.readOutbound());
    assertTrue(one.isSuccess() && other.isSuccess());
    assertTrue(left.release());
  }

  @Test
  void aLargeBufferPassesUncopiedAndInOrder() {
    ByteBuf large = piece(FrameGatherer.MAX_CHUNK_BYTES + 1, 3);
    channel.write(piece(5, 1));
    channel.write(large);
    channel.write(piece(6, 2));
    channel.flush();
    assertEquals(piece(5, 1), channel.readOutbound());
    assertSame(large, channel.readOutbound());
    assertEquals(piece(6, 2), channel.readOutbound());
  }

  @Test
  void noByteIsLostOrMovedWhateverTheSizes() {
    long seed = Long.getLong("fuzz.seed", new Random().nextLong());
    Random random = new Random(seed);
    ByteBuf expected = Unpooled.buffer();
    List<ChannelFuture> writes = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      int length = random.nextInt(random.nextInt(8) == 0 ? 2_000 : 100);
      expected.writeBytes(piece(length, i));
      writes.add(channel.write(piece(length, i)));
      if (random.nextInt(100) == 0) {
        channel.flush();
      }
    }
    channel.flush();
    ByteBuf left = Unpooled.buffer();
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      left.writeBytes(next);
      next.release();
    }
    assertEquals(expected, left, "seed " + seed);
    assertTrue(writes.stream().allMatch(ChannelFuture::isSuccess), "seed " + seed);
  }

  @Test
  void failsThePromisesOfUnsentWrites() {
    ChannelFuture lost = channel.write(piece(5, 1));
    channel.close();
    assertTrue(lost.cause() instanceof ClosedChannelException, () -> "" + lost.cause());

    EmbeddedChannel another = new EmbeddedChannel(new FrameGatherer());
    ChannelFuture forgotten = another.write(piece(5, 1));
    another.pipeline().removeFirst();
    assertTrue(forgotten.cause() instanceof ClosedChannelException, () -> "" + forgotten.cause());
  }

  @Test
  void aClientThatIsBehindWithReadingKeepsNoMoreThanWhatIsSentToIt() {
    channel.write(piece(100, 1));
    channel.flush();
    assertEquals(FrameGatherer.ROOM_BYTES, ((ByteBuf) channel.readOutbound()).capacity());

    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    ChannelFuture late = channel.write(piece(100, 2));
    channel.flush();
    ByteBuf left = channel.readOutbound();
    assertEquals(piece(100, 2), left);
    assertEquals(100, left.capacity());
    assertTrue(late.isSuccess());
  }

  private static final class FullHeap extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      throw new OutOfMemoryError("Java heap space");
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      return newHeapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }

  /** Afterwards, passing the gathered buffer on needs a copy, which fails. */
  private void gatherForASlowClientAndFillTheHeap() {
    channel.write(piece(9, 1));
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    channel.config().setAllocator(new FullHeap());
  }

  @Test
  void releasesASmallBufferThatItCannotGather() {
    channel.config().setAllocator(new FullHeap());
    ByteBuf small = piece(9, 1);
    assertTrue(channel.write(small).cause() instanceof OutOfMemoryError);
    assertEquals(0, small.refCnt());
  }

  @Test
  void releasesALargeBufferThatItCannotPassOn() {
    gatherForASlowClientAndFillTheHeap();
    ByteBuf large = piece(FrameGatherer.MAX_CHUNK_BYTES + 1, 1);
    assertTrue(channel.write(large).cause() instanceof OutOfMemoryError);
    assertEquals(0, large.refCnt());
  }

  @Test
  void closesAConnectionAlthoughTheHeapIsFull() {
    gatherForASlowClientAndFillTheHeap();
    channel.pipeline().close();
    assertFalse(channel.isOpen());
  }

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // nothing is ever written
  void closesAConnectionWhoseClientDoesNotRead() {
    int piece = 1 << 20;
    EmbeddedChannel stuck =
        new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext ctx) {
                // the socket's buffer is full
              }
            },
            new FrameGatherer());
    for (long written = 0; written <= FrameGatherer.MAX_UNREAD_BYTES; written += piece) {
      assertTrue(stuck.isOpen(), "after " + written + " bytes");
      stuck.write(Unpooled.buffer(piece).writeZero(piece));
      stuck.flush();
    }
    stuck.write(Unpooled.buffer(piece).writeZero(piece));
    stuck.flush();
    assertFalse(stuck.isOpen());
  }
}
