package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.SecretTrust;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The open connections of clients with a secret, which end when it is removed. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails to close is closed anyway
final class SecretCallers {

  /** A client that also has the next secret gets its answers before it has to connect again. */
  private static final long GRACE_SECONDS = 10;

  /**
   * @param reloads of the secret at the last check; 0 at first, because a handshake may outlast one
   */
  private record Caller(X509Certificate certificate, int reloads) {}

  private final Map<Channel, Caller> open = new ConcurrentHashMap<>();

  void add(Channel connection, X509Certificate certificate) {
    open.put(connection, new Caller(certificate, 0));
    connection.closeFuture().addListener(closed -> open.remove(connection));
  }

  /** Checks each connection once after a change of the secret. Blocks. */
  void check(SecretTrust trust, int reloads) {
    // Each connection is checked by itself, so the order does not matter.
    open.forEach(
        (connection, caller) -> {
          if (caller.reloads() == reloads) {
            return;
          }
          try {
            trust.checkClientTrusted(new X509Certificate[] {caller.certificate()}, "EC");
            open.replace(connection, new Caller(caller.certificate(), reloads));
          } catch (CertificateException removed) {
            end(connection);
          }
        });
  }

  private void end(Channel connection) {
    open.remove(connection);
    connection.close(); // gRPC takes no more calls, but would wait for watches
    connection.eventLoop().schedule(() -> cut(connection), GRACE_SECONDS, TimeUnit.SECONDS);
  }

  private static void cut(Channel connection) {
    ChannelHandlerContext socket = connection.pipeline().firstContext();
    if (socket != null) {
      socket.close();
    }
  }
}
