package dev.balsa.tools.onecall;

import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A connection for a single call, to a gRPC server without TLS. */
public final class OneCall implements AutoCloseable {

  /** Slower servers are left to the regular client, which can try several at once. */
  private static final int CONNECT_MILLIS = 250;

  private final Socket socket;
  private final String endpoint;

  private OneCall(Socket socket, String endpoint) {
    this.socket = socket;
    this.endpoint = endpoint;
  }

  /**
   * Connects to the first available server.
   *
   * @param endpoints as {@code host:port}
   * @return empty if none is available
   */
  public static Optional<OneCall> to(List<String> endpoints) {
    for (String each : endpoints) {
      int colon = each.lastIndexOf(':');
      Socket socket = new Socket();
      try {
        InetAddress host = InetAddress.getByName(each.substring(0, colon));
        int port = Integer.parseInt(each.substring(colon + 1));
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
        return Optional.of(new OneCall(socket, each));
      } catch (IOException | RuntimeException e) {
        close(socket); // the regular client will report the reason
      }
    }
    return Optional.empty();
  }

  /** The server's endpoint as given. */
  public String endpoint() {
    return endpoint;
  }

  /**
   * Sends the request and waits for the answer. May be called only once.
   *
   * @param timeout the timeout
   * @return empty if the server answers with an error, or the connection is lost
   * @throws LateException if the server is available but does not answer in time
   */
  public <Q, A> Optional<A> call(MethodDescriptor<Q, A> method, Q request, Duration timeout)
      throws LateException {
    long endNanos = System.nanoTime() + timeout.toNanos();
    try (InputStream message = method.streamRequest(request)) {
      byte[] sent =
          CallFrames.request(endpoint, method.getFullMethodName(), message.readAllBytes());
      if (sent.length == 0) {
        return Optional.empty();
      }
      socket.getOutputStream().write(sent);
      byte[] response = new AnswerReader(socket, endNanos).read();
      return response.length < CallFrames.PREFIX_BYTES
          ? Optional.empty()
          : Optional.of(
              method.parseResponse(
                  new ByteArrayInputStream(
                      response,
                      CallFrames.PREFIX_BYTES,
                      response.length - CallFrames.PREFIX_BYTES)));
    } catch (InterruptedIOException e) {
      throw new LateException(endpoint);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    close(socket);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The connection is unusable either way.
    }
  }

  /** The timeout expired before the answer was complete. */
  public static final class LateException extends IOException {
    private static final long serialVersionUID = 1L;

    LateException(String endpoint) {
      super("http://" + endpoint + ": DEADLINE_EXCEEDED: request timed out");
    }
  }
}
