package dev.balsa.server.storage.s3;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.Authorities;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.FileStamp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Makes TLS sockets, and keeps the TCP sockets below them. Closing a TLS socket waits for a thread
 * that is stuck in a write; closing its TCP socket ends that write. Thread-safe.
 */
final class AbortableTlsSockets extends SSLSocketFactory {

  private static final Log LOG = Log.of(AbortableTlsSockets.class);

  private final List<Socket> sockets = new ArrayList<>();
  private SSLSocketFactory factory;

  /** Of the bundle that {@link #factory} trusts; null for the JVM's authorities. */
  private FileStamp bundleStamp;

  /** Chooses the authorities for new connections; a changed bundle is read again. */
  synchronized void trust(Optional<AwsSettings.CaBundle> chosen) throws IOException {
    Optional<Path> bundle = chosen.map(AwsSettings.CaBundle::file);
    try {
      FileStamp stamp = bundle.map(FileStamp::of).orElse(null);
      if (bundle.isEmpty()) {
        factory = SSLContext.getDefault().getSocketFactory();
      } else if (!stamp.equals(bundleStamp)) {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {Authorities.read(bundle.get())}, null);
        factory = context.getSocketFactory();
        new PemFile(bundle.get()).warnOfSkippedParts();
      }
      bundleStamp = stamp;
    } catch (IOException | GeneralSecurityException e) {
      String setting = chosen.map(AwsSettings.CaBundle::setting).orElse("javax.net.ssl.trustStore");
      throw new IOException("cannot load the authorities (" + setting + "): " + e.getMessage(), e);
    }
  }

  /**
   * Breaks all connections, because the JDK does not tell which one a request uses. The SDK repeats
   * the other requests.
   */
  synchronized void abort() {
    for (Socket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("failed to close a connection to the bucket", e);
      }
    }
    sockets.clear();
  }

  @Override
  public synchronized Socket createSocket(Socket tcp, String host, int port, boolean autoClose)
      throws IOException {
    sockets.removeIf(Socket::isClosed);
    sockets.add(tcp);
    return factory.createSocket(tcp, host, port, autoClose);
  }

  // The JDK uses the methods below only after the one above has failed. They would bypass a proxy.

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw new SocketException("the connection was closed before the TLS handshake");
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return createSocket(host.getHostAddress(), port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return createSocket(host, port);
  }

  @Override
  public synchronized String[] getDefaultCipherSuites() {
    return factory.getDefaultCipherSuites();
  }

  @Override
  public synchronized String[] getSupportedCipherSuites() {
    return factory.getSupportedCipherSuites();
  }
}
