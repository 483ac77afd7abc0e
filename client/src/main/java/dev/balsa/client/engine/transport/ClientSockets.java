package dev.balsa.client.engine.transport;

import dev.balsa.api.DirectMemory;
import dev.balsa.api.FrameLogs;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.AbstractNioChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A client's TCP sockets. An event loop that dies for lack of memory leaves its sockets open, and
 * the server would keep their watches for as long as this process runs. Thread-safe.
 */
final class ClientSockets {

  private final Set<Channel> open;

  ClientSockets(ClientEnvironment environment) {
    open = environment.newConcurrentSet();
  }

  /**
   * Creates a socket that is not connected yet.
   *
   * @param prepare adds handlers; the socket is closed if that runs out of memory
   */
  Channel create(Consumer<Channel> prepare) {
    Channel socket = Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
    try {
      DirectMemory.conserve(socket);
      FrameLogs.silenceOutgoing(socket);
      prepare.accept(socket);
      open.add(socket);
      var unused = socket.closeFuture().addListener(closed -> open.remove(socket));
    } catch (OutOfMemoryError e) {
      socket.unsafe().closeForcibly();
      throw e;
    }
    return socket;
  }

  /** Closes the sockets of event loops that have ended. */
  void closeLeftovers() {
    for (Iterator<Channel> each = open.iterator(); each.hasNext(); ) {
      Channel socket = each.next();
      if (socket.isRegistered() && socket.eventLoop().isTerminated()) {
        closeDirectly(socket);
        each.remove();
      }
    }
  }

  private static void closeDirectly(Channel socket) {
    try {
      if (socket instanceof UnixChannel epoll) {
        epoll.fd().close();
      } else if (socket instanceof AbstractNioChannel nio) {
        nio.unsafe().ch().close();
      }
    } catch (IOException e) {
      Recovery.log(ClientSockets.class, "failed to close a socket", e);
    }
  }
}
