package dev.balsa.server.api.transport;

import dev.balsa.server.platform.env.NettyEventLoops;
import dev.balsa.server.platform.env.PortSockets;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.util.concurrent.TimeUnit;

/**
 * The event loop threads of the client port: a fixed number of daemon threads, with epoll where
 * available.
 */
final class EventLoops implements AutoCloseable {

  private static final String THREAD_NAME = "balsa-client-port";

  private final EventLoopGroup group;
  private final PortSockets sockets = new PortSockets();

  EventLoops(int threads) {
    this.group = NettyEventLoops.group(threads, THREAD_NAME);
  }

  EventLoopGroup group() {
    return group;
  }

  /** The sockets that these threads serve. */
  PortSockets sockets() {
    return sockets;
  }

  /** Ends the threads, which takes milliseconds once the connections are closed. */
  @Override
  public void close() {
    NettyEventLoops.awaitEnd(
        group.shutdownGracefully(0, 200, TimeUnit.MILLISECONDS), sockets::closeLeftovers);
  }
}
