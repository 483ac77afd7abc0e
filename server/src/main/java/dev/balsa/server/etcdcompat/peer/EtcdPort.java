package dev.balsa.server.etcdcompat.peer;

import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.env.ConnectionLimit;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.PortSockets;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.tls.HandshakeHandler;
import dev.balsa.server.platform.tls.TlsServer;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.WriteBufferWaterMark;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/** The server for etcd members, which uses etcd's peer protocol. Thread-safe. */
public final class EtcdPort implements AutoCloseable {

  /** Maximum number of bytes buffered for a slow reader before messages to it are dropped. */
  private static final int MAX_WAITING_BYTES = 64 << 20;

  private final List<Channel> sockets = new ArrayList<>();
  private final PortSockets all;
  private final List<SocketAddress> requested = new ArrayList<>();
  private final ConnectionLimit connections = ConnectionLimit.forPeers();
  private final EtcdLink link;

  private EtcdPort(EtcdLink link) {
    this.link = link;
    this.all = link.loops().newPort();
  }

  /**
   * Listens on all addresses.
   *
   * @param plain addresses without TLS
   * @param secure addresses with TLS
   * @throws IOException if one of the addresses cannot be listened on; none is open then
   */
  public static EtcdPort open(
      List<? extends SocketAddress> plain, List<? extends SocketAddress> secure, EtcdLink link)
      throws IOException {
    EtcdPort port = new EtcdPort(link);
    try {
      for (SocketAddress address : plain) {
        port.listen(address, null);
      }
      for (SocketAddress address : secure) {
        port.listen(address, link.tls().server());
      }
    } catch (IOException | RuntimeException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      port.close();
      throw e;
    }
    return port;
  }

  private void listen(SocketAddress address, TlsServer tls) throws IOException {
    SocketFiles.clear(List.of(address));
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(link.loop())
            .channelFactory(all.listening(address))
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(MAX_WAITING_BYTES / 2, MAX_WAITING_BYTES))
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    admit(channel, tls);
                  }
                });
    if (!ChannelTypes.isFile(address)) {
      bootstrap
          .childOption(ChannelOption.TCP_NODELAY, true)
          .childOption(ChannelOption.SO_KEEPALIVE, true);
    }
    ChannelFuture bound = bootstrap.bind(ChannelTypes.forChannel(address)).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    sockets.add(bound.channel());
    requested.add(address);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a failed channel closes, which is handled
  private void admit(Channel channel, TlsServer tls) {
    boolean admitted = connections.admit();
    channel.closeFuture().addListener(closed -> connections.release());
    if (!admitted) {
      channel.close();
    } else if (tls == null) {
      channel.pipeline().addLast(http());
    } else {
      channel
          .pipeline()
          .addLast(
              new HandshakeHandler(
                  tls, this::inBackground, (ctx, s, event) -> http(), null, false));
    }
  }

  private ChannelHandler http() {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel channel) {
        channel.pipeline().addLast(new HttpServerCodec(), new PeerRequestHandler(link));
      }
    };
  }

  private void inBackground(Runnable task) {
    if (!link.environment().execute(task)) {
      task.run(); // the executor is full, so the check runs here
    }
  }

  /** The bound TCP addresses, with the ports that the system chose; without Unix domain sockets. */
  public List<InetSocketAddress> addresses() {
    return sockets.stream()
        .map(Channel::localAddress)
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .toList();
  }

  /** Stops listening; open connections end when the link is closed. */
  @Override
  public void close() {
    all.close(this::closeSockets);
    SocketFiles.remove(requested);
  }

  private void closeSockets() {
    for (Channel socket : sockets) {
      ChannelFuture unused = socket.close().awaitUninterruptibly();
    }
  }
}
