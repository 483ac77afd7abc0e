package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.client.pem.PemFile;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.storage.directory.DirectoryEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;

/**
 * TLS settings for clients in this JVM that connect through the ports: they trust the members'
 * certificates, and present the first member's certificate if a server requires one.
 */
final class EmbeddedTls {

  private EmbeddedTls() {}

  static Tls of(List<EmbeddedMember> members) {
    try {
      KeyStore certificates = KeyStore.getInstance(KeyStore.getDefaultType());
      certificates.load(null, null);
      for (EmbeddedMember each : members) {
        Path file = file(each.config(), ClientTlsSettings.CERT_FILE, "cert.pem");
        certificates.setCertificateEntry(each.name(), new PemFile(file).certificates().get(0));
      }
      BalsaConfig first = members.get(0).config();
      return Tls.trusting(certificates)
          .identity(
              file(first, ClientTlsSettings.CERT_FILE, "cert.pem"),
              file(first, ClientTlsSettings.KEY_FILE, "key.pem"));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot create a key store", e);
    }
  }

  /**
   * Returns the settings for the client ports of members that share this member's secret or
   * authority.
   */
  static Tls forOtherMembers(BalsaConfig config) {
    if (JoinSettings.securesClients(config)) {
      return ofSecret(config.get(JoinSettings.SECRET), config.get(JoinSettings.SECRET_FILE));
    }
    String authority = config.get(ClientTlsSettings.TRUSTED_CA_FILE);
    return authority.isEmpty()
        ? Tls.system()
        : Tls.trusting(Path.of(authority))
            .identity(
                file(config, ClientTlsSettings.CERT_FILE, "cert.pem"),
                file(config, ClientTlsSettings.KEY_FILE, "key.pem"));
  }

  /** Returns a copy of the builder that uses the join secret in these flags, if they have one. */
  static BalsaClient.Builder withSecretOf(Map<String, String> flags, BalsaClient.Builder client) {
    String value = flags.getOrDefault(JoinSettings.SECRET.name(), "");
    String file = flags.getOrDefault(JoinSettings.SECRET_FILE.name(), "");
    return value.isEmpty() && file.isEmpty()
        ? client.copy()
        : client.copy().tls(ofSecret(value, file));
  }

  private static Tls ofSecret(String value, String file) {
    return value.isEmpty() ? Tls.secretFile(Path.of(file)) : Tls.secret(value);
  }

  /** Returns the configured file, or else the one that the member generated. */
  private static Path file(BalsaConfig config, Setting<String> given, String made) {
    String path = config.get(given);
    return path.isEmpty()
        ? DirectoryEntry.FIXTURES.in(config.dataDir()).resolve(Path.of("client", made))
        : Path.of(path);
  }
}
