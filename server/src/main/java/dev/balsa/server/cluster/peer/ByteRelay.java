package dev.balsa.server.cluster.peer;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.StreamObserver;

/**
 * Relays bytes in both directions between a connection inside this JVM and a stream between two
 * members. The flow control of the HTTP/2 connection inside bounds the bytes in flight.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class ByteRelay extends SimpleChannelInboundHandler<ByteBuf>
    implements StreamObserver<byte[]> {

  private final CallStreamObserver<byte[]> stream;

  /** Null until the connection inside this JVM is open. Guarded by this, as the stream is. */
  private Channel channel;

  private boolean done;

  /**
   * @param stream to the other member; messages are requested one at a time
   */
  ByteRelay(CallStreamObserver<byte[]> stream) {
    this.stream = stream;
  }

  @Override
  public synchronized void handlerAdded(ChannelHandlerContext ctx) {
    channel = ctx.channel();
    if (done) {
      channel.close();
    }
  }

  @Override
  protected synchronized void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
    if (!done) {
      stream.onNext(ByteBufUtil.getBytes(bytes));
      channel.config().setAutoRead(stream.isReady());
    }
  }

  /** The stream is writable again. */
  synchronized void ready() {
    if (channel != null) {
      channel.config().setAutoRead(true);
    }
  }

  @Override
  public synchronized void onNext(byte[] bytes) {
    if (!done) {
      channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
      stream.request(1);
    }
  }

  @Override
  public void onError(Throwable cause) {
    end();
  }

  @Override
  public void onCompleted() {
    end();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    end();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    end();
  }

  synchronized boolean isDone() {
    return done;
  }

  /** Ends both sides. */
  synchronized void end() {
    if (!done) {
      done = true;
      if (channel != null) {
        channel.close();
      }
      stream.onCompleted();
    }
  }
}
