package dev.balsa.client.engine.failure;

import dev.balsa.api.GrpcError;
import dev.balsa.client.tls.SecretTrust;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.client.x509.UnknownAuthorityException;
import io.grpc.Status;
import java.io.FileNotFoundException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;

/**
 * Why there is no connection to a server, worded so that an operator can fix it.
 *
 * @param text empty if nothing is known
 * @param cause null if nothing was thrown
 */
public record ConnectionError(String text, Throwable cause) {

  public static final ConnectionError NONE = new ConnectionError("", null);

  private static final String NO_TLS = "NotSslRecordException";

  /**
   * Translates gRPC's status, whose description names classes rather than the mistake.
   *
   * @param before the previous error, because gRPC reports an unknown host only once
   */
  public static ConnectionError of(Status reported, ConnectionError before) {
    Status status = GrpcError.withoutPipeline(reported);
    if (GrpcError.WITHOUT_HTTP_2.is(status)) {
      return new ConnectionError(
          "it serves no gRPC; it may still wait for its cluster (see /readyz)", null);
    } else if (status.getCause() instanceof UnresolvedAddressException) {
      return before.cause() instanceof UnknownHostException
          ? before
          : new ConnectionError("unknown host", status.getCause());
    }
    Throwable thrown = status.getCause() == null ? status.asRuntimeException() : status.getCause();
    return new ConnectionError(explained(status), thrown);
  }

  /**
   * For a server that sends GOAWAY at once, as a member does on a port that needs TLS or serves no
   * gRPC. gRPC tells the server's reason only to calls that happen to be under way.
   */
  public static ConnectionError closedAfterHandshake(String endpoint) {
    return new ConnectionError(
        "it closed the connection right after accepting it; it may have stopped, "
            + (endpoint.startsWith("http://") ? "need its secret or https://, " : "")
            + "or not serve gRPC on this port",
        null);
  }

  private static String explained(Status status) {
    String text = status.getDescription() == null ? "" : status.getDescription();
    Throwable deepest = null;
    for (Throwable each = status.getCause(); each != null; each = each.getCause()) {
      String mistake = mistake(each);
      if (!mistake.isEmpty()) {
        return each.getClass().getSimpleName().equals(NO_TLS)
            ? mistake // the exception's message is a dump of the received bytes
            : mistake + " (" + messageOf(each) + ")";
      }
      deepest = each;
    }
    if (text.contains("closed for unknown reason")) {
      // A member that waits for its cluster answers only probes, and hangs up like a port with TLS.
      return "it closed the connection; it may still wait for its cluster (see /readyz), or need https:// ("
          + text
          + ")";
    } else if (text.contains("not SETTINGS")) {
      return "it does not speak plaintext HTTP/2; try https:// (" + text + ")";
    }
    return deepest == null ? text : messageOf(deepest);
  }

  private static String messageOf(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.getClass().getSimpleName() : thrown.getMessage();
  }

  /** Returns the mistake that causes this exception; empty if unknown. */
  private static String mistake(Throwable thrown) {
    String causeMessage = messageOf(thrown);
    String alert = causeMessage.toLowerCase(Locale.ROOT).replace(' ', '_');
    if (thrown instanceof UnknownHostException) {
      return "unknown host";
    } else if (thrown instanceof FileNotFoundException && thrown.getMessage() == null) {
      return "its socket file does not exist"; // Netty's form of ENOENT
    } else if (thrown instanceof CertificateExpiredException) {
      return "its certificate has expired";
    } else if (thrown instanceof CertificateNotYetValidException) {
      return "its certificate is not valid yet";
    } else if (causeMessage.contains(SecretTrust.OTHER_SECRET)) {
      return "check the secret";
    } else if (thrown instanceof UnknownAuthorityException
        || causeMessage.contains("valid certification path")
        || causeMessage.contains("trust anchors")) {
      return "its certificate is signed by an untrusted authority";
    } else if (causeMessage.startsWith("x509: certificate is valid for")
        || causeMessage.startsWith("No name matching")
        || causeMessage.startsWith("No subject alternative")) {
      return "its certificate does not match the host name";
    } else if (causeMessage.startsWith("Empty issuer DN")
        || causeMessage.contains("subject field is empty")) {
      return "Java's TLS cannot read its certificate; " + TlsLibrary.REMEDY;
    } else if (thrown.getClass().getSimpleName().equals(NO_TLS)) {
      return "it does not speak TLS; try http://";
    } else if (alert.contains("certificate_required") || alert.contains("bad_certificate")) {
      return "it requires a trusted client certificate";
    } else if (alert.contains("unknown_ca") || alert.contains("certificate_unknown")) {
      return "it does not trust this client's certificate, or it is a peer port, which accepts only members";
    }
    return "";
  }
}
