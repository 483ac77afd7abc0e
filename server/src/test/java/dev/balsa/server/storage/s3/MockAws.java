package dev.balsa.server.storage.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.server.platform.tls.TlsConfig.KeyFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/**
 * An empty bucket, STS and a proxy on one loopback port, with and without TLS. As a proxy it
 * answers in place of the target, so it never opens a connection.
 */
final class MockAws implements AutoCloseable {

  private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");
  private static final int TLS_HANDSHAKE = 22;

  private static final String ROLE =
      """
      <%1$sResponse><%1$sResult><Credentials><AccessKeyId>role-key</AccessKeyId>
      <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
      <Expiration>2999-01-01T00:00:00Z</Expiration></Credentials></%1$sResult></%1$sResponse>
      """;

  /** The head of each request, with the body of a POST. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  /** How many more uploads it stops reading. */
  final AtomicInteger stalls = new AtomicInteger();

  final CountDownLatch stalled = new CountDownLatch(1);

  /** The next answers, each a status and an error code. */
  final Queue<String> errors = new ConcurrentLinkedQueue<>();

  /** What a request for a tunnel must contain. */
  volatile String proxyLogin = "";

  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final SSLSocketFactory tls;

  MockAws(KeyFiles files) throws IOException, GeneralSecurityException {
    KeyPairFiles pair = KeyPairFiles.read(files.certificate(), files.key());
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("own", pair.key(), new char[0], pair.chain().toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    tls = context.getSocketFactory();
    server.setReceiveBufferSize(64 << 10);
    inBackground(this::accept);
  }

  String url(String scheme) {
    return scheme + "://127.0.0.1:" + server.getLocalPort();
  }

  /** A task ends with an exception when its socket closes. */
  private void inBackground(Callable<Void> task) {
    var unused = threads.submit(task);
  }

  private Void accept() throws IOException {
    while (true) {
      Socket socket = server.accept();
      sockets.add(socket);
      inBackground(() -> serve(socket));
    }
  }

  private Void serve(Socket socket) throws IOException {
    int first = socket.getInputStream().read();
    if (first == TLS_HANDSHAKE) {
      return serve(
          tls.createSocket(socket, new ByteArrayInputStream(new byte[] {TLS_HANDSHAKE}), true));
    }
    String head = (char) first + head(socket.getInputStream());
    if (head.startsWith("PUT") && stalls.getAndDecrement() > 0) {
      sockets.add(socket); // the garbage collector would close a TLS socket, and end the stall
      stalled.countDown();
      return null;
    }
    Matcher length = LENGTH.matcher(head);
    byte[] body =
        socket.getInputStream().readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
    String form = head.startsWith("POST") ? new String(body, ISO_8859_1) : "";
    requests.add(head + form);
    if (head.startsWith("CONNECT") && head.contains(proxyLogin)) {
      socket.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
      return serve(socket);
    } else if (head.startsWith("CONNECT")) {
      reply(socket, "407 Login\r\nProxy-Authenticate: Basic realm=\"proxy\"", "");
    } else if (!errors.isEmpty()) {
      String error = errors.remove();
      reply(socket, error, "<Error><Code>" + error.substring(4) + "</Code></Error>");
    } else if (form.contains("WebIdentityToken=expired")) {
      reply(
          socket,
          "400 Bad",
          "<ErrorResponse><Error><Code>ExpiredToken</Code><Message>the token has expired</Message></Error></ErrorResponse>");
    } else if (form.startsWith("Action=")) {
      reply(socket, "200 OK", ROLE.formatted(form.split("[=&]", -1)[1]));
    } else {
      reply(socket, "200 OK", head.startsWith("GET") ? "<ListBucketResult/>" : "");
    }
    return null;
  }

  private static String head(InputStream in) throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    while (!head.toString(ISO_8859_1).endsWith("\r\n\r\n")) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.write(next);
    }
    return head.toString(ISO_8859_1);
  }

  private static void reply(Socket socket, String status, String body) throws IOException {
    try (socket) {
      String head =
          "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: " + body.length();
      socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(ISO_8859_1));
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.shutdownNow();
  }
}
