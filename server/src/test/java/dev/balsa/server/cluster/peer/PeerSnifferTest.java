package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.env.ConnectionLimit;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Limits for the time and number of connections to the peer port that do not come from members. */
class PeerSnifferTest {

  private final ConnectionLimit connections = ConnectionLimit.forPeers();

  private EmbeddedChannel connection() {
    EmbeddedChannel connection = new EmbeddedChannel();
    connection.freezeTime();
    connection
        .pipeline()
        .addLast(new PeerSniffer(null, connections, channel -> new ChannelHandlerAdapter() {}));
    return connection;
  }

  private static void send(EmbeddedChannel connection, String text) {
    connection.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
  }

  private static void pass(EmbeddedChannel connection, long millis) {
    connection.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    connection.runScheduledPendingTasks();
  }

  @Test
  void closesConnectionsWithAnIncompleteRequest() {
    for (String sent : new String[] {"", "PR", "GET /members HTTP/1.1\r\n"}) {
      EmbeddedChannel connection = connection();
      send(connection, sent);
      pass(connection, PeerSniffer.DETECTION_TIMEOUT_MILLIS - 1);
      assertTrue(connection.isOpen(), sent);
      pass(connection, 1);
      assertFalse(connection.isOpen(), sent);
    }
  }

  @Test
  void aPeerConnectionHasNoTimeout() {
    EmbeddedChannel connection = connection();
    connection.pipeline().fireUserEventTriggered("negotiation");
    send(connection, "PRI * HTTP/2.0\r\n");
    pass(connection, 100 * PeerSniffer.DETECTION_TIMEOUT_MILLIS);
    assertTrue(connection.isOpen());
    connection.finishAndReleaseAll();
  }

  @Test
  void rejectsConnectionsBeyondTheLimitUntilOthersClose() {
    EmbeddedChannel first = connection();
    for (int i = 1; i < ConnectionLimit.MAX_OF_PEERS; i++) {
      connections.admit();
    }
    assertFalse(connection().isOpen());
    assertTrue(first.isOpen());
    assertTrue(first.close().awaitUninterruptibly().isSuccess());
    assertTrue(connection().isOpen());
  }
}
