package dev.balsa.server.api.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** An HTTP/1.1 client that lets tests define every byte that is sent. */
final class HttpClientProbe implements AutoCloseable {

  /** A response as it was received. */
  record Response(String statusLine, List<String> headers, String body) {
    int status() {
      return Integer.parseInt(statusLine.substring(9, 12)); // after "HTTP/1.1 "
    }

    String header(String name) {
      String prefix = name.toLowerCase(java.util.Locale.ROOT) + ": ";
      return headers.stream()
          .filter(line -> line.toLowerCase(java.util.Locale.ROOT).startsWith(prefix))
          .map(line -> line.substring(prefix.length()))
          .findFirst()
          .orElse(null);
    }
  }

  private static final int READ_TIMEOUT_MILLIS = 20_000;

  final Socket socket;

  HttpClientProbe(InetSocketAddress address) throws IOException {
    socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
  }

  /** Sends one GET on a new connection. */
  static Response get(InetSocketAddress address, String target) throws IOException {
    return request(address, "GET", target);
  }

  static Response request(InetSocketAddress address, String method, String target)
      throws IOException {
    try (HttpClientProbe probe = new HttpClientProbe(address)) {
      probe.send(method + " " + target + " HTTP/1.1\r\nHost: x\r\n\r\n");
      return probe.read();
    }
  }

  void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    socket.getOutputStream().flush();
  }

  /** The next response; null if the server closed the connection instead. */
  Response read() throws IOException {
    Response head = head();
    if (head == null) {
      return null;
    }
    int length = Integer.parseInt(head.header("content-length"));
    String body = new String(socket.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
    return new Response(head.statusLine(), head.headers(), body);
  }

  /** The next response without its body, which has to be read separately. */
  Response head() throws IOException {
    InputStream in = socket.getInputStream();
    String statusLine = line(in);
    if (statusLine == null) {
      return null;
    }
    List<String> headers = new ArrayList<>();
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      headers.add(line);
    }
    return new Response(statusLine, headers, "");
  }

  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = in.read();
    while (next != '\n') {
      if (next < 0) {
        return null;
      } else if (next != '\r') {
        line.write(next);
      }
      next = in.read();
    }
    return line.toString(StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
