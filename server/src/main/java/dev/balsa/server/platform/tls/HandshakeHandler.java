package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Accepts a connection when its TLS handshake is complete and its caller has been verified; closes
 * it otherwise. Adds the TLS handler to the pipeline before itself.
 *
 * <p>A stalled handshake only occupies its own connection, for {@value TlsServer#HANDSHAKE_MILLIS}
 * ms at most.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
public final class HandshakeHandler extends ChannelInboundHandlerAdapter {

  private static final Log LOG = Log.of(HandshakeHandler.class);

  private final TlsServer tls;
  private final Executor background;
  private final Secured secured;

  /** Data received after the handshake while the caller's origin is checked: at most one read. */
  private final Queue<Object> early = new ArrayDeque<>();

  private final PlaintextAlerts alerts = new PlaintextAlerts();
  private final boolean http2;
  private Object event;
  private boolean done;

  /** Null for the usual one. */
  private TlsLibrary library;

  /**
   * @param background runs certificate checks, which may block
   * @param event the event that gRPC has already fired; null if there is none
   * @param http2 whether HTTP/2 is offered, beside HTTP/1.1
   */
  public HandshakeHandler(
      TlsServer tls, Executor background, Secured secured, Object event, boolean http2) {
    this.tls = tls;
    this.background = background;
    this.secured = secured;
    this.event = event;
    this.http2 = http2;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    library = tls.libraryFor(ctx.channel().remoteAddress());
    ctx.pipeline()
        .addBefore(ctx.name(), null, alerts)
        .addBefore(ctx.name(), null, tls.newHandler(ctx.alloc(), background, library, http2));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object userEvent) {
    if (userEvent instanceof SslHandshakeCompletionEvent end) {
      handshakeEnded(ctx, end);
    } else if (event == null) {
      event = userEvent;
    } else {
      ctx.fireUserEventTriggered(userEvent);
    }
  }

  private void handshakeEnded(ChannelHandlerContext ctx, SslHandshakeCompletionEvent end) {
    if (!end.isSuccess()) {
      tls.failed(ctx.channel().remoteAddress(), library, end.cause());
      refuse(ctx, end.cause());
      return;
    }
    ctx.pipeline().remove(alerts);
    SSLSession session = ctx.pipeline().get(SslHandler.class).engine().getSession();
    X509Certificate caller = certificateOf(session);
    tls.onHandshake(ctx.channel(), caller);
    if (!tls.config().checkOrigin()
        || caller == null
        || !(ctx.channel().remoteAddress() instanceof InetSocketAddress from)) {
      pass(ctx, session);
      return;
    }
    ctx.channel().config().setAutoRead(false);
    tls.origins()
        .validationError(caller, from.getAddress())
        .thenAccept(error -> ctx.executor().execute(() -> originKnown(ctx, session, error)));
  }

  private void originKnown(ChannelHandlerContext ctx, SSLSession session, String error) {
    if (error != null) {
      refuse(ctx, new SSLPeerUnverifiedException(error));
    } else if (ctx.channel().isActive()) {
      ctx.channel().config().setAutoRead(true);
      pass(ctx, session);
    }
  }

  /** The caller's certificate; null if it presented none. */
  public static X509Certificate certificateOf(SSLSession session) {
    try {
      Certificate[] chain = session.getPeerCertificates();
      return chain.length > 0 && chain[0] instanceof X509Certificate own ? own : null;
    } catch (SSLPeerUnverifiedException e) {
      return null; // no certificate was requested
    }
  }

  private void pass(ChannelHandlerContext ctx, SSLSession session) {
    done = true;
    ctx.pipeline().addAfter(ctx.name(), null, secured.next(ctx, session, event));
    if (event != null) {
      ctx.fireUserEventTriggered(event);
    }
    for (Object message = early.poll(); message != null; message = early.poll()) {
      ctx.fireChannelRead(message);
    }
    ctx.fireChannelReadComplete();
    ctx.pipeline().remove(this);
  }

  private void refuse(ChannelHandlerContext ctx, Throwable cause) {
    if (!done) {
      done = true;
      String alert = alerts.first();
      String reason =
          alert == null ? HandshakeErrors.textOf(cause) : HandshakeErrors.textOfAlert(alert);
      if (HandshakeErrors.isClosedByPeer(reason)) {
        // Peers that restart and TCP health checks do this; as in etcd, it is no warning.
        LOG.debug(reason, "remote-addr", ctx.channel().remoteAddress());
      } else {
        tls.rejected().log(ctx, reason);
      }
    }
    ctx.close();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (done) {
      ReferenceCountUtil.release(message); // rejected; the connection is closing
    } else {
      early.add(message);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    refuse(ctx, cause);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    early.forEach(ReferenceCountUtil::release);
    early.clear();
  }

  /** Takes over a connection after the handshake and the verification of the caller. */
  @FunctionalInterface
  public interface Secured {

    /**
     * Creates the handler that replaces the {@link HandshakeHandler}. Called on the connection's
     * event loop.
     *
     * @param event the event that gRPC fired before; the next handler must pass it on
     */
    ChannelHandler next(ChannelHandlerContext ctx, SSLSession session, Object event);
  }
}
