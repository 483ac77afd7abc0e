package dev.balsa.server.platform.env;

import dev.balsa.api.HostLibrary;
import dev.balsa.api.SocketFileAddress;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.local.LocalAddress;
import io.grpc.netty.shaded.io.netty.channel.local.LocalServerChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;

/**
 * Chooses the Netty channel class for an address, matching the event loops of {@link
 * NettyEventLoops}.
 */
public final class ChannelTypes {

  private ChannelTypes() {}

  /** Whether the address is a Unix domain socket. */
  public static boolean isFile(SocketAddress address) {
    return address instanceof UnixDomainSocketAddress;
  }

  /** Whether the address is a TCP port: neither a Unix socket nor an in-process address. */
  public static boolean isTcp(SocketAddress address) {
    return !isFile(address)
        && !(address instanceof DomainSocketAddress)
        && !(address instanceof LocalAddress);
  }

  /** Returns the channel class for listening. */
  static Class<? extends ServerChannel> listening(SocketAddress address) {
    boolean epoll = Epoll.isAvailable();
    if (address instanceof LocalAddress) {
      return LocalServerChannel.class;
    }
    if (isFile(address)) {
      requireSocketFiles();
      return epoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class;
    }
    return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /** Returns the channel class for connecting. */
  public static Class<? extends Channel> calling(SocketAddress address) {
    boolean epoll = Epoll.isAvailable();
    if (isFile(address)) {
      requireSocketFiles();
      return epoll ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class;
    }
    return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /** Without epoll, socket files need a newer Netty than everything else. */
  private static void requireSocketFiles() {
    if (!Epoll.isAvailable()) {
      new HostLibrary("io.grpc", "grpc-bom", "1.67.1", () -> NioDomainSocketChannel.class)
          .require();
    }
  }

  /** Returns the address in the form that these channel classes require. */
  public static SocketAddress forChannel(SocketAddress address) {
    return Epoll.isAvailable() && address instanceof UnixDomainSocketAddress file
        ? new SocketFileAddress(file.getPath())
        : address;
  }
}
