package dev.balsa.server.api.transport;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.console.Console;
import dev.balsa.server.api.gateway.Gateway;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.NettyEventLoops;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.memory.JvmHeap;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.platform.tls.TlsServer;
import io.grpc.Attributes;
import io.grpc.HandlerRegistry;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.group.ChannelGroup;
import io.grpc.netty.shaded.io.netty.channel.group.DefaultChannelGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Sockets that serve only HTTP/1.1: {@code --listen-client-http-urls} for everything but gRPC,
 * {@code --listen-metrics-urls} for monitoring. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails to close is closed anyway
public final class HttpPort implements AutoCloseable {

  /** More than a member accepts with the largest request size that etcd recommends. */
  private static final int MAX_CONSOLE_BODY_BYTES = 16 << 20;

  /** Monitoring has a little memory of its own, in a plan's base, so clients cannot keep it out. */
  private static final int MONITORING_BYTES = 1 << 20;

  /**
   * A starting member answers on its client ports in this way, so it admits as many connections.
   */
  private static final MemoryPlan MONITORING = MemoryPlan.ofServer(JvmHeap.maxBytes());

  private final EventLoops loops = new EventLoops(1);
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private final List<Channel> sockets = new ArrayList<>();

  private final List<Listener> listeners;

  private HttpPort(List<Listener> listeners) {
    this.listeners = listeners;
  }

  /**
   * Opens sockets for metrics, health and probes.
   *
   * @param tls for listeners with TLS; null if there are none
   * @throws IOException if one of the addresses cannot be listened on; none is open then
   */
  public static HttpPort forMonitoring(
      List<Listener> listeners, TlsServer tls, BalsaConfig config, HttpPages pages)
      throws IOException {
    MemoryAccount memory = new MemoryAccount(MONITORING, MONITORING_BYTES);
    return open(
        listeners,
        tls,
        new Http1Settings(
            pages,
            null,
            HttpPolicy.forMonitoring(config),
            Http1Settings.MAX_PROBE_BODY_BYTES,
            memory.unread(),
            null),
        new Connections(null, memory));
  }

  /**
   * Opens sockets for everything that the client port serves over HTTP/1.1.
   *
   * @param template the settings of the client port
   * @param grpc that port, whose limits also cover these sockets
   * @throws IOException if one of the addresses cannot be listened on; none is open then
   */
  public static HttpPort forClients(
      List<Listener> listeners,
      ListenSettings template,
      ClientPort grpc,
      ApiServices api,
      HttpPages pages)
      throws IOException {
    return open(
        listeners,
        template.tls(),
        Http1Settings.of(HttpPolicy.of(template.config()), api, pages),
        grpc.connections());
  }

  /**
   * Opens the socket of {@code balsactl console} on the loopback interface.
   *
   * @param port 0 for a free one
   * @param handlers serve the calls of the gateway
   * @param background converts large messages
   * @throws IOException if the port cannot be listened on
   */
  public static HttpPort forConsole(
      int port, Console console, HandlerRegistry handlers, BackgroundExecutor background)
      throws IOException {
    MemoryAccount memory = new MemoryAccount(MemoryPlan.ofServer(JvmHeap.maxBytes()), () -> 0);
    BackgroundQueue converters =
        new BackgroundQueue(background, memory.plan().maxJsonConversions());
    return open(
        List.of(Listener.plain(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))),
        null,
        new Http1Settings(
            HttpPages.ofConsole(console),
            new Gateway(handlers, converters),
            HttpPolicy.DEFAULT,
            MAX_CONSOLE_BODY_BYTES,
            memory.unread(),
            null),
        new Connections(null, memory));
  }

  private static HttpPort open(
      List<Listener> listeners, TlsServer tls, Http1Settings http, Connections count)
      throws IOException {
    SocketFiles.clear(Listener.addresses(listeners));
    HttpPort port = new HttpPort(listeners);
    try {
      port.bind(tls, http, count);
      return port;
    } catch (IOException | RuntimeException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      CloseSteps.closeAfter(e, port);
      throw e;
    }
  }

  private void bind(TlsServer tls, Http1Settings http, Connections count) throws IOException {

    for (Listener listener : listeners) {
      PortRules rules =
          new PortRules(
              false, listener::servesPlain, listener.offered(tls), http, count, null, null);
      ChannelFuture bound =
          new ServerBootstrap()
              .group(loops.group())
              .channelFactory(loops.sockets().listening(listener.address()))
              .childHandler(connection(rules))
              .bind(ChannelTypes.forChannel(listener.address()))
              .awaitUninterruptibly();
      if (!bound.isSuccess()) {
        throw new IOException(bound.cause().getMessage(), bound.cause());
      }
      sockets.add(bound.channel());
    }
  }

  private ChannelInitializer<Channel> connection(PortRules rules) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        connections.add(channel);
        channel.pipeline().addLast(PortSniffer.first(rules, HttpPort::noGrpc));
      }
    };
  }

  private static ChannelHandler noGrpc(
      Channel channel, ConnectionSecurity security, Attributes known, ConnectionMemory memory) {
    throw new IllegalStateException("gRPC connection on an HTTP-only port");
  }

  /** The TCP addresses, in the order of the settings, with the actual ports. */
  public List<InetSocketAddress> addresses() {
    return sockets.stream()
        .map(Channel::localAddress)
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Whether the event loop has ended, as it does after an error. */
  public boolean hasDeadThread() {
    return NettyEventLoops.hasEnded(loops.group());
  }

  /**
   * Closes the sockets and all connections, and returns when the threads have ended. Idempotent.
   */
  @Override
  public void close() {
    CloseSteps.runAll(
        () -> loops.sockets().close(this::closeSockets),
        loops::close,
        () -> SocketFiles.remove(Listener.addresses(listeners)));
  }

  private void closeSockets() {
    sockets.forEach(socket -> socket.close().awaitUninterruptibly());
    connections.close().awaitUninterruptibly();
  }
}
