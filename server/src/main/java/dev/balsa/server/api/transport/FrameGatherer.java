package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

/**
 * Gathers the small buffers that HTTP/2 frames are written in into one buffer, so that the socket
 * gets one buffer instead of dozens, each with an entry in the channel's queue and in the system
 * call.
 *
 * <pre>
 *   written       | headers | frame head | message | trailers | headers | frame head | ...  flush
 *   leaves        |------------------------------ one buffer -----------------------------|
 * </pre>
 *
 * <p>Large buffers are passed on without copying. The order is kept, and the promise of each small
 * buffer completes when the gathered one was written. For one connection and its event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the writer holds the promise
final class FrameGatherer extends ChannelOutboundHandlerAdapter {

  /** Above this size, copying costs more than it saves. */
  static final int MAX_CHUNK_BYTES = 512;

  /** Room for the responses of a few dozen small calls; see {@link #fitted} for slow clients. */
  static final int ROOM_BYTES = 4 << 10;

  /**
   * How much may be queued for a client that does not read from its socket; beyond that the
   * connection is closed. Messages stop far below, when the channel is no longer writable; what can
   * grow further are the trailers of calls that a client keeps making without reading the results.
   */
  static final long MAX_UNREAD_BYTES = 16 << 20;

  private ChannelHandlerContext context;

  /** The gathered buffer; null if it is empty. */
  private ByteBuf gathered;

  /** The promises of the pieces in {@link #gathered}. */
  private List<ChannelPromise> waiting = new ArrayList<>();

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    try {
      if (message instanceof ByteBuf chunk && chunk.readableBytes() <= MAX_CHUNK_BYTES) {
        room(chunk.readableBytes()).writeBytes(chunk);
        if (!promise.isVoid()) {
          waiting.add(promise);
        }
      } else {
        passOn(ctx);
        ctx.write(ReferenceCountUtil.retain(message), promise);
      }
    } finally {
      ReferenceCountUtil.release(message); // after an error, Netty only fails the promise
    }
  }

  /** A buffer with room for this many bytes, {@value #ROOM_BYTES} at most, which are sent next. */
  ByteBuf room(int bytes) {
    if (gathered != null && gathered.writableBytes() < bytes) {
      passOn(context);
    }
    if (gathered == null) {
      gathered = context.alloc().ioBuffer(ROOM_BYTES, ROOM_BYTES);
    }
    return gathered;
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    passOn(ctx);
    ctx.flush();
    if (ctx.channel().bytesBeforeWritable() > MAX_UNREAD_BYTES) {
      ctx.close();
    }
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
    try {
      passOn(ctx);
    } finally {
      ctx.close(promise);
    }
  }

  private void passOn(ChannelHandlerContext ctx) {
    if (gathered == null) {
      return;
    }
    if (waiting.isEmpty()) {
      ctx.write(take(ctx), ctx.voidPromise());
      return;
    }
    // Allocates first, so that a full heap loses no frame. Otherwise the client could not read the
    // GOAWAY that follows and names the cause.
    List<ChannelPromise> promises = waiting;
    List<ChannelPromise> next = new ArrayList<>(promises.size());
    ChannelPromise all =
        ctx.newPromise().addListener(written -> complete(promises, written.cause()));
    ByteBuf whole = take(ctx);
    waiting = next;
    ctx.write(whole, all);
  }

  private ByteBuf take(ChannelHandlerContext ctx) {
    ByteBuf whole = fitted(ctx, gathered);
    gathered = null;
    return whole;
  }

  /**
   * The buffer itself, or a copy without its free space if the client is slow to read: a client may
   * leave many responses unread, and they should not take more memory than their size.
   */
  private static ByteBuf fitted(ChannelHandlerContext ctx, ByteBuf whole) {
    int length = whole.readableBytes();
    if (ctx.channel().isWritable() || length > ROOM_BYTES / 2) {
      return whole;
    }
    ByteBuf copy = ctx.alloc().ioBuffer(length, length).writeBytes(whole);
    whole.release();
    return copy;
  }

  private static void complete(List<ChannelPromise> waiting, Throwable failure) {
    for (int i = 0; i < waiting.size(); i++) {
      if (failure == null) {
        waiting.get(i).trySuccess();
      } else {
        waiting.get(i).tryFailure(failure);
      }
    }
  }

  /** The connection is closed: fails the promises of what was never flushed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (gathered != null) {
      gathered.release();
      gathered = null;
      List<ChannelPromise> promises = waiting;
      waiting = new ArrayList<>();
      complete(promises, new ClosedChannelException());
    }
  }
}
