package dev.balsa.server.platform.tls;

import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** A TLS server that sends each client the common name of its certificate. */
@SuppressWarnings("FutureReturnValueIgnored") // failures are visible in what clients receive
final class TlsGreeter implements AutoCloseable {

  private static final String STRANGER = "stranger";
  private static final int TIMEOUT_SECONDS = 30;

  private final EventLoopGroup loops;
  private final Channel listening;

  /** The ports of the clients whose connections the server has closed. */
  private final BlockingQueue<Integer> closedPorts = new LinkedBlockingQueue<>();

  TlsGreeter(TlsServer tls) {
    loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    listening =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    int port = ((InetSocketAddress) channel.remoteAddress()).getPort();
                    channel.closeFuture().addListener(closed -> closedPorts.add(port));
                    channel
                        .pipeline()
                        .addLast(
                            new HandshakeHandler(
                                tls,
                                Runnable::run,
                                (ctx, session, event) ->
                                    new Greeting(HandshakeHandler.certificateOf(session)),
                                null,
                                true));
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
  }

  int port() {
    return ((InetSocketAddress) listening.localAddress()).getPort();
  }

  /** Sends the client's name, and closes the connection. */
  private static final class Greeting extends ChannelInboundHandlerAdapter {
    private final X509Certificate caller;

    private Greeting(X509Certificate caller) {
      this.caller = caller;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      String name = caller == null ? STRANGER : CertificateSubject.commonName(caller);
      ByteBuf words = ctx.alloc().buffer();
      ByteBufUtil.writeUtf8(words, name.isEmpty() ? "no common name" : name);
      ctx.writeAndFlush(words).addListener(written -> ctx.close());
    }
  }

  /**
   * Connects with this member's own TLS client. Returns what it receives; empty if it was rejected.
   */
  String greets(SslContext caller) throws IOException {
    return greets(caller, "127.0.0.1");
  }

  /** The same for a caller that knows the server under this host name. */
  String greets(SslContext caller, String host) throws IOException {
    return greets(caller, host, failure -> "");
  }

  /** The same, but returns the logged reason if it was rejected. */
  String answers(SslContext caller) throws IOException {
    return greets(caller, "127.0.0.1", HandshakeErrors::textOf);
  }

  private String greets(SslContext caller, String host, Function<Throwable, String> failed)
      throws IOException {
    CompletableFuture<String> heard = new CompletableFuture<>();
    new Bootstrap()
        .group(loops)
        .channel(NioSocketChannel.class)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                channel
                    .pipeline()
                    .addLast(caller.newHandler(channel.alloc(), host, port()))
                    .addLast(new Ear(heard, failed));
              }
            })
        .connect(InetAddress.getLoopbackAddress(), port())
        .syncUninterruptibly();
    try {
      return heard.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      throw new IOException("heard nothing", e);
    }
  }

  /** Collects the received text until the connection closes. */
  private static final class Ear extends SimpleChannelInboundHandler<ByteBuf> {
    private final CompletableFuture<String> heard;
    private final StringBuilder words = new StringBuilder();

    private final Function<Throwable, String> failed;

    private Ear(CompletableFuture<String> heard, Function<Throwable, String> failed) {
      this.heard = heard;
      this.failed = failed;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf message) {
      words.append(message.toString(StandardCharsets.UTF_8));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      heard.complete(words.toString());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      ctx.close().addListener(closed -> heard.complete(failed.apply(cause)));
    }
  }

  /**
   * Connects with the JDK's TLS. Returns what it receives; empty if it was rejected. By then the
   * server has drawn its conclusions from this connection, also if the client has aborted it.
   */
  String greets(SSLContext caller) throws IOException {
    SSLSocket socket = (SSLSocket) caller.getSocketFactory().createSocket("127.0.0.1", port());
    int port = socket.getLocalPort();
    String heard;
    try (socket) {
      socket.setTcpNoDelay(true);
      heard = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (javax.net.ssl.SSLException | java.net.SocketException e) {
      heard = "";
    }
    awaitClosed(port);
    return heard;
  }

  private void awaitClosed(int port) throws IOException {
    try {
      for (Integer closed = 0; closed != port; ) {
        closed = closedPorts.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (closed == null) {
          throw new IOException("the server keeps the connection open");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  @Override
  public void close() {
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
