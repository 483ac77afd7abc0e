package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.TlsLibrary;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Translates the causes of failed handshakes into the messages of etcd's log, for both TLS
 * libraries.
 */
public final class HandshakeErrors {

  /** The error for a client that does not use TLS. */
  public static final String NO_TLS = "tls: first record does not look like a TLS handshake";

  /** The error for a handshake that the other side has ended without a reason. */
  public static final String CLOSED = "tls: connection closed during handshake";

  /** A received alert: BoringSSL has {@code SSLV3_ALERT_X}, the JDK {@code fatal alert: x}. */
  private static final Pattern ALERT =
      Pattern.compile("(?:(?:SSLV3|TLSV1)_ALERT_|fatal alert: )(\\w+)");

  /** Alerts whose text is not just their name. */
  private static final Map<String, String> ALERT_TEXTS =
      Map.of(
          "unknown ca", "unknown certificate authority",
          "certificate expired", "expired certificate",
          "certificate unknown", "unknown certificate",
          "certificate revoked", "revoked certificate",
          "protocol version", "protocol version not supported",
          "decrypt error", "error decrypting message",
          "decode error", "error decoding message");

  private static final String REMOTE = "remote error: tls: ";
  private static final String NOT_TRUSTED = "tls: failed to verify certificate: ";

  private static final String RETRY = "; the next connection from this address uses ";
  private static final String UNREADABLE =
      "tls: Java's TLS cannot read a certificate with an empty subject or issuer"
          + RETRY
          + "BoringSSL if it is available. If that fails too, "
          + TlsLibrary.REMEDY;

  private static final String BAD_RECORD = "local error: tls: bad record MAC";

  /** Alerts with which a peer ends a connection without an error; the libraries' spellings. */
  private static final Set<String> CLOSING =
      Set.of("close notify", "user canceled", "user cancelled");

  /** Errors that this side found. */
  private static final Map<String, String> OWN =
      Map.ofEntries(
          Map.entry(
              "PEER_DID_NOT_RETURN_A_CERTIFICATE", "tls: client didn't provide a certificate"),
          Map.entry("Empty client certificate chain", "tls: client didn't provide a certificate"),
          Map.entry("UNSUPPORTED_PROTOCOL", "tls: client offered only unsupported versions"),
          Map.entry("NO_SHARED_CIPHER", "tls: no cipher suite supported by both client and server"),
          Map.entry("BAD_PACKET_LENGTH", BAD_RECORD),
          Map.entry("BAD_DECRYPT", BAD_RECORD),
          Map.entry("DECRYPTION_FAILED_OR_BAD_RECORD_MAC", BAD_RECORD),
          Map.entry("ClosedChannelException", CLOSED),
          Map.entry("SSLEngine closed already", CLOSED),
          Map.entry("HTTP_REQUEST", NO_TLS),
          Map.entry("WRONG_VERSION_NUMBER", NO_TLS),
          Map.entry(
              "KEY_USAGE_BIT_INCORRECT",
              "tls: BoringSSL rejects a certificate whose keyUsage lacks digitalSignature"
                  + RETRY
                  + "Java's TLS, which accepts it"),
          Map.entry("Empty issuer DN", UNREADABLE),
          Map.entry("subject field is empty", UNREADABLE));

  private HandshakeErrors() {}

  /**
   * Whether TLS caused a failure. A second attempt may then succeed, because either side may change
   * its TLS library.
   */
  public static boolean isTlsFailure(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof SSLException) {
        return true;
      }
    }
    return false;
  }

  /** Whether this side has rejected a certificate, or the other side has sent an alert. */
  public static boolean isRejection(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertificateException) {
        return true;
      }
    }
    return textOf(failure).startsWith(REMOTE);
  }

  /** The message for the root cause of a failure. */
  @SuppressWarnings("ReferenceEquality")
  public static String textOf(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null && root.getCause() != root) {
      root = root.getCause();
    }
    return textOf(String.valueOf(root.getMessage() == null ? root : root.getMessage()));
  }

  /** etcd's message for an alert that the peer has sent. */
  static String textOfAlert(String alert) {
    String name = alert.toLowerCase(Locale.ROOT).replace('_', ' ');
    return CLOSING.contains(name) ? CLOSED : REMOTE + ALERT_TEXTS.getOrDefault(name, name);
  }

  /** Whether a message of this class only says that the peer went away. */
  static boolean isClosedByPeer(String text) {
    return text.equals(CLOSED)
        || (!text.startsWith("tls: ")
            && (text.contains("Connection reset") || text.contains("Broken pipe")));
  }

  /** etcd's message for an error text; unknown texts are returned unchanged. */
  static String textOf(String text) {
    if (text.startsWith("x509: ")) {
      return NOT_TRUSTED + text;
    }
    Matcher alert = ALERT.matcher(text);
    if (alert.find()) {
      return textOfAlert(alert.group(1));
    }
    // A text contains at most one of them.
    return OWN.entrySet().stream()
        .filter(known -> text.contains(known.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(text);
  }
}
