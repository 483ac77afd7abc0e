package dev.balsa.server.cluster.peer;

import dev.balsa.server.platform.env.ConnectionLimit;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;

/**
 * Counts a connection before its TLS handshake, because one that stays silent holds a file
 * descriptor, too.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
final class HandshakeAdmission extends ChannelHandlerAdapter {

  private final ConnectionLimit limit;
  private final ChannelHandler handshake;

  HandshakeAdmission(ConnectionLimit limit, ChannelHandler handshake) {
    this.limit = limit;
    this.handshake = handshake;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ctx.channel().closeFuture().addListener(closed -> limit.release());
    if (limit.admit()) {
      ctx.pipeline().replace(this, null, handshake);
    } else {
      ctx.close();
    }
  }
}
