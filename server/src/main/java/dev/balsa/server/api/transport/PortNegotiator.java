package dev.balsa.server.api.transport;

import dev.balsa.api.FrameLogs;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.util.AsciiString;

/** Puts {@link PortSniffer} in front of gRPC's own negotiation. */
final class PortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {

  private final InternalProtocolNegotiator.ProtocolNegotiator grpc =
      InternalProtocolNegotiators.serverPlaintext();

  private final PortRules rules;

  PortNegotiator(PortRules rules) {
    this.rules = rules;
  }

  @Override
  public AsciiString scheme() {
    return grpc.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
    return PortSniffer.first(
        rules,
        (channel, security, known, memory) -> {
          FrameLogs.silence(grpcHandler);
          grpcHandler.connection().addListener(new FrameFloodLimit(channel));
          Http2Pages.attach(grpcHandler, rules, security);
          MalformedRequestFilter.attach(grpcHandler);
          GrpcFastPath.open(grpcHandler, rules.fastMethods(), known);
          known.get(GrpcJavaCall.Handover.ATTRIBUTE).admission =
              StreamAdmission.attach(grpcHandler, memory, channel);
          return grpc.newHandler(grpcHandler);
        });
  }

  @Override
  public void close() {
    grpc.close();
  }
}
