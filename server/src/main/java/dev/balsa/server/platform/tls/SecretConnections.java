package dev.balsa.server.platform.tls;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The open connections that rest on a secret, which end when it is removed. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails to close is closed anyway
final class SecretConnections {

  /** A caller that also has the next secret gets its answers before it has to connect again. */
  private static final long GRACE_SECONDS = 10;

  /**
   * @param reloads of the secret at the last check; 0 at first, because a handshake may outlast one
   */
  private record Proof(BooleanSupplier holds, int reloads) {}

  private final Map<Channel, Proof> open = new ConcurrentHashMap<>();

  /**
   * @param holds whether the connection may stay with the current secrets
   */
  void add(Channel connection, BooleanSupplier holds) {
    open.put(connection, new Proof(holds, 0));
    connection.closeFuture().addListener(closed -> open.remove(connection));
  }

  /** Checks each connection once after a change of the secret. Blocks. */
  void check(int reloads) {
    // Each connection is checked by itself, so the order does not matter.
    open.forEach(
        (connection, proof) -> {
          if (proof.reloads() == reloads) {
            return;
          }
          if (proof.holds().getAsBoolean()) {
            open.replace(connection, new Proof(proof.holds(), reloads));
          } else {
            end(connection);
          }
        });
  }

  private void end(Channel connection) {
    open.remove(connection);
    connection.close(); // gRPC takes no more calls, but would wait for streams
    connection.eventLoop().schedule(() -> cut(connection), GRACE_SECONDS, TimeUnit.SECONDS);
  }

  private static void cut(Channel connection) {
    ChannelHandlerContext socket = connection.pipeline().firstContext();
    if (socket != null) {
      socket.close();
    }
  }
}
