package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OddServers;
import dev.balsa.client.tls.OutgoingTrust;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.tls.SecretAuthority;
import dev.balsa.client.tls.SecretAuthority.Role;
import dev.balsa.client.tls.SecretTrust;
import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The mutual TLS that a member derives from the join secret, for both ports and for its calls. A
 * changed file takes effect with the next handshake. Thread-safe.
 */
public final class SecretTls {

  /**
   * @param removals how many changes of the file have removed a secret
   */
  private record Derived(
      SharedSecrets secrets,
      KeyPairFiles own,
      SecretTrust members,
      SecretTrust clients,
      int removals) {}

  private static final Log LOG = Log.of(SecretTls.class);

  private final ReloadingValue<Derived> derived;
  private final SecretConnections connections = new SecretConnections();

  /**
   * Reads the secret for the first time.
   *
   * @param file null if the secret is given as a value
   * @param hosts the member's names and addresses, for clients that check them
   */
  public SecretTls(Path file, ReloadingValue.Maker<SharedSecrets> source, List<String> hosts)
      throws IOException {
    // One key for all certificates, because a handshake asks for the two separately.
    KeyPair key = SecretAuthority.newKey();
    derived =
        ReloadingValue.of(
            "secret",
            "the join secret",
            Collections.singletonList(file),
            () -> {
              SharedSecrets secrets = source.load();
              SecretTrust members = new SecretTrust(secrets, Role.MEMBER);
              KeyPairFiles own = members.authorities().get(0).issue(key, hosts);
              LOG.info(
                  "read the join secrets",
                  "count",
                  members.authorities().size(),
                  "fingerprints",
                  members.authorities().stream()
                      .map(SecretAuthority::fingerprint)
                      .collect(Collectors.joining(",")));
              return new Derived(
                  secrets,
                  own,
                  members,
                  new SecretTrust(secrets, Role.CLIENT),
                  removalsWith(secrets));
            });
  }

  private int removalsWith(SharedSecrets next) {
    if (derived == null) {
      return 0;
    }
    Derived last = derived.last();
    boolean keepsAll =
        last.secrets().all().stream()
            .allMatch(old -> next.all().stream().anyMatch(each -> Arrays.equals(old, each)));
    return last.removals() + (keepsAll ? 0 : 1);
  }

  /** Returns the TLS of the peer port, which accepts only members. */
  public TlsServer forPeers() throws IOException {
    return server("peer", Derived::members, (connection, member) -> {});
  }

  /**
   * Returns what ends a connection between members, in either direction, once any secret is removed
   * that is valid now. Its certificate would not tell: without the secret's TLS, each call has a
   * proof of its own. Call this before the handshake, and the result after it.
   */
  public Consumer<Channel> untilRemoval() {
    int removals = derived.last().removals();
    return connection -> connections.add(connection, () -> derived.last().removals() == removals);
  }

  /** Returns the TLS of the client port. */
  public TlsServer forClients() throws IOException {
    return server(
        "client",
        Derived::clients,
        (connection, caller) -> connections.add(connection, () -> isClient(caller)));
  }

  private boolean isClient(X509Certificate caller) {
    try {
      derived.last().clients().checkClientTrusted(new X509Certificate[] {caller}, "EC");
      return true;
    } catch (CertificateException removed) {
      return false;
    }
  }

  private TlsServer server(
      String endpoint,
      Function<Derived, SecretTrust> callers,
      BiConsumer<Channel, X509Certificate> accepted)
      throws IOException {
    TlsConfig config = TlsConfig.ofSecret(endpoint);
    ReloadingValue<ServerContexts> contexts =
        ReloadingValue.derived(
            "the " + endpoint + " port",
            List.of(derived),
            () -> {
              Derived now = derived.current();
              return ServerContexts.of(config, now.own(), callers.apply(now));
            });
    return new TlsServer(config, contexts, () -> List.of(derived), accepted);
  }

  /** Returns what creates the TLS handlers of calls to other members. */
  public Function<ByteBufAllocator, SslHandler> forCalls() throws IOException {
    SslContext context =
        new ContextRecipe(
                true,
                new OwnKeys(() -> derived.current().own()),
                new OutgoingTrust(() -> derived.current().members(), any -> {}, new OddServers()),
                false,
                TlsConfig.SECRET_VERSIONS,
                ContextRecipe.suites(List.of()),
                List.of(ApplicationProtocolNames.HTTP_2))
            .with(TlsLibrary.fastest());
    return context::newHandler; // without a host, so no session is resumed
  }

  /** Returns the secrets as of the last handshake or {@link #check}. Does not block. */
  public SharedSecrets secrets() {
    return derived.last().secrets();
  }

  /**
   * Loads the file if it has changed, and ends the connections whose secret is no longer in it.
   * Blocks.
   *
   * @return why the file cannot be loaded
   */
  public Optional<String> check() {
    var unused = derived.current();
    connections.check(derived.reloads());
    return derived.error();
  }

  /** How often a changed file has been loaded since the start. */
  public int reloads() {
    return derived.reloads();
  }
}
