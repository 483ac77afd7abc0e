package dev.balsa.server.state.auth;

import io.grpc.Attributes;
import io.grpc.Metadata;
import java.util.Set;

/**
 * The credentials of a call. The {@link Authority} verifies them, each time it is asked.
 *
 * @param token null if the call has none
 * @param commonName the common name of the client certificate; null if there is none
 */
public record Credentials(String token, String commonName) {

  /** No credentials. */
  public static final Credentials NONE = new Credentials(null, null);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** The names of the metadata that contain credentials. */
  public static final Set<String> METADATA = Set.of(TOKEN.name(), AUTHORIZATION.name());

  private static final String BEARER = "Bearer ";

  /** Reads the credentials of a call from its metadata and its connection. */
  public static Credentials of(Metadata headers, Attributes connection) {
    String token = tokenOf(headers.get(TOKEN), headers.get(AUTHORIZATION));
    String commonName = connection.get(PeerCertificate.COMMON_NAME);
    return token == null && commonName == null ? NONE : new Credentials(token, commonName);
  }

  /** The token in the values of the two headers that may carry it; null if both are null. */
  public static String tokenOf(String token, String authorization) {
    if (token != null || authorization == null) {
      return token;
    }
    return authorization.startsWith(BEARER)
        ? authorization.substring(BEARER.length())
        : authorization;
  }

  /** Omits secrets. */
  @Override
  public String toString() {
    return "Credentials[token " + (token == null ? "none" : "given") + ", " + commonName + "]";
  }
}
