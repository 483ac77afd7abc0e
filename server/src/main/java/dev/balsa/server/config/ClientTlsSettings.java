package dev.balsa.server.config;

import java.util.List;

/** TLS between clients and this member. Files are PEM; empty for none. */
public final class ClientTlsSettings {

  private ClientTlsSettings() {}

  public static final Setting<String> CERT_FILE =
      Setting.text(
          "cert-file", "FILE", "Server certificate for client connections, with its chain (PEM).");

  public static final Setting<String> KEY_FILE =
      Setting.text("key-file", "FILE", "Private key for --cert-file (PEM, unencrypted).");

  public static final Setting<String> CLIENT_CERT_FILE =
      Setting.text(
          "client-cert-file",
          "FILE",
          "Client certificate for connections from this server to client ports. Default:"
              + " --cert-file.");

  public static final Setting<String> CLIENT_KEY_FILE =
      Setting.text("client-key-file", "FILE", "Private key for --client-cert-file.");

  public static final Setting<Boolean> CLIENT_CERT_AUTH =
      Setting.off(
          "client-cert-auth",
          "Require client certificates signed by --trusted-ca-file; the common name is the"
              + " user name.");

  public static final Setting<String> TRUSTED_CA_FILE =
      Setting.text(
          "trusted-ca-file",
          "FILE",
          "CA certificates for verifying clients; if set, every client must present a"
              + " certificate.");

  public static final Setting<String> CLIENT_CRL_FILE =
      Setting.text("client-crl-file", "FILE", "Revocation list for client certificates.");

  public static final Setting<String> CLIENT_CERT_ALLOWED_HOSTNAME =
      Setting.text(
          "client-cert-allowed-hostname",
          "HOST,...",
          "A client certificate must match one of these hosts.");

  /** etcd has this only in its file, as {@code allowed-cn} of {@code client-transport-security}. */
  public static final Setting<String> CLIENT_CERT_ALLOWED_CN =
      Setting.text(
          "balsa-client-cert-allowed-cn",
          "NAME,...",
          "A client certificate must have one of these common names; allowed-cn in etcd's file.");

  public static final Setting<Boolean> AUTO_TLS =
      Setting.off("auto-tls", "Generate a self-signed server certificate if none is configured.");

  static SettingGroup group() {
    return new SettingGroup(
        "Client TLS",
        List.of(
            CERT_FILE,
            KEY_FILE,
            CLIENT_CERT_FILE,
            CLIENT_KEY_FILE,
            CLIENT_CERT_AUTH,
            TRUSTED_CA_FILE,
            CLIENT_CRL_FILE,
            CLIENT_CERT_ALLOWED_HOSTNAME,
            CLIENT_CERT_ALLOWED_CN,
            AUTO_TLS));
  }
}
