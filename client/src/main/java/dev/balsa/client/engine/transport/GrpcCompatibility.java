package dev.balsa.client.engine.transport;

import dev.balsa.api.GrpcVersions;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;

/**
 * Makes the client work with the gRPC artifacts on an application's class path.
 *
 * <p>These only work together in the same version, but Maven may select several. If another library
 * depends on an older gRPC, the core may be in that version and the client's transport in a newer
 * one that does not fit. Such a library brings a matching transport, which the client then uses.
 */
final class GrpcCompatibility {

  private static final String CORE = "io.grpc.internal.GrpcUtil";
  private static final String OTHER_TRANSPORT = "io.grpc.netty.NettyChannelBuilder";

  private GrpcCompatibility() {}

  /** Whether only the transport of another library matches gRPC's core. */
  static boolean needOtherTransport() {
    String core = GrpcVersions.of(CORE);
    return !core.isEmpty()
        && !core.equals(NettyChannelBuilder.class.getPackage().getImplementationVersion())
        && core.equals(GrpcVersions.of(OTHER_TRANSPORT));
  }

  /** The client may work, as with the other transport, while the application's servers do not. */
  static void warnOfConflict() {
    GrpcVersions.conflict()
        .ifPresent(
            advice ->
                System.getLogger("dev.balsa.client.BalsaClient")
                    .log(System.Logger.Level.WARNING, advice));
  }

  /** Returns a builder of a channel that uses the transport of another library. */
  static ManagedChannelBuilder<?> otherTransport(Address address, ChannelCredentials credentials) {
    try {
      return (ManagedChannelBuilder<?>)
          Class.forName(OTHER_TRANSPORT)
              .getMethod("forAddress", String.class, int.class, ChannelCredentials.class)
              .invoke(null, address.host(), address.port(), credentials);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "incompatible versions of gRPC artifacts: import grpc-bom", e);
    }
  }
}
