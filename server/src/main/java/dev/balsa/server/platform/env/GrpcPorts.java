package dev.balsa.server.platform.env;

import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.net.SocketAddress;
import java.util.List;

/** Creates gRPC servers that listen on ports, Unix sockets or in-process addresses. */
public final class GrpcPorts {

  private GrpcPorts() {}

  /**
   * Returns a server builder for these addresses.
   *
   * @param addresses all of one kind: ports, Unix sockets, or in-process addresses
   * @param loops the event loops that serve them
   * @param sockets receives the sockets; the server must be shut down through it
   */
  public static NettyServerBuilder listen(
      List<? extends SocketAddress> addresses, EventLoopGroup loops, PortSockets sockets) {
    SocketAddress first = addresses.get(0);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(ChannelTypes.forChannel(first))
            .channelFactory(sockets.listening(first))
            .bossEventLoopGroup(loops)
            .workerEventLoopGroup(loops);
    addresses.stream().skip(1).map(ChannelTypes::forChannel).forEach(builder::addListenAddress);
    if (!ChannelTypes.isTcp(first)) {
      builder.withChildOption(
          ChannelOption.SO_KEEPALIVE, null); // gRPC's default, which applies to TCP only
    }
    // Balsa has its own metrics and tracing; gRPC would search every jar for a library that
    // provides them.
    InternalNettyServerBuilder.setStatsEnabled(builder, false);
    InternalNettyServerBuilder.setTracingEnabled(builder, false);
    return builder;
  }
}
