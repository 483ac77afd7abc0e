package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The end of the server for other members. */
class PeerPortTest {

  /** HTTP/2's preface and an empty SETTINGS frame. */
  private static final byte[] GREETING =
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

  private static final int PING = 6;
  private static final int ACK = 1;

  @Test
  void aClosedPortKeepsNoIdleConnectionOpen() throws Exception {
    PeerTiming timing = PeerTiming.of(20_000_000L, 50, 5_000_000_000L);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (SystemEnvironment environment = new SystemEnvironment("test");
        PeerTransport transport =
            new PeerTransport(
                new Metrics().network, environment, timing, done -> done.accept(true));
        Socket caller = new Socket()) {
      FutureTask<Boolean> answered = new FutureTask<>(() -> getsAnswerToPing(caller));
      try (PeerPort port =
          PeerPort.open(List.of(new InetSocketAddress(loopback, 0)), List.of(), transport)) {
        caller.connect(port.addresses().get(0));
        caller.getOutputStream().write(GREETING);
        readFrame(caller);
        new Thread(answered).start();
      }
      // close() waits only briefly for a busy loop.
      EventLoopGroup loop = transport.loops().messages();
      loop.submit(() -> {}).get();
      loop.schedule(() -> {}, PeerPort.HANG_UP_MILLIS, TimeUnit.MILLISECONDS).get();
      assertFalse(sendPing(caller, 0, new byte[8]) && answered.get());
    }
  }

  /** Answers the server's pings, as a member does, until the server answers one or hangs up. */
  private static boolean getsAnswerToPing(Socket caller) {
    try {
      while (true) {
        byte[] frame = readFrame(caller);
        if (frame[0] == PING && frame[1] == ACK) {
          return true;
        } else if (frame[0] == PING && !sendPing(caller, ACK, Arrays.copyOfRange(frame, 6, 14))) {
          return false;
        }
      }
    } catch (IOException hungUp) {
      return false;
    }
  }

  /** Returns the type, the flags, the stream and the payload. */
  private static byte[] readFrame(Socket caller) throws IOException {
    DataInputStream in = new DataInputStream(caller.getInputStream());
    byte[] frame = new byte[6 + ((in.readUnsignedShort() << 8) | in.readUnsignedByte())];
    in.readFully(frame);
    return frame;
  }

  /** Returns false if the server has hung up. */
  private static boolean sendPing(Socket caller, int flags, byte[] payload) {
    byte[] header = {0, 0, 8, PING, (byte) flags, 0, 0, 0, 0};
    try {
      caller.getOutputStream().write(ByteBuffer.allocate(17).put(header).put(payload).array());
      return true;
    } catch (IOException hungUp) {
      return false;
    }
  }
}
