package dev.balsa.embedded;

import dev.balsa.server.api.transport.InProcessAddress;
import io.grpc.ManagedChannelBuilder;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.net.SocketAddress;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Checks whether gRPC's in-process transport can be used. If an application pins some gRPC modules
 * to another version, the transport may not link with {@code grpc-core}; members then open ports
 * instead.
 */
final class InProcessTransport {

  private static final boolean USABLE = isUsable(new AnonymousInProcessSocketAddress());

  private InProcessTransport() {}

  private static boolean isUsable(SocketAddress anywhere) {
    try {
      return InProcessServerBuilder.forAddress(anywhere).build() != null;
    } catch (LinkageError e) {
      System.getLogger(InProcessTransport.class.getName())
          .log(
              System.Logger.Level.INFO,
              "using ports instead of the in-process transport, because the gRPC artifacts"
                  + " have different versions: "
                  + e);
      return false;
    }
  }

  /** Whether the in-process transport is available. */
  static boolean isUsable() {
    return USABLE;
  }

  /** Returns a new in-process address for one member; null if the transport is not available. */
  static SocketAddress newAddress() {
    return USABLE ? new InProcessAddress() : null;
  }

  /** Makes an in-process channel use this timer instead of the one that gRPC shares. */
  static ManagedChannelBuilder<?> withTimer(
      ManagedChannelBuilder<?> channel, ScheduledExecutorService timer) {
    return USABLE && channel instanceof InProcessChannelBuilder inProcess
        ? inProcess.scheduledExecutorService(timer)
        : channel;
  }

  /** Returns a builder for channels to such an address. */
  static ManagedChannelBuilder<?> channelTo(SocketAddress address) {
    InProcessAddress member = (InProcessAddress) address;
    // gRPC calls the interceptor that was added last first.
    return InProcessChannelBuilder.forAddress(member.transport())
        .intercept(new LateCalls())
        .intercept(member.newInterceptor());
  }
}
