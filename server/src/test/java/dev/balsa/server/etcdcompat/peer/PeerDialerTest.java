package dev.balsa.server.etcdcompat.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.server.cluster.peer.PeerEventLoops;
import dev.balsa.server.cluster.peer.PeerTls;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Connections in etcd's peer protocol reach a member wherever Go would. */
class PeerDialerTest {

  @Test
  void aMemberMayListenOnOnlyOneAddressOfItsName() throws Exception {
    InetAddress listening = InetAddress.getLoopbackAddress();
    List<InetAddress> addresses = List.of(InetAddress.getByName("127.0.0.2"), listening);
    CompletableFuture<SocketAddress> reached = new CompletableFuture<>();
    var handler =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelActive(ChannelHandlerContext ctx) {
            reached.complete(ctx.channel().remoteAddress());
          }
        };
    try (ServerSocket member = new ServerSocket(0, 1, listening);
        Environment environment = new SystemEnvironment("test");
        PeerEventLoops loops = new PeerEventLoops(PeerTls.NONE)) {
      URI url = URI.create("http://m1:" + member.getLocalPort());
      PeerDialer dialer = new PeerDialer(loops, environment, 5_000);
      loops
          .messages()
          .execute(
              () -> dialer.connectToAny(url, addresses, handler, reached::completeExceptionally));
      assertEquals(member.getLocalSocketAddress(), reached.get(1, TimeUnit.MINUTES));
    }
  }
}
