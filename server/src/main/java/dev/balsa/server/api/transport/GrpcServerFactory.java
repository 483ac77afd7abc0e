package dev.balsa.server.api.transport;

import dev.balsa.api.DirectMemory;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.env.GrpcPorts;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Creates the gRPC servers of the client port, one for each combination of plain text and TLS. */
final class GrpcServerFactory {

  private static final int ACCEPT_BACKLOG = 1024;

  /**
   * How often a connection may write to its socket, about 64 KiB each, before the event loop serves
   * the next one. With Netty's 16, a few connections with large responses delay all others by
   * milliseconds.
   */
  private static final int WRITES_PER_TURN = 3;

  /**
   * HTTP/1.1 connections never become gRPC transports; {@link PortSniffer} has the real timeout.
   */
  private static final long GRPC_HANDSHAKE_DAYS = 3650;

  /** The headers of one request: enough for a long token. */
  private static final int MAX_METADATA_BYTES = 32 << 10;

  /**
   * The maximum of concurrent calls on a connection, which is announced to the client; it queues
   * further ones.
   */
  static final int MAX_STREAMS = 32_768;

  /**
   * Disables grpc-java's own limit, which closes connections of legitimate clients: see {@link
   * FrameFloodLimit}.
   */
  private static final int ANY_RESETS = Integer.MAX_VALUE;

  private final ListenSettings settings;
  private final ApiServices api;
  private final EventLoops loops;
  private final Optional<Executor> calls;
  private final Http1Settings http;
  private final Connections connections;

  private final FastMethodRegistry shortMethods;
  private final SpareBuffers spares;

  /**
   * @param pages null to serve only gRPC
   * @param calls runs the handlers of gRPC calls; empty for the event loop
   */
  GrpcServerFactory(
      ListenSettings settings,
      ApiServices api,
      HttpPages pages,
      EventLoops loops,
      Optional<Executor> calls,
      Connections connections) {
    this.settings = settings;
    this.api = api;
    this.loops = loops;
    this.calls = calls;
    this.spares =
        new SpareBuffers(DirectMemory.isScarce() ? 0 : api.memory().plan().spareBufferBytes());
    this.connections = connections;
    this.shortMethods =
        new FastMethodRegistry(
            calls.isPresent() ? List.of() : api.services(),
            api.metadataRead(),
            api.settings().maxReceiveBytes());
    this.http =
        pages == null ? null : Http1Settings.of(HttpPolicy.of(settings.config()), api, pages);
  }

  /**
   * Creates a server without starting it.
   *
   * @param listeners listeners that one server can serve
   */
  Server create(List<Listener> listeners) {
    Listener first = listeners.get(0);
    NettyServerBuilder builder =
        GrpcPorts.listen(
                listeners.stream().map(Listener::address).toList(), loops.group(), loops.sockets())
            .protocolNegotiator(new PortNegotiator(rules(first)));
    calls.ifPresentOrElse(builder::executor, builder::directExecutor);
    if (!Epoll.isAvailable() && ChannelTypes.isTcp(first.address())) {
      builder.withChildOption(ChannelOption.SO_SNDBUF, TcpProgress.FALLBACK_BUFFER_BYTES);
    }
    return limited(builder)
        .withOption(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
        .withChildOption(ChannelOption.WRITE_SPIN_COUNT, WRITES_PER_TURN)
        .addServices(
            api.services().stream()
                .map(each -> GrpcJavaCall.adapt(each, calls.isPresent()))
                .toList())
        .fallbackHandlerRegistry(api.unknownMethods())
        .build();
  }

  private NettyServerBuilder limited(NettyServerBuilder builder) {
    BalsaConfig config = settings.config();
    builder
        .handshakeTimeout(GRPC_HANDSHAKE_DAYS, TimeUnit.DAYS)
        .flowControlWindow(RequestWindows.USUAL_BYTES)
        .maxConcurrentCallsPerConnection(
            (int)
                Math.min(
                    MAX_STREAMS, Math.max(1, config.get(LimitSettings.MAX_CONCURRENT_STREAMS))))
        .maxInboundMessageSize(grpcLimit(api.settings().maxReceiveBytes()))
        .maxInboundMetadataSize(MAX_METADATA_BYTES)
        .maxRstFramesPerWindow(ANY_RESETS, 1)
        .permitKeepAliveTime(
            config.get(LimitSettings.GRPC_KEEPALIVE_MIN_TIME).toNanos(), TimeUnit.NANOSECONDS)
        .permitKeepAliveWithoutCalls(true);
    if (!config.get(LimitSettings.GRPC_KEEPALIVE_INTERVAL).isZero()) {
      builder
          .keepAliveTime(
              config.get(LimitSettings.GRPC_KEEPALIVE_INTERVAL).toNanos(), TimeUnit.NANOSECONDS)
          .keepAliveTimeout(
              config.get(LimitSettings.GRPC_KEEPALIVE_TIMEOUT).toNanos(), TimeUnit.NANOSECONDS);
    }
    return builder;
  }

  private PortRules rules(Listener listener) {
    return new PortRules(
        true,
        listener::servesPlain,
        listener.offered(settings.tls()),
        http,
        connections,
        shortMethods,
        spares);
  }

  /**
   * The transport's limit of a message. The services refuse messages above their own limit with
   * etcd's error; the transport only has to stop those that would cost memory.
   */
  private static int grpcLimit(int maxReceiveBytes) {
    return (int) Math.min(Integer.MAX_VALUE, 2L * maxReceiveBytes);
  }
}
