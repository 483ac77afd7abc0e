package dev.balsa.server.state.auth;

import io.grpc.Attributes;

/** Connection attribute for the client's certificate. */
public final class PeerCertificate {

  /**
   * The common name of the client's verified certificate, which is the user name if a call has no
   * token. Empty if the certificate has no common name; no user has an empty name. A transport
   * attribute of the connection, set only if client certificates are required ({@code
   * --client-cert-auth}).
   */
  public static final Attributes.Key<String> COMMON_NAME =
      Attributes.Key.create("dev.balsa.server.certificate-common-name");

  /**
   * The same name for calls that it does not authenticate, those of the JSON gateway and the
   * console. Only the audit log shows it.
   */
  public static final Attributes.Key<String> UNTRUSTED_NAME =
      Attributes.Key.create("dev.balsa.server.certificate-name-for-the-log");

  private PeerCertificate() {}

  /** The common name of the client's certificate, whatever it is valid for; null if none. */
  public static String loggedName(Attributes connection) {
    String name = connection.get(COMMON_NAME);
    return name == null ? connection.get(UNTRUSTED_NAME) : name;
  }
}
