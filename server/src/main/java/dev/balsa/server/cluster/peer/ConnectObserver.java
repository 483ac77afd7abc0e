package dev.balsa.server.cluster.peer;

import dev.balsa.server.platform.tls.HandshakeErrors;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.function.Consumer;

/**
 * Reports why a new socket has reached no member: it did not connect, or the other side closed it
 * without a byte, as a proxy does whose member is down. It must come before the handlers of TLS and
 * gRPC, and leaves the pipeline when the first bytes arrive.
 */
@SuppressWarnings("FutureReturnValueIgnored") // they return the futures that they were given
final class ConnectObserver extends ChannelDuplexHandler {

  private final boolean secure;
  private final Consumer<Throwable> outcome;

  /** Whether the other side has answered, or this side has given up for a reason of its own. */
  private boolean knownToGrpc;

  private boolean reset;

  /**
   * @param secure whether the socket begins with TLS, which a member without TLS does not answer
   * @param outcome gets the cause when the socket has ended, or null if only gRPC knows it
   */
  ConnectObserver(boolean secure, Consumer<Throwable> outcome) {
    this.secure = secure;
    this.outcome = outcome;
  }

  @Override
  public void connect(
      ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise done) {
    done.addListener(
        attempt -> {
          if (attempt.isSuccess()) { // until its handshake ends, gRPC has the old failure, too
            done.channel().closeFuture().addListener(closed -> reportEnd());
          } else if (to instanceof InetSocketAddress named && named.isUnresolved()) {
            outcome.accept(new UnknownHostException(named.getHostString() + " does not resolve"));
          } else {
            outcome.accept(attempt.cause());
          }
        });
    context.connect(to, from, done);
  }

  /** Reports the failure of a TLS handshake that takes place below gRPC. */
  void handshakeFailed(Throwable cause) {
    if (HandshakeErrors.isRejection(cause)) {
      outcome.accept(cause);
    }
  }

  private void reportEnd() {
    String reason = secure ? HandshakeErrors.CLOSED : "the connection was closed without an answer";
    outcome.accept(knownToGrpc ? null : new EOFException(reason));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    knownToGrpc = true;
    context.pipeline().remove(this);
    context.fireChannelRead(bytes);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException && !HandshakeErrors.isTlsFailure(cause)) {
      reset = true; // gRPC now closes the socket, but the other side has ended it
    } else {
      knownToGrpc = true;
    }
    context.fireExceptionCaught(cause);
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise done) {
    knownToGrpc |= !reset;
    context.close(done);
  }
}
