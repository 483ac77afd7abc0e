package dev.balsa.client;

import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The event loops of a client's connections. They end with the client. Those that gRPC shares
 * between channels end a second later: if an application server has closed the application's class
 * loader by then, they fail and leave their memory behind.
 */
final class ClientEventLoops implements AutoCloseable {

  /** Enough for a connection to each member of most clusters; their threads start when needed. */
  private static final int MAX_LOOPS = 4;

  private static final long SHUTDOWN_MILLIS = 200;
  private static final long WAIT_MILLIS = 800;

  private final EventLoopGroup group = group();

  /** Netty 4.2 has newer names for these classes; an older gRPC contains only these. */
  @SuppressWarnings("deprecation")
  private static EventLoopGroup group() {
    int loops = Math.min(MAX_LOOPS, Runtime.getRuntime().availableProcessors());
    ThreadFactory threads = new DefaultThreadFactory("balsa-client-io", true);
    return Epoll.isAvailable()
        ? new EpollEventLoopGroup(loops, threads)
        : new NioEventLoopGroup(loops, threads);
  }

  /** Makes a TCP channel use these event loops. */
  NettyChannelBuilder into(NettyChannelBuilder channel) {
    return configureDomainSocket(channel)
        .channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class);
  }

  /** Makes a channel to a Unix domain socket, whose type is set already, use these event loops. */
  NettyChannelBuilder configureDomainSocket(NettyChannelBuilder channel) {
    return channel.eventLoopGroup(group).intercept(new LateCallGuard());
  }

  /** Ends the threads and waits for that, unless a callback on one of them closes the client. */
  @Override
  public void close() {
    var ended = group.shutdownGracefully(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
    for (EventExecutor loop : group) {
      if (loop.inEventLoop()) {
        return;
      }
    }
    ended.awaitUninterruptibly(WAIT_MILLIS);
  }
}
