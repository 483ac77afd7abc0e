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
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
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

  /**
   * @param connectMillis connect timeout
   */
  PeerDialer(PeerEventLoops loops, Environment environment, int connectMillis) {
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
    InetAddress found;
    try {
      found = names.addresses(host)[0];
    } catch (IOException e) {
      loops.messages().execute(() -> failed.accept(e));
      return;
    }
    InetSocketAddress address = new InetSocketAddress(found, port(url));
    loops.messages().execute(() -> connect(url, address, handler, failed));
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
                      channel
                          .pipeline()
                          .addLast(
                              loops
                                  .outgoingHttp1()
                                  .newHandler(channel.alloc(), HostPort.of(url).host(), port(url)));
                    }
                    channel.pipeline().addLast(new HttpClientCodec(), handler);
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
}
