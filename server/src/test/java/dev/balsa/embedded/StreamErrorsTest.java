package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Ports;
import dev.balsa.server.platform.logging.LogTap;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A peer that was paused, or a client that disconnects, breaks streams and connections. That is no
 * news.
 */
class StreamErrorsTest {

  private static final String GRPC = "io.grpc.netty.shaded.io.grpc.netty";

  private static final String SETTINGS = "000000040000000000";

  /** A PRIORITY frame that lets stream 1 depend on itself. */
  private static final String BAD_PRIORITY = "000005020000000001" + "0000000100";

  /** A PING frame on stream 1, which is an error of the whole connection. */
  private static final String BAD_PING = "000008060000000001" + "0000000000000000";

  private static final int RST_STREAM = 3;

  @Test
  void onlyTheApplicationsOwnServerLogsThem(@TempDir Path data) throws Exception {
    int peerPort = Ports.free();
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Server own = NettyServerBuilder.forAddress(any).build().start();
    try (LogTap log = new LogTap(GRPC, LogRecord::getMessage)) {
      try (var _ =
          EmbeddedBalsa.builder().join("127.0.0.1:" + peerPort).voters(1).directory(data).start()) {
        breakAStreamAndItsConnection(peerPort);
      }
      assertEquals(List.of(), log.lines);
      try (var _ = EmbeddedBalsa.builder().listen().start()) {
        breakAStreamAndItsConnection(own.getPort());
        own.shutdown().awaitTermination();
      }
      assertEquals(List.of("Stream Error", "Transport failed"), log.lines);
    } finally {
      own.shutdownNow().awaitTermination();
    }
  }

  /** Returns when the server has closed the connection; it may log that until it has stopped. */
  private static void breakAStreamAndItsConnection(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      String preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
      socket.getOutputStream().write(preface.getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().write(HexFormat.of().parseHex(SETTINGS + BAD_PRIORITY));
      DataInputStream frames = new DataInputStream(socket.getInputStream());
      for (int head = frames.readInt(); (head & 0xff) != RST_STREAM; head = frames.readInt()) {
        frames.skipNBytes((head >>> 8) + 5); // flags, stream and payload
      }
      socket.getOutputStream().write(HexFormat.of().parseHex(BAD_PING));
      frames.transferTo(OutputStream.nullOutputStream());
    }
  }
}
