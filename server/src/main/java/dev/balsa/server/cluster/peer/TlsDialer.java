package dev.balsa.server.cluster.peer;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.grpc.netty.shaded.io.netty.util.concurrent.Promise;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;

/**
 * Puts the TLS of the join secret on a new socket, below gRPC, which cannot choose for each one.
 *
 * <p>While TLS is optional, it first sends a ClientHello on a spare socket, because a member
 * without it hangs up. A failed call instead would make a running leader pass for gone.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures reach the promise of the connection
final class TlsDialer extends ChannelOutboundHandlerAdapter {

  private final PeerEncryption encryption;
  private final ChannelFactory<Channel> spares;

  TlsDialer(PeerEncryption encryption, ChannelFactory<Channel> spares) {
    this.encryption = encryption;
    this.spares = spares;
  }

  @Override
  public void connect(
      ChannelHandlerContext ctx, SocketAddress to, SocketAddress from, ChannelPromise done) {
    Promise<Boolean> lacksTls = ctx.executor().newPromise();
    lacksTls.addListener(
        known -> {
          if (!ctx.channel().isOpen()) {
            done.tryFailure(new ClosedChannelException());
            return;
          }
          if (!lacksTls.getNow() || !encryption.allowsPlain(ctx.channel())) {
            secure(ctx, to);
          }
          ctx.connect(to, from, done);
          ctx.pipeline().remove(this);
        });
    if (encryption.isRequired() || encryption.isCapable(to)) {
      lacksTls.setSuccess(false);
    } else {
      ask(ctx, to, lacksTls);
    }
  }

  private void secure(ChannelHandlerContext ctx, SocketAddress to) {
    ConnectObserver observer = ctx.pipeline().get(ConnectObserver.class);
    Consumer<Channel> untilRemoval = encryption.untilRemoval();
    SslHandler tls = encryption.newCallHandler(ctx.alloc());
    tls.handshakeFuture()
        .addListener(
            end -> {
              encryption.noteCapable(to, end.isSuccess());
              if (end.isSuccess()) {
                untilRemoval.accept(ctx.channel());
              } else {
                observer.handshakeFailed(end.cause());
              }
            });
    ctx.pipeline().addAfter(ctx.name(), null, tls);
  }

  private void ask(ChannelHandlerContext ctx, SocketAddress to, Promise<Boolean> lacksTls) {
    Channel spare = spares.newChannel();
    spare.config().setConnectTimeoutMillis(ctx.channel().config().getConnectTimeoutMillis());
    spare.pipeline().addLast(new FirstAnswer(lacksTls), encryption.newCallHandler(ctx.alloc()));
    ctx.channel().closeFuture().addListener(closed -> spare.close());
    ctx.channel().eventLoop().register(spare); // at once, because this is its thread
    // The real attempt fails in the same way, and reports why.
    spare
        .connect(to)
        .addListener(
            attempt -> {
              if (!attempt.isSuccess()) {
                spare.close();
                lacksTls.trySuccess(false);
              }
            });
  }

  /** Tells from the reaction to a ClientHello whether a port lacks TLS. Silence does not say so. */
  private static final class FirstAnswer extends ChannelDuplexHandler {

    private final Promise<Boolean> lacksTls;

    FirstAnswer(Promise<Boolean> lacksTls) {
      this.lacksTls = lacksTls;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (message instanceof ByteBuf bytes && bytes.isReadable()) {
        lacksTls.trySuccess(bytes.readByte() != PeerEncryption.HANDSHAKE_RECORD);
        ctx.close();
      }
      ReferenceCountUtil.release(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      lacksTls.trySuccess(true);
      ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable reset) {
      lacksTls.trySuccess(true);
      ctx.close();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise done) {
      lacksTls.trySuccess(false);
      ctx.close(done);
    }
  }
}
