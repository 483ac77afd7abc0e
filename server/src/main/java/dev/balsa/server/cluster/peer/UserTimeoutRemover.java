package dev.balsa.server.cluster.peer;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;

/**
 * Turns off {@code TCP_USER_TIMEOUT}, which gRPC sets with its keep-alive, after all other options.
 * The kernel would end a connection that takes no bytes for five seconds, as happens while a proxy
 * drains its buffer into a narrow link.
 */
final class UserTimeoutRemover extends ChannelInboundHandlerAdapter {
  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (ctx.channel() instanceof EpollSocketChannel socket) {
      socket.config().setTcpUserTimeout(0);
    }
    ctx.fireChannelActive();
    ctx.pipeline().remove(this);
  }
}
