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
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The mutual TLS that a member derives from the join secret, for both ports and for its calls. A
 * changed file takes effect with the next handshake. Thread-safe.
 */
public final class SecretTls {

  private record Derived(
      SharedSecrets secrets, KeyPairFiles own, SecretTrust members, SecretTrust clients) {}

  private final ReloadingValue<Derived> derived;
  private final SecretCallers clients = new SecretCallers();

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
              return new Derived(secrets, own, members, new SecretTrust(secrets, Role.CLIENT));
            });
  }

  /**
   * Returns the TLS of the peer port, which accepts only members. Their connections outlast their
   * secret, because a cut would lose the writes that they forward.
   */
  public TlsServer forPeers() throws IOException {
    return server("peer", Derived::members, (connection, member) -> {});
  }

  /** Returns the TLS of the client port. */
  public TlsServer forClients() throws IOException {
    return server("client", Derived::clients, clients::add);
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
   * Loads the file if it has changed, and ends the connections of clients whose secret is no longer
   * in it. Blocks.
   *
   * @return why the file cannot be loaded
   */
  public Optional<String> check() {
    int reloads = derived.reloads(); // first, so that no change passes for checked
    clients.check(derived.current().clients(), reloads);
    return derived.error();
  }

  /** How often a changed file has been loaded since the start. */
  public int reloads() {
    return derived.reloads();
  }
}
