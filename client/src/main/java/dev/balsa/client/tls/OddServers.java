package dev.balsa.client.tls;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLEngine;

/**
 * Remembers servers whose certificate only one TLS library accepts. With the other one, the
 * handshake ends before the trust manager sees the certificate, so after such a handshake the next
 * connection changes the library. Thread-safe.
 */
public final class OddServers {

  /**
   * The library of the last connection to a server.
   *
   * @param pending that connection, until the server has presented its certificate; then null
   * @param silent whether the server is known not to have reacted to that connection
   */
  private record Attempt(TlsLibrary library, SSLEngine pending, boolean silent) {

    /** Whether the handshake was aborted. If the server does not listen, it does not even start. */
    private boolean wasAborted() {
      return pending != null
          && !silent
          && pending.isOutboundDone()
          && (library == TlsLibrary.JDK
              ? pending.isInboundDone()
              : pending.getHandshakeSession() != null);
    }
  }

  /** Servers that have gone for good leave their last attempt behind. */
  private static final int MAX_SERVERS = 256;

  /** The servers that were called most recently. */
  private final Map<String, Attempt> last =
      Collections.synchronizedMap(
          new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Attempt> eldest) {
              return size() > MAX_SERVERS;
            }
          });

  /** Returns the library for the next connection. */
  TlsLibrary libraryFor(String host, int port, TlsLibrary preferred) {
    Attempt attempt = last.get(nameOf(host, port));
    if (attempt == null) {
      return preferred;
    } else if (!attempt.wasAborted()) {
      return attempt.library();
    }
    return attempt.library() == TlsLibrary.JDK ? TlsLibrary.fastest() : TlsLibrary.JDK;
  }

  void recordAttempt(String host, int port, TlsLibrary library, SSLEngine with) {
    last.put(nameOf(host, port), new Attempt(library, with, false));
  }

  /** Records the chain that a server presented. */
  void recordChain(SSLEngine with, List<X509Certificate> chain) {
    String name = nameOf(with.getPeerHost(), with.getPeerPort());
    List<TlsLibrary> capable = TlsLibrary.accepting(chain);
    if (capable.size() == 1) {
      last.put(name, new Attempt(capable.get(0), null, false));
    } else {
      last.remove(name);
    }
  }

  /**
   * Makes a handshake on a new socket not count if this side gives up before the server has
   * reacted. A server that is starting or overloaded would otherwise get the JDK's TLS, which costs
   * several times as much.
   */
  public Channel observe(Channel socket) {
    socket.pipeline().addFirst(new FirstReactionHandler());
    return socket;
  }

  /** Some servers refuse a handshake without an alert, so closing the socket is a reaction, too. */
  private final class FirstReactionHandler extends ChannelDuplexHandler {
    /** Null before the ClientHello, such as while talking to a proxy. */
    private SSLEngine waiting;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      SslHandler tls = ctx.pipeline().get(SslHandler.class);
      if (waiting == null && tls != null) {
        waiting = tls.engine();
        recordSilence(waiting, true);
      }
      var unused = ctx.write(message, promise);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
      if (ctx.channel().isActive()) {
        waiting = null; // what happens from now on is no reaction
      }
      var unused = ctx.close(promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      reacted(ctx);
      ctx.fireChannelRead(message);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      reacted(ctx);
      ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      reacted(ctx);
      ctx.fireExceptionCaught(cause);
    }

    private void reacted(ChannelHandlerContext ctx) {
      if (waiting != null) {
        recordSilence(waiting, false);
        ctx.pipeline().remove(this);
      }
    }
  }

  private void recordSilence(SSLEngine with, boolean silent) {
    last.computeIfPresent(
        nameOf(with.getPeerHost(), with.getPeerPort()),
        (name, attempt) ->
            with.equals(attempt.pending())
                ? new Attempt(attempt.library(), with, silent)
                : attempt);
  }

  private static String nameOf(String host, int port) {
    return host + ":" + port;
  }
}
