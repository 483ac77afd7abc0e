package dev.balsa.server.api.transport;

import dev.balsa.server.api.services.ApiServices;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** A client port whose pools a test chooses, and can look into. */
final class SmallPort {
  private SmallPort() {}

  /**
   * @param fast the services of the fast path
   * @param http null to serve only gRPC
   */
  static Server start(
      Connections connections,
      ApiServices api,
      List<ServerServiceDefinition> fast,
      Http1Settings http)
      throws IOException {
    return builder(connections, api, fast, http).build().start();
  }

  static NettyServerBuilder builder(
      Connections connections,
      ApiServices api,
      List<ServerServiceDefinition> fast,
      Http1Settings http) {
    PortRules rules =
        new PortRules(
            true,
            any -> true,
            null,
            http,
            connections,
            new FastMethodRegistry(fast, api.metadataRead(), 2 << 20),
            new SpareBuffers(0));
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .protocolNegotiator(new PortNegotiator(rules))
        .directExecutor()
        .flowControlWindow(RequestWindows.USUAL_BYTES)
        .maxInboundMetadataSize(32 << 10) // as in a real port
        .addServices(api.services().stream().map(GrpcJavaCall::adapt).toList());
  }
}
