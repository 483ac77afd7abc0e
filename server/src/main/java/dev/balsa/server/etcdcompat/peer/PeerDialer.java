package dev.balsa.server.etcdcompat.peer;

import dev.balsa.client.dns.FreshDns;
import dev.balsa.client.dns.HostPort;
import dev.balsa.server.cluster.peer.PeerEventLoops;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SocketFiles;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;

/** Opens HTTP/1.1 connections to the peer URLs of etcd members. */
@SuppressWarnings("FutureReturnValueIgnored") // failures are reported to the caller
final class PeerDialer {

  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  private final FreshDns names = new FreshDns();
  private final PeerEventLoops loops;
  private final Environment environment;
  private final int connectMillis;
  private final String serverName;

  /**
   * @param connectMillis connect timeout
   */
  PeerDialer(PeerEventLoops loops, Environment environment, int connectMillis) {
    this(loops, environment, connectMillis, "");
  }

  /**
   * @param serverName the name that a server's certificate must contain; empty for its host
   */
  PeerDialer(PeerEventLoops loops, Environment environment, int connectMillis, String serverName) {
    this.serverName = serverName;
    this.loops = loops;
    this.environment = environment;
    this.connectMillis = connectMillis;
  }

  /**
   * Opens a connection. Must be called on the connections' thread.
   *
   * @param handler the handler behind the HTTP codec
   * @param failed called on that thread if the connection fails
   */
  void dial(URI url, ChannelHandler handler, Consumer<Throwable> failed) {
    if (SocketFiles.isSocketUrl(url)) {
      connect(url, SocketFiles.of(url), handler, failed);
      return;
    }
    String host = UrlList.hostOf(url);
    byte[] numeric = host == null ? null : NetUtil.createByteArrayFromIpAddressString(host);
    if (host == null) {
      failed.accept(new IOException("URL has no host: " + url));
    } else if (numeric != null) {
      connect(url, new InetSocketAddress(address(numeric), port(url)), handler, failed);
    } else if (!environment.execute(() -> resolve(url, host, handler, failed))) {
      failed.accept(new IOException("too busy to look up " + host));
    }
  }

  private static InetAddress address(byte[] numeric) {
    try {
      return InetAddress.getByAddress(numeric);
    } catch (IOException e) {
      throw new IllegalStateException("invalid IP address of " + numeric.length + " bytes", e);
    }
  }

  /** Resolves the host name in the background, because DNS may be slow. */
  private void resolve(URI url, String host, ChannelHandler handler, Consumer<Throwable> failed) {
    List<InetAddress> found;
    try {
      found = List.of(names.addresses(host));
    } catch (IOException e) {
      loops.messages().execute(() -> failed.accept(e));
      return;
    }
    loops.messages().execute(() -> connectToAny(url, found, handler, failed));
  }

  /** As Go does, tries the addresses in turn: a member may listen on only one of them. */
  void connectToAny(
      URI url, List<InetAddress> found, ChannelHandler handler, Consumer<Throwable> failed) {
    List<InetAddress> rest = found.subList(1, found.size());
    connect(
        url,
        new InetSocketAddress(found.get(0), port(url)),
        handler,
        rest.isEmpty() ? failed : cause -> connectToAny(url, rest, handler, failed));
  }

  private static int port(URI url) {
    int port = HostPort.of(url).port();
    int defaultPort = UrlList.isSecure(url) ? HTTPS_PORT : HTTP_PORT;
    return port < 0 ? defaultPort : port;
  }

  private void connect(
      URI url, SocketAddress address, ChannelHandler handler, Consumer<Throwable> failed) {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loops.messages())
            .channelFactory(loops.calling(address))
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (UrlList.isSecure(url)) {
                      String name = serverName.isEmpty() ? HostPort.of(url).host() : serverName;
                      channel
                          .pipeline()
                          .addLast(
                              loops.outgoingHttp1().newHandler(channel.alloc(), name, port(url)));
                    }
                    channel.pipeline().addLast(new HttpClientCodec(), new WhenConnected(handler));
                  }
                });
    if (!ChannelTypes.isFile(address)) {
      bootstrap.option(ChannelOption.TCP_NODELAY, true);
    }
    ChannelFuture connecting = bootstrap.connect(ChannelTypes.forChannel(address));
    connecting.addListener(
        done -> {
          if (!done.isSuccess()) {
            failed.accept(done.cause());
          }
        });
  }

  /** Adds a handler only to the attempt that succeeds, because it can join only one pipeline. */
  private static final class WhenConnected extends ChannelInboundHandlerAdapter {
    private final ChannelHandler handler;

    WhenConnected(ChannelHandler handler) {
      this.handler = handler;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      ctx.pipeline().replace(this, null, handler);
      ctx.fireChannelActive();
    }
  }
}
