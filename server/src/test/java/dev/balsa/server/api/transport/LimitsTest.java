package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Limits for the size and duration of requests, and for the number of connections. */
class LimitsTest {

  private static final int SETTINGS_FRAME = 4;
  private static final int MAX_CONCURRENT_STREAMS = 3;
  private static final int MAX_HEADER_LIST_SIZE = 6;

  @Test
  void timesOutARequestThatTricklesIn() {
    EmbeddedChannel connection = frozen(new HttpTimeouts(withinNanos -> false));
    for (int i = 0; i < 29; i++) {
      after(connection, 1_000);
      connection.writeInbound(Unpooled.wrappedBuffer(new byte[] {'G'}));
      assertTrue(connection.isOpen(), "after " + i + " s");
    }
    after(connection, 1_000);
    assertFalse(connection.isOpen());
    connection.finishAndReleaseAll();
  }

  @Test
  void aRequestMayTakeAnyTimeWhileItMakesProgress() {
    EmbeddedChannel connection = frozen(new HttpTimeouts(withinNanos -> false));
    for (int i = 0; i < 100; i++) {
      after(connection, HttpTimeouts.REQUEST_MILLIS - 1);
      assertTrue(connection.isOpen(), "before packet " + i);
      connection.writeInbound(Unpooled.wrappedBuffer(new byte[1_200]));
    }
    after(connection, HttpTimeouts.REQUEST_MILLIS);
    assertFalse(connection.isOpen());
    connection.finishAndReleaseAll();
  }

  @Test
  void aClientWhosePingsWaitBehindItsLargeRequestHearsFromTheServer() throws IOException {
    try (ServerFixture server = new ServerFixture();
        FrameClient client = new FrameClient(server, 1 << 16)) {
      client.head(1, "/etcdserverpb.KV/Put", "content-type", "application/grpc");
      client.send(FrameClient.DATA, 0, 1, ByteBuffer.allocate(5).putInt(1, 600_000).array());
      client.send(FrameClient.DATA, 0, 1, new byte[10_000]);
      FrameClient.Frame frame = client.read();
      while (frame.type() != FrameClient.PING) {
        frame = client.read();
      }
      assertEquals(0, frame.flags());
    }
  }

  @Test
  void aRequestThatIsServedIsNotTimedAndAnIdleConnectionLasts() {
    HttpTimeouts timeouts = new HttpTimeouts(withinNanos -> false);
    EmbeddedChannel connection = frozen(timeouts);
    timeouts.requestArrived();
    after(connection, 10 * HttpTimeouts.IDLE_MILLIS);
    assertTrue(connection.isOpen(), "a watch goes on for as long as it likes");
    timeouts.answered(connection.pipeline().context(timeouts));
    after(connection, HttpTimeouts.IDLE_MILLIS - 1);
    assertTrue(connection.isOpen());
    after(connection, 1);
    assertFalse(connection.isOpen());
    connection.finishAndReleaseAll();
  }

  @Test
  void aConnectionIsNotIdleWhileItsLastResponseIsLeaving() {
    AtomicBoolean draining = new AtomicBoolean(true);
    HttpTimeouts timeouts = new HttpTimeouts(withinNanos -> draining.get());
    EmbeddedChannel connection = frozen(timeouts);
    timeouts.requestArrived();
    timeouts.answered(connection.pipeline().context(timeouts));
    after(connection, HttpTimeouts.IDLE_MILLIS);
    assertTrue(connection.isOpen());
    draining.set(false);
    after(connection, HttpTimeouts.IDLE_MILLIS);
    assertFalse(connection.isOpen());
    connection.finishAndReleaseAll();
  }

  private static EmbeddedChannel frozen(HttpTimeouts timeouts) {
    EmbeddedChannel connection = new EmbeddedChannel();
    connection.freezeTime();
    connection.pipeline().addLast(timeouts);
    return connection;
  }

  private static void after(EmbeddedChannel connection, long millis) {
    connection.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    connection.runScheduledPendingTasks();
  }

  @Test
  void advertisesStreamAndHeaderLimits() throws IOException {
    Metrics metrics = new Metrics();
    try (DirectReplica replica = new DirectReplica();
        ClientPort port =
            ClientPort.open(
                new ListenSettings(
                    List.of(
                        Listener.plain(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))),
                    null,
                    BalsaConfig.builder().set(LimitSettings.MAX_CONCURRENT_STREAMS, 17L).build()),
                new ApiServices(
                    replica.api(), ApiSettings.DEFAULT, metrics, SystemEnvironment.SYSTEM_CLOCK),
                new HttpPages(replica.api(), ApiSettings.DEFAULT, metrics))) {
      Map<Integer, Integer> advertised = settingsOf(port.addresses().get(0).getPort());
      assertEquals(17, advertised.get(MAX_CONCURRENT_STREAMS));
      assertTrue(
          advertised.get(MAX_HEADER_LIST_SIZE) > 0
              && advertised.get(MAX_HEADER_LIST_SIZE) <= 1 << 20);
    }
    try (ServerFixture boundless = new ServerFixture()) {
      Map<Integer, Integer> advertised = settingsOf(boundless.address().getPort());
      assertEquals(GrpcServerFactory.MAX_STREAMS, advertised.get(MAX_CONCURRENT_STREAMS));
    }
  }

  /** The first frame that a server sends. */
  private static Map<Integer, Integer> settingsOf(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket
          .getOutputStream()
          .write(
              "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                  .getBytes(StandardCharsets.ISO_8859_1));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      int length = (in.readUnsignedByte() << 16) | in.readUnsignedShort();
      assertEquals(SETTINGS_FRAME, in.readUnsignedByte());
      in.skipNBytes(1 + 4);
      Map<Integer, Integer> settings = new HashMap<>();
      for (int read = 0; read < length; read += 6) {
        int name = in.readUnsignedShort();
        settings.put(name, in.readInt());
      }
      return settings;
    }
  }
}
