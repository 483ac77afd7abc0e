package dev.balsa.server.config;

import java.util.List;

/** TLS between the members. Files are PEM; empty for none. */
public final class PeerTlsSettings {

  private PeerTlsSettings() {}

  public static final Setting<String> PEER_CERT_FILE =
      Setting.text(
          "peer-cert-file", "FILE", "Certificate for peer connections, with its chain (PEM).");

  public static final Setting<String> PEER_KEY_FILE =
      Setting.text("peer-key-file", "FILE", "Private key for --peer-cert-file (PEM, unencrypted).");

  public static final Setting<String> PEER_CLIENT_CERT_FILE =
      Setting.text(
          "peer-client-cert-file",
          "FILE",
          "Client certificate for outgoing peer connections. Default: --peer-cert-file.");

  public static final Setting<String> PEER_CLIENT_KEY_FILE =
      Setting.text("peer-client-key-file", "FILE", "Private key for --peer-client-cert-file.");

  public static final Setting<Boolean> PEER_CLIENT_CERT_AUTH =
      Setting.off(
          "peer-client-cert-auth",
          "Require peers to present a client certificate signed by --peer-trusted-ca-file.");

  public static final Setting<String> PEER_TRUSTED_CA_FILE =
      Setting.text(
          "peer-trusted-ca-file",
          "FILE",
          "CA certificates for verifying peers; if set, every peer must present a certificate.");

  public static final Setting<String> PEER_CRL_FILE =
      Setting.text("peer-crl-file", "FILE", "Revocation list for peer certificates.");

  public static final Setting<String> PEER_CERT_ALLOWED_CN =
      Setting.text(
          "peer-cert-allowed-cn",
          "NAME,...",
          "A peer's client certificate must have one of these common names.");

  public static final Setting<String> PEER_CERT_ALLOWED_HOSTNAME =
      Setting.text(
          "peer-cert-allowed-hostname",
          "HOST,...",
          "A peer's client certificate must match one of these hosts.");

  public static final Setting<Boolean> PEER_AUTO_TLS =
      Setting.off(
          "peer-auto-tls", "Generate a self-signed peer certificate if none is configured.");

  public static final Setting<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION =
      Setting.off(
          "peer-skip-client-san-verification",
          "Do not verify the SANs in a peer's client certificate against its remote address.");

  static SettingGroup group() {
    return new SettingGroup(
        "Peer TLS",
        List.of(
            PEER_CERT_FILE,
            PEER_KEY_FILE,
            PEER_CLIENT_CERT_FILE,
            PEER_CLIENT_KEY_FILE,
            PEER_CLIENT_CERT_AUTH,
            PEER_TRUSTED_CA_FILE,
            PEER_CRL_FILE,
            PEER_CERT_ALLOWED_CN,
            PEER_CERT_ALLOWED_HOSTNAME,
            PEER_AUTO_TLS,
            PEER_SKIP_CLIENT_SAN_VERIFICATION));
  }
}
