package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.api.KVGrpc;
import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.Caller;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessSocketAddress;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How clients take turns when they compete for the log. */
class ConnectionIsClientTest {

  private final List<RequestSource> sources = new CopyOnWriteArrayList<>();
  private final DirectReplica replica =
      new DirectReplica() {
        @Override
        public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
          sources.add(reply.source());
          sources.add(reply.instead(outcome -> {}).source());
          super.propose(kind, body, caller, reply);
        }
      };
  private final Metrics metrics = new Metrics();
  private final ApiServices api =
      new ApiServices(replica.api(), ApiSettings.DEFAULT, metrics, SystemEnvironment.SYSTEM_CLOCK);

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  void writesOfAConnectionTakeTurnsWithThoseOfOthers() throws IOException {
    try (ClientPort port =
        ClientPort.open(
            ListenSettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            api,
            new HttpPages(replica.api(), ApiSettings.DEFAULT, metrics),
            Optional.empty())) {
      for (int i = 0; i < 2; i++) {
        putTwice(NettyChannelBuilder.forAddress(port.addresses().get(0)).usePlaintext().build());
      }
    }
    assertTwoConnections();
  }

  @Test
  @SuppressWarnings("try") // the port only has to be open
  void writesOfInProcessClientsTakeTurnsToo() throws IOException {
    SocketAddress address = new InProcessSocketAddress("two clients");
    try (SystemEnvironment machine = new SystemEnvironment("m");
        InProcessPort port = InProcessPort.open(address, api, machine, false)) {
      for (int i = 0; i < 2; i++) {
        putTwice(InProcessChannelBuilder.forAddress(address).build());
      }
    }
    assertTwoConnections();
  }

  private void assertTwoConnections() {
    assertEquals(8, sources.size());
    assertEquals(List.of(sources.get(0)), sources.subList(0, 4).stream().distinct().toList());
    assertEquals(List.of(sources.get(4)), sources.subList(4, 8).stream().distinct().toList());
    assertNotEquals(sources.get(0), sources.get(4));
  }

  private static void putTwice(ManagedChannel channel) {
    try {
      KVGrpc.newBlockingStub(channel).put(putOf("a", "").build());
      KVGrpc.newBlockingStub(channel).put(putOf("b", "").build());
    } finally {
      channel.shutdownNow();
    }
  }
}
