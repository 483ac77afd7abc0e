package dev.balsa.server.platform.env;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Shuts an event loop down during a task, in which case Netty leaves its sockets open. */
public final class BusyShutdown {

  private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  private BusyShutdown() {}

  /** Asserts that a connection to the port ends, although the task outlasts the owner's close. */
  public static void assertHangsUp(int port, EventLoop loop, AutoCloseable owner) throws Exception {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port)) {
      CompletableFuture<Void> busy = new CompletableFuture<>();
      CompletableFuture<Void> closed = new CompletableFuture<>();
      try (owner) {
        client.setSoTimeout(30_000);
        client.getOutputStream().write(HTTP2_PREFACE.getBytes(US_ASCII));
        assertNotEquals(-1, client.getInputStream().read());
        loop.execute(
            () -> {
              busy.complete(null);
              closed.join();
            });
        busy.get(1, TimeUnit.MINUTES);
      } finally {
        closed.complete(null);
      }
      assertTrue(hasEnded(client), "the connection is still open");
    }
  }

  private static boolean hasEnded(Socket client) throws IOException {
    try {
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (SocketException reset) { // the server had not read everything
      return true;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    }
  }
}
