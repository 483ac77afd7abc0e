package dev.balsa.client.tls;

import dev.balsa.client.tls.SecretAuthority.Role;
import java.io.IOException;
import java.util.List;

/** The certificate and the trust of a client that has a cluster's secret. Thread-safe. */
public final class SecretClient {

  /** Reads the secret, again for each connection. */
  @FunctionalInterface
  public interface Source {

    /** Returns the current secrets. */
    SharedSecrets read() throws IOException;
  }

  private record Derived(SharedSecrets secrets, SecretTrust members, KeyPairFiles own) {}

  private final Source source;

  /** Null until the first connection. */
  private Derived last;

  /** Reads nothing yet. */
  public SecretClient(Source source) {
    this.source = source;
  }

  /** Returns a trust manager that accepts only members. */
  public SecretTrust trust() throws IOException {
    return current().members();
  }

  /** Returns a key manager with a client's certificate. */
  public OwnKeys keys() throws IOException {
    KeyPairFiles own = current().own();
    return new OwnKeys(() -> own);
  }

  private synchronized Derived current() throws IOException {
    SharedSecrets secrets = source.read();
    if (last == null || !last.secrets().equals(secrets)) {
      SecretAuthority issuer = new SecretAuthority(secrets.all().get(0), Role.CLIENT);
      last =
          new Derived(
              secrets,
              new SecretTrust(secrets, Role.MEMBER),
              issuer.issue(SecretAuthority.newKey(), List.of()));
    }
    return last;
  }
}
