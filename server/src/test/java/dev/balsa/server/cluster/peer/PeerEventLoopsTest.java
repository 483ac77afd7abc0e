package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.env.BusyShutdown;
import dev.balsa.server.platform.env.NettyEventLoops;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PeerEventLoopsTest {

  @Test
  void aConnectionThatIsOpenedWhileTheLoopsEndIsClosed() throws Exception {
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      PeerEventLoops loops = new PeerEventLoops(null);
      EventLoop loop = loops.messages().next();
      SocketAddress address = peer.getLocalSocketAddress();
      Bootstrap late =
          new Bootstrap()
              .group(loop)
              .channelFactory(loops.calling(address))
              .handler(new ChannelInboundHandlerAdapter());
      CountDownLatch running = new CountDownLatch(1);
      loop.execute(
          () -> {
            running.countDown();
            Eventually.until("the shutdown begins", loop::isShuttingDown);
            var unused = late.register().channel().connect(address); // as gRPC does
          });
      running.await();
      // The loop has to end first, because close() waits only briefly.
      assertTrue(loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await(1, TimeUnit.MINUTES));
      loops.close();
      peer.setSoTimeout(10_000);
      try (Socket connection = peer.accept()) {
        connection.setSoTimeout(10_000);
        assertEquals(-1, connection.getInputStream().read());
      }
    }
  }

  @Test
  void anAcceptedConnectionIsClosedIfItsLoopIsBusyAtTheEnd() throws Exception {
    try (SystemEnvironment environment = new SystemEnvironment("test")) {
      PeerTiming timing = PeerTiming.of(20_000_000L, 50, 5_000_000_000L);
      PeerTransport transport =
          new PeerTransport(new Metrics().network, environment, timing, done -> done.accept(true));
      InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      try (PeerPort port = PeerPort.open(List.of(anyPort), List.of(), transport)) {
        BusyShutdown.assertHangsUp(
            port.addresses().get(0).getPort(), transport.loops().messages().next(), transport);
      }
    }
  }

  @Test
  void aLoopIsClosedIfThereIsNoMemoryForTheNextOne() {
    EventLoopGroup first = NettyEventLoops.group(1, "first");
    Function<String, EventLoopGroup> groups =
        name -> {
          if (name.equals("balsa-peer")) {
            return first;
          }
          throw new OutOfMemoryError("Java heap space");
        };
    assertThrows(OutOfMemoryError.class, () -> new PeerEventLoops(null, groups));
    assertTrue(first.isShuttingDown());
  }
}
