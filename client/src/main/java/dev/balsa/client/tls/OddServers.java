package dev.balsa.client.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;

/**
 * Remembers servers whose certificate only one TLS library accepts. With the other one, the
 * handshake ends before the trust manager sees the certificate, so after such a handshake the next
 * connection changes the library. Thread-safe.
 */
public final class OddServers {

  /**
   * The library of the last connection to a server.
   *
   * @param pending that connection, until the server has presented its certificate; then null
   */
  private record Attempt(TlsLibrary library, SSLEngine pending) {

    /** Whether the handshake was aborted. If the server does not listen, it does not even start. */
    private boolean wasAborted() {
      return pending != null
          && pending.isOutboundDone()
          && (library == TlsLibrary.JDK
              ? pending.isInboundDone()
              : pending.getHandshakeSession() != null);
    }
  }

  private final Map<String, Attempt> last = new ConcurrentHashMap<>();

  /** Returns the library for the next connection. */
  TlsLibrary libraryFor(String host, int port, TlsLibrary preferred) {
    Attempt attempt = last.get(nameOf(host, port));
    if (attempt == null) {
      return preferred;
    } else if (!attempt.wasAborted()) {
      return attempt.library();
    }
    return attempt.library() == TlsLibrary.JDK ? TlsLibrary.fastest() : TlsLibrary.JDK;
  }

  void recordAttempt(String host, int port, TlsLibrary library, SSLEngine with) {
    last.put(nameOf(host, port), new Attempt(library, with));
  }

  /** Records the chain that a server presented. */
  void recordChain(SSLEngine with, List<X509Certificate> chain) {
    String name = nameOf(with.getPeerHost(), with.getPeerPort());
    List<TlsLibrary> capable = TlsLibrary.accepting(chain);
    if (capable.size() == 1) {
      last.put(name, new Attempt(capable.get(0), null));
    } else {
      last.remove(name);
    }
  }

  private static String nameOf(String host, int port) {
    return host + ":" + port;
  }
}
