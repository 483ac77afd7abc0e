package dev.balsa.server.cluster.peer;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseEncoder;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Tells by the first byte whether a caller of a member with a join secret uses TLS, and turns it
 * away if it does not although it must.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class TlsSniffer extends ByteToMessageDecoder {

  private final PeerEncryption encryption;
  private final Supplier<ChannelHandler> secure;
  private final Supplier<ChannelHandler> plain;
  private Future<?> deadline;

  /** The event that gRPC's handlers wait for; it arrives before the first byte. */
  private Object negotiationEvent;

  TlsSniffer(
      PeerEncryption encryption, Supplier<ChannelHandler> secure, Supplier<ChannelHandler> plain) {
    this.encryption = encryption;
    this.secure = secure;
    this.plain = plain;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    deadline =
        ctx.executor()
            .schedule(
                () -> ctx.close(), PeerSniffer.DETECTION_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    deadline.cancel(false);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (negotiationEvent == null) {
      negotiationEvent = event;
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    byte first = in.getByte(in.readerIndex());
    boolean tls = first == PeerEncryption.HANDSHAKE_RECORD;
    if (tls || encryption.allowsPlain(ctx.channel())) {
      ctx.pipeline().addAfter(ctx.name(), null, (tls ? secure : plain).get());
      ctx.fireUserEventTriggered(negotiationEvent);
      ctx.pipeline().remove(this);
    } else {
      in.skipBytes(in.readableBytes());
      encryption.server().rejected().log(ctx, "it has no join secret" + PeerHandshake.WHILE_ADDING);
      if (first == 'G') {
        // A founder without the secret asks by GET. After silence it would write a log.
        ctx.pipeline().addBefore(ctx.name(), null, new HttpResponseEncoder());
        ctx.writeAndFlush(PeerPages.needsSecret());
      }
      ctx.close();
    }
  }
}
