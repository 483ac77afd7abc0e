package dev.balsa.server.platform.env;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import io.grpc.Server;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PortSocketsTest {

  private static final int WAIT_SECONDS = 60;

  /** Ends an event loop as a full heap does: its attempt to log the error fails, too. */
  private static final class Unloggable extends Error {
    private static final long serialVersionUID = 1;

    @Override
    public void printStackTrace(PrintWriter out) {
      throw new OutOfMemoryError("on purpose");
    }
  }

  @Test
  void aPortWhoseEventLoopHasDiedHangsUpAndCanBeOpenedAgain() throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    EventLoopGroup loop = NettyEventLoops.group(1, "dying");
    PortSockets sockets = new PortSockets();
    Server server = GrpcPorts.listen(List.of(address), loop, sockets).build().start();
    try (Socket client = new Socket(address.getAddress(), address.getPort())) {
      client.setSoTimeout(WAIT_SECONDS * 1_000);
      assertNotEquals(-1, client.getInputStream().read());
      loop.execute(
          () -> {
            throw new Unloggable();
          });
      assertTrue(loop.awaitTermination(WAIT_SECONDS, TimeUnit.SECONDS));
      assertFalse(isFree(address), "the dead loop has left its socket open");

      CompletableFuture.runAsync(() -> sockets.close(server::shutdownNow))
          .get(WAIT_SECONDS, TimeUnit.SECONDS);
      client.getInputStream().transferTo(OutputStream.nullOutputStream()); // to its end
      assertTrue(isFree(address));
    } finally {
      var unused = loop.shutdownGracefully();
    }
  }

  /** gRPC has queued the bind already, and the event loop gets a thread for its shutdown. */
  @Test
  @SuppressWarnings("deprecation") // as in NettyEventLoops
  void aPortWhoseEventLoopCouldNotStartStaysFree() throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    AtomicBoolean full = new AtomicBoolean(true);
    ThreadFactory threads =
        task -> {
          if (full.getAndSet(false)) {
            throw new OutOfMemoryError("on purpose");
          }
          return new Thread(task);
        };
    EventLoopGroup loop =
        Epoll.isAvailable()
            ? new EpollEventLoopGroup(1, threads)
            : new NioEventLoopGroup(1, threads);
    PortSockets sockets = new PortSockets();
    Server server = GrpcPorts.listen(List.of(address), loop, sockets).build();

    assertThrows(OutOfMemoryError.class, () -> sockets.start(server));
    assertTrue(
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await(WAIT_SECONDS, TimeUnit.SECONDS));
    assertTrue(isFree(address));
  }

  private static boolean isFree(InetSocketAddress address) throws IOException {
    try (ServerSocket socket = new ServerSocket(address.getPort(), 1, address.getAddress())) {
      return socket.isBound();
    } catch (BindException taken) {
      return false;
    }
  }
}
