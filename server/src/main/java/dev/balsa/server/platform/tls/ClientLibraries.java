package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.TlsLibrary;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers clients whose certificate only one TLS library accepts. The ClientHello says nothing
 * about the certificate, so the first connection fails; the next one from the same address uses the
 * other library. Keeps the last {@value #MAX_ADDRESSES} addresses. Thread-safe.
 */
final class ClientLibraries {

  private static final int MAX_ADDRESSES = 1000;

  /**
   * The library for an address.
   *
   * @param certain whether a certificate was seen that needs it; other clients at the same address
   *     do not undo such a choice
   */
  private record Choice(TlsLibrary library, boolean certain) {}

  /** Oldest first. */
  private final Map<Object, Choice> choices = new LinkedHashMap<>();

  /** Returns null if nothing is known about the address. */
  synchronized TlsLibrary neededBy(SocketAddress from) {
    Choice choice = choices.get(addressOf(from));
    return choice == null ? null : choice.library();
  }

  /**
   * Records a failed handshake.
   *
   * @param used what {@link #neededBy} returned for this connection
   */
  synchronized void failed(SocketAddress from, TlsLibrary used, Throwable failure) {
    Object address = addressOf(from);
    Choice last = choices.get(address);
    if (mentions(failure, "KEY_USAGE_BIT_INCORRECT")) {
      remember(address, new Choice(TlsLibrary.JDK, true));
    } else if (mentions(failure, "Failed to parse", "exceeds the maximum allowed")) {
      remember(address, new Choice(TlsLibrary.fastest(), true)); // these are errors of the JDK
    } else if (last != null && !last.certain()) {
      if (used == last.library()) { // one that began before the guess says nothing about it
        choices.remove(address);
      }
    } else if (mayBeForTheKeyType(failure)) {
      remember(address, new Choice(TlsLibrary.JDK, false));
    }
  }

  /** Records a successful handshake with the client's certificate. */
  synchronized void onHandshake(SocketAddress from, X509Certificate certificate) {
    Object address = addressOf(from);
    Choice last = choices.get(address);
    if (last == null || last.certain()) {
      return;
    }
    if (TlsLibrary.accepting(List.of(certificate)).contains(TlsLibrary.BORING_SSL)) {
      choices.remove(address);
    } else {
      remember(address, new Choice(TlsLibrary.JDK, true));
    }
  }

  private void remember(Object address, Choice choice) {
    choices.remove(address);
    choices.put(address, choice);
    if (choices.size() > MAX_ADDRESSES) {
      choices.remove(choices.keySet().iterator().next());
    }
  }

  /**
   * Whether the failure may be due to the signature algorithms. If BoringSSL does not offer the one
   * of their key, some clients present no certificate and others abort: Go with the first of these
   * alerts, the JDK with the second.
   */
  private static boolean mayBeForTheKeyType(Throwable failure) {
    return mentions(
        failure,
        "PEER_DID_NOT_RETURN_A_CERTIFICATE",
        "ALERT_HANDSHAKE_FAILURE",
        "ALERT_INTERNAL_ERROR");
  }

  private static boolean mentions(Throwable failure, String... errors) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      for (String error : errors) {
        if (String.valueOf(each.getMessage()).contains(error)) {
          return true;
        }
      }
    }
    return false;
  }

  private static Object addressOf(SocketAddress from) {
    // All clients of a Unix domain socket count as one, because they have no address.
    return from instanceof InetSocketAddress inet ? inet.getAddress() : "socket";
  }
}
