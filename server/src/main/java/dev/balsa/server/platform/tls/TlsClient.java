package dev.balsa.server.platform.tls;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.CallingContext;
import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OddServers;
import dev.balsa.client.tls.OutgoingTrust;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.tls.TlsLibrary;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS for connections that this member opens. Its contexts are never replaced; changed files take
 * effect with the next handshake. Thread-safe.
 */
public final class TlsClient {

  private final OddServers ofGrpc = new OddServers();
  private final SslContext context;
  private final SslContext http1;

  /** Null if the files are read only once. */
  private final ReloadingValue<KeyPairFiles> keys;

  /**
   * Each context remembers its own servers: an etcd aborts every handshake that asks for HTTP/2,
   * which says nothing about its certificate.
   */
  private TlsClient(
      Function<OddServers, ContextRecipe> recipe,
      TlsLibrary library,
      ReloadingValue<KeyPairFiles> keys)
      throws IOException {
    this.keys = keys;
    OddServers ofHttp1 = new OddServers();
    this.context = new CallingContext(recipe.apply(ofGrpc), library, ofGrpc);
    this.http1 =
        new CallingContext(recipe.apply(ofHttp1).sayingNothingOfProtocols(), library, ofHttp1);
  }

  /** Uses the JVM's default trust store and no client certificate. */
  public static TlsClient plain() throws IOException {
    return forCalls(null, null, false);
  }

  /**
   * For short-lived use: the files are read only once.
   *
   * @param authorities trusted certificates as PEM; null for the JVM's default trust store
   * @param keys the client certificate; null for none
   * @param skipsVerification whether to skip the verification of server certificates
   * @throws IOException if a file cannot be used; with a one-line message for the operator
   */
  public static TlsClient forCalls(
      Path authorities, TlsConfig.KeyFiles keys, boolean skipsVerification) throws IOException {
    KeyPairFiles own = keys == null ? null : keys.read();
    X509ExtendedTrustManager trust =
        skipsVerification ? null : CallerChecks.readAuthorities(authorities);
    return new TlsClient(
        odd ->
            recipe(
                own == null ? null : new OwnKeys(() -> own),
                new OutgoingTrust(() -> trust, AllowedCertificateNames.ANY::check, odd),
                ContextRecipe.ALL_VERSIONS,
                List.of()),
        firstLibrary(own == null ? List.of() : own.chain(), authorities),
        null);
  }

  /**
   * Reads the files for the first time.
   *
   * @throws IOException if they cannot be read or do not match; with a one-line message for the
   *     operator
   */
  public static TlsClient open(TlsConfig config) throws IOException {
    return open(config, List.of());
  }

  /**
   * Reads the files for the first time.
   *
   * @param aliases names that a server's certificate may have in place of its host
   */
  public static TlsClient open(TlsConfig config, List<String> aliases) throws IOException {
    String what = "calls to " + config.endpoint() + "s";
    TlsConfig.KeyFiles files = config.outgoing();
    if (!config.server().equals(files)) {
      readForPeers(config.server(), config);
    }
    ReloadingValue<KeyPairFiles> keys =
        ReloadingValue.of(
            what,
            Arrays.asList(files.certificate(), files.key()),
            () -> readForPeers(files, config));
    ReloadingValue<X509ExtendedTrustManager> trust =
        ReloadingValue.of(
            what,
            Collections.singletonList(config.authorities()),
            () -> config.selfSigned() ? null : Authorities.read(config.authorities(), aliases));
    return new TlsClient(
        odd ->
            recipe(
                new OwnKeys(keys::current),
                new OutgoingTrust(trust::current, AllowedCertificateNames.of(config)::check, odd),
                config.protocols(),
                config.cipherSuites()),
        firstLibrary(keys.current().chain(), config.authorities()),
        keys);
  }

  private static ContextRecipe recipe(
      OwnKeys keys, OutgoingTrust trust, List<String> versions, List<String> suites) {
    return new ContextRecipe(
        true,
        keys,
        trust,
        false,
        versions,
        ContextRecipe.suites(suites),
        List.of(ApplicationProtocolNames.HTTP_2));
  }

  /** Reads a certificate, and refuses it if no other member could accept it. */
  private static KeyPairFiles readForPeers(TlsConfig.KeyFiles files, TlsConfig config)
      throws IOException {
    // The port warns of skipped parts in its own files.
    KeyPairFiles read =
        files.equals(config.server())
            ? KeyPairFiles.read(files.certificate(), files.key())
            : files.read();
    if (TlsLibrary.accepting(read.chain()).isEmpty()) {
      throw new IOException(
          "other members cannot accept the certificate in "
              + files.certificate()
              + ": only BoringSSL reads an empty subject or issuer, and it is unavailable or"
              + " rejects the key or its usage; "
              + TlsLibrary.REMEDY);
    }
    return read;
  }

  /** Guesses from this member's chain and the authorities which library its peers need. */
  private static TlsLibrary firstLibrary(List<X509Certificate> own, Path authorities)
      throws IOException {
    return TlsLibrary.forPeersLike(
        own, authorities == null ? List.of() : new PemFile(authorities).certificates());
  }

  /** The current certificate of a client from {@link #open}, with its chain. */
  List<X509Certificate> chain() {
    return keys.current().chain();
  }

  /** The values of such a client from files that its port does not read. */
  List<ReloadingValue<?>> files() {
    return List.of(keys);
  }

  /** The context for HTTP/1.1 connections, without ALPN. */
  public SslContext http1() {
    return http1;
  }

  /** The context for gRPC channels. */
  public SslContext context() {
    return context;
  }

  /** Prepares a new socket for {@link #context}; see {@link OddServers#observe}. */
  public Channel observe(Channel socket) {
    return ofGrpc.observe(socket);
  }
}
