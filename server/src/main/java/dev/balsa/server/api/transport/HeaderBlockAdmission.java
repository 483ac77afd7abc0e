package dev.balsa.server.api.transport;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Flags;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;

/**
 * Counts a long HTTP/2 header block that has not arrived completely in the {@link
 * ConnectionMemory}. Netty keeps it without telling a listener, so this follows the frames in front
 * of the decoder. A block cannot be skipped (RFC 9113, section 4.3): without room, the connection
 * is closed. For the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails closes, and that is noticed
final class HeaderBlockAdmission extends ChannelInboundHandlerAdapter {
  /** The limit of connections allows for this, so usual headers never close a connection. */
  private static final int UNCOUNTED_BYTES = 4 << 10;

  /** The length, type and flags of a frame, which stand before its stream. */
  private static final int HEAD_BYTES = 5;

  private static final int STREAM_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH - HEAD_BYTES;

  private final ConnectionMemory memory;
  private long head;
  private int headBytes;

  /** What is still to come of the current frame, after its head. */
  private int restBytes;

  /** The announced size of the block so far; 0 between blocks. */
  private long blockBytes;

  private boolean endsBlock;
  private long heldBytes;

  HeaderBlockAdmission(ConnectionMemory memory, int prefaceBytes) {
    this.memory = memory;
    this.restBytes = prefaceBytes;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    follow((ByteBuf) message);
    ctx.fireChannelRead(message);
    long bytes = ctx.isRemoved() ? 0 : Math.max(0, blockBytes - UNCOUNTED_BYTES);
    if (bytes <= heldBytes) {
      releaseTo(bytes);
    } else if (memory.tryHold(bytes - heldBytes)) {
      heldBytes = bytes;
    } else {
      ctx.close();
    }
  }

  private void follow(ByteBuf read) {
    for (int at = read.readerIndex(); at < read.writerIndex(); ) {
      if (restBytes > 0) {
        int step = Math.min(restBytes, read.writerIndex() - at);
        at += step;
        restBytes -= step;
        blockBytes = restBytes == 0 && endsBlock ? 0 : blockBytes;
      } else {
        head = head << Byte.SIZE | read.getUnsignedByte(at++);
        if (++headBytes == HEAD_BYTES) {
          beginFrame((int) (head >> Short.SIZE), (byte) (head >> Byte.SIZE), (byte) head);
          head = 0;
          headBytes = 0;
        }
      }
    }
  }

  private void beginFrame(int length, byte type, byte flags) {
    boolean ofBlock = type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION;
    restBytes = STREAM_BYTES + length;
    blockBytes += ofBlock ? length : 0;
    endsBlock = ofBlock && (flags & Http2Flags.END_HEADERS) != 0;
  }

  private void releaseTo(long bytes) {
    if (bytes < heldBytes) {
      memory.release(heldBytes - bytes);
      heldBytes = bytes;
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    releaseTo(0);
  }
}
