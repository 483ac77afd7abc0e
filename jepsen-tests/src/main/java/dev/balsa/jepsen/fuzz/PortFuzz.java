package dev.balsa.jepsen.fuzz;

import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import javax.net.ssl.SSLContext;

/** Sends malformed traffic to a server, case after case. Not thread-safe. */
final class PortFuzz implements AutoCloseable {

  /** Maximum number of connections that are left open in the middle of a message. */
  private static final int MAX_LEFT_OPEN = 64;

  private static final int TIMEOUT_MILLIS = 20;
  private static final int KINDS = 5;
  private static final int TLS_KIND = 4;

  private final int plainPort;
  private final int tlsPort;
  private final SSLContext tls;
  private final Queue<Socket> leftOpen = new ArrayDeque<>();

  PortFuzz(int plainPort, int tlsPort) throws GeneralSecurityException {
    this.plainPort = plainPort;
    this.tlsPort = tlsPort;
    this.tls = SSLContext.getInstance("TLS");
    tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
  }

  void run(long seed, long number) throws IOException {
    SplittableRandom random = new SplittableRandom(seed ^ (number * 0x9e3779b97f4a7c15L));
    MalformedTraffic malformed = new MalformedTraffic(random);
    int kind = random.nextInt(KINDS);
    if (kind == TLS_KIND) {
      send(plain(random.nextBoolean() ? tlsPort : plainPort), malformed.tls(tls), random);
      return;
    }
    byte[] bytes =
        switch (kind) {
          case 0 -> malformed.noise();
          case 1 -> malformed.http2();
          case 2 -> malformed.grpc();
          default -> malformed.http1();
        };
    int where = random.nextInt(4);
    Socket socket =
        where == 0
            ? tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), tlsPort)
            : plain(where == 1 ? tlsPort : plainPort);
    send(socket, bytes, random);
  }

  private static Socket plain(int port) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private void send(Socket socket, byte[] bytes, SplittableRandom random) throws IOException {
    try {
      socket.setSoTimeout(10_000); // for the TLS handshake
      int first = random.nextInt(bytes.length + 1);
      socket.getOutputStream().write(bytes, 0, first);
      socket.getOutputStream().flush();
      socket.getOutputStream().write(bytes, first, bytes.length - first);
      socket.getOutputStream().flush();
      socket.setSoTimeout(TIMEOUT_MILLIS);
      int unused = socket.getInputStream().read(new byte[4096]);
    } catch (SocketTimeoutException e) {
      // the server waits for more, or has no answer
    } catch (IOException e) {
      socket.close(); // the server closed the connection
      return;
    }
    if (random.nextInt(8) == 0) {
      leaveOpen(socket);
    } else {
      socket.close();
    }
  }

  private void leaveOpen(Socket socket) throws IOException {
    leftOpen.add(socket);
    if (leftOpen.size() > MAX_LEFT_OPEN) {
      leftOpen.remove().close();
    }
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : leftOpen) {
      socket.close();
    }
    leftOpen.clear();
  }
}
