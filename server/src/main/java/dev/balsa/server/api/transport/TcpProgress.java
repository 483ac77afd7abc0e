package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.SocketProgress;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelException;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import java.util.concurrent.TimeUnit;

/** Asks the kernel when a socket has last sent data, which only Netty's epoll transport can. */
record TcpProgress(Channel channel) implements SocketProgress {
  /** With other transports, the send buffer is so small that writes show the client's progress. */
  static final int FALLBACK_BUFFER_BYTES = 256 << 10;

  @Override
  public boolean isDraining(long withinNanos) {
    try {
      return channel instanceof EpollSocketChannel socket
          && socket.isActive()
          && socket.bytesBeforeUnwritable() < socket.config().getWriteBufferHighWaterMark()
          && TimeUnit.MILLISECONDS.toNanos(socket.tcpInfo().lastDataSent()) < withinNanos;
    } catch (ChannelException closed) {
      return false;
    }
  }
}
