package dev.balsa.server.bootstrap;

import dev.balsa.server.platform.env.NettyEventLoops;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Notifies the service manager that started this process when the server is ready. systemd starts
 * the units that depend on a unit of {@code Type=notify} only after that message, and ends a
 * process that never sends it. Debian's unit for etcd is of this type.
 *
 * <p>The message is a datagram to the socket that the variable {@code NOTIFY_SOCKET} names: a path,
 * or after {@code @} a name in the abstract namespace; see sd_notify(3). It has to come from the
 * process itself, not from one of its children. The JDK does not support such datagrams, but
 * Netty's epoll transport does.
 */
public final class ServiceManager {

  public static final String READY = "READY=1";
  static final String STOPPING = "STOPPING=1";

  private static final String VARIABLE = "NOTIFY_SOCKET";
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final long THREAD_END_MILLIS = 200;

  private static final Log LOG = Log.of(ServiceManager.class);

  /** Empty if there is no service manager to notify. */
  private final String socket;

  private ServiceManager(String socket) {
    this.socket = socket;
  }

  /**
   * Returns the service manager named by the environment variables, or one that ignores all
   * messages.
   *
   * @param variables of the process
   */
  public static ServiceManager of(Map<String, String> variables) {
    return new ServiceManager(variables.getOrDefault(VARIABLE, ""));
  }

  /**
   * Reports the state of the process; failures do not stop it. Blocks for milliseconds, 6 s at
   * most.
   */
  public void report(String state) {
    if (socket.isEmpty()) {
      return;
    }
    try {
      send(state);
      LOG.info("notified the service manager", "state", state);
    } catch (IOException e) {
      LOG.error("failed to notify the service manager", e, "state", state, "socket", socket);
    }
  }

  private void send(String state) throws IOException {
    if (!Epoll.isAvailable()) {
      throw new IOException("no epoll on this platform", Epoll.unavailabilityCause());
    }
    EventLoopGroup loop = NettyEventLoops.group(1, "balsa-notify");
    try {
      Bootstrap bootstrap =
          new Bootstrap()
              .group(loop)
              .channel(EpollDomainDatagramChannel.class)
              .handler(new ChannelInboundHandlerAdapter());
      ChannelFuture connected = bootstrap.connect(address());
      await(connected);
      Channel channel = connected.channel();
      await(channel.writeAndFlush(Unpooled.copiedBuffer(state, StandardCharsets.UTF_8)));
      await(channel.close());
    } finally {
      loop.shutdownGracefully(0, THREAD_END_MILLIS, TimeUnit.MILLISECONDS)
          .awaitUninterruptibly(TIMEOUT_MILLIS);
    }
  }

  private DomainSocketAddress address() {
    return new DomainSocketAddress(socket.startsWith("@") ? '\0' + socket.substring(1) : socket);
  }

  private static void await(ChannelFuture future) throws IOException {
    if (!future.awaitUninterruptibly(TIMEOUT_MILLIS)) {
      throw new IOException("timed out after " + TIMEOUT_MILLIS + " ms");
    }
    if (!future.isSuccess()) {
      throw new IOException(future.cause().getMessage(), future.cause());
    }
  }
}
