package dev.balsa.server.platform.env;

import dev.balsa.api.DirectMemory;
import dev.balsa.api.FrameLogs;
import dev.balsa.server.platform.errors.Causes;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Server;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ReflectiveChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.AbstractNioChannel;
import io.grpc.netty.shaded.io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The listening sockets of a port and their connections, or outgoing ones. An event loop that dies
 * for lack of memory leaves its sockets open, and a thread that waits for it to close them hangs.
 * Thread-safe.
 */
public final class PortSockets {

  private static final Log LOG = Log.of(PortSockets.class);

  private final Set<Channel> open = ConcurrentHashMap.newKeySet();

  /** Why a listening socket could not be created; null if all could. */
  private volatile Throwable notCreated;

  /** An event loop whose thread could not start still has the task that would bind a socket. */
  private volatile boolean abandoned;

  /** Returns a factory of listening sockets for this kind of address. */
  public ChannelFactory<ServerChannel> listening(SocketAddress address) {
    ChannelFactory<ServerChannel> factory =
        new ReflectiveChannelFactory<>(ChannelTypes.listening(address));
    return () -> {
      if (abandoned) {
        throw new IllegalStateException("the port has failed to open");
      }
      ServerChannel listener = null;
      try {
        listener = factory.newChannel();
        listener.pipeline().addFirst(new AcceptedConnections());
        add(listener);
        return listener;
      } catch (RuntimeException | OutOfMemoryError e) {
        notCreated = e;
        if (listener != null) {
          listener.unsafe().closeForcibly();
        }
        throw e;
      }
    };
  }

  /**
   * Returns a factory of outgoing connections to this kind of address.
   *
   * @param prepare adds handlers; the socket is closed if that runs out of memory
   */
  public ChannelFactory<Channel> calling(SocketAddress address, Consumer<Channel> prepare) {
    ChannelFactory<Channel> factory = new ReflectiveChannelFactory<>(ChannelTypes.calling(address));
    return () -> {
      Channel connection = factory.newChannel();
      try {
        DirectMemory.conserve(connection);
        FrameLogs.silenceOutgoing(connection);
        prepare.accept(connection);
        add(connection);
      } catch (OutOfMemoryError e) {
        connection.unsafe().closeForcibly();
        throw e;
      }
      return connection;
    };
  }

  /**
   * Closes the sockets of event loops that have ended. Netty leaves them open if the shutdown finds
   * a loop at work on a task, and a task may also connect during the last turn.
   */
  public void closeLeftovers() {
    for (Channel channel : open) {
      if (channel.isRegistered() && channel.eventLoop().isTerminated()) {
        closeDirectly(channel);
      }
    }
  }

  /** Starts a server. gRPC alone would not say why a socket cannot be created. */
  public Server start(Server server) throws IOException {
    try {
      return server.start();
    } catch (OutOfMemoryError e) {
      abandoned = true;
      throw e;
    } catch (IOException | RuntimeException e) {
      if (notCreated == null) {
        throw e;
      }
      throw new IOException("cannot create a socket: " + Causes.describe(notCreated), notCreated);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // returns the same future
  private void add(Channel channel) {
    open.add(channel);
    channel.closeFuture().addListener(closed -> open.remove(channel));
  }

  /**
   * Closes the sockets of dead event loops, and then the port. If a listening socket was among
   * them, the other sockets stay open until their event loops are shut down.
   *
   * @param orderly closes the port, and may wait for the event loops of the listening sockets
   */
  public void close(Runnable orderly) {
    boolean listenerIsDead = false;
    for (Channel channel : open) {
      if (channel.isRegistered() && channel.eventLoop().isShuttingDown()) {
        listenerIsDead |= channel instanceof ServerChannel;
        closeDirectly(channel);
      }
    }
    if (!listenerIsDead) {
      orderly.run();
    }
  }

  /**
   * Closes the sockets of the calling event loop, bypassing their handlers. Once a graceful
   * shutdown has begun, gRPC keeps even an idle connection open for a while, also if it is forced.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // it fails only if the connection has ended
  public void hangUp() {
    for (Channel channel : open) {
      if (channel.isRegistered() && channel.eventLoop().inEventLoop()) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
          first.close();
        }
      }
    }
  }

  private static void closeDirectly(Channel channel) {
    try {
      if (channel instanceof UnixChannel epoll) {
        epoll.fd().close();
      } else if (channel instanceof AbstractNioChannel nio) {
        nio.unsafe().ch().close();
      }
    } catch (IOException e) {
      LOG.warn("cannot close a socket", e);
    }
  }

  private final class AcceptedConnections extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      Channel connection = (Channel) accepted;
      try {
        DirectMemory.conserve(connection);
        add(connection);
      } catch (OutOfMemoryError e) { // no event loop has it yet, so its client would wait for ever
        connection.unsafe().closeForcibly();
        throw e;
      }
      context.fireChannelRead(connection);
    }
  }
}
