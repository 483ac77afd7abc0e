package dev.balsa.client;

import dev.balsa.client.engine.settings.Credentials;
import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.CallingContext;
import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OddServers;
import dev.balsa.client.tls.OutgoingTrust;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.tls.SecretClient;
import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.client.tls.TlsLibrary;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS settings for {@code https} endpoints, from the cluster's secret, PEM files, key stores or
 * an {@link SSLContext}. Immutable: each method returns a new instance.
 *
 * <pre>{@code
 * Tls.secretFile(Path.of("secret"))
 * Tls.trusting(Path.of("ca.pem")).identity(Path.of("client.pem"), Path.of("client.key"))
 * Tls.trusting(trustStore).identity(keyStore, password)
 * Tls.of(sslContext)
 * }</pre>
 *
 * <p>Except with a secret, the client checks that a server's certificate contains the endpoint's
 * host name (or {@link BalsaClient.Builder#authority}). It reads the files when it is built, and
 * again before it reconnects after a failure. Private keys may be in any unencrypted format that
 * OpenSSL writes.
 *
 * <p>Certificates are verified by the same rules as in etcd's Go client. An {@link SSLContext}
 * keeps its own rules.
 */
public final class Tls {

  private static final String HTTP_2 = "h2";

  /** Reads files or key stores, again for each connection. */
  @FunctionalInterface
  private interface Source<T> {
    T read() throws IOException, GeneralSecurityException;
  }

  /** The application's context; protocols and cipher suites are null if not restricted. */
  private record ReadyContext(
      Supplier<SSLContext> latest, String[] protocols, String[] cipherSuites) {}

  /** The trusted authorities; it reads null to accept every server. */
  private final Source<X509ExtendedTrustManager> trust;

  /**
   * Whether the application chose the authorities, whose keys then suggest which kind of keys its
   * servers have.
   */
  private final boolean ownAuthorities;

  private final boolean ofSecret;

  /** The client certificate and its key; it reads null for none. */
  private final Source<X509ExtendedKeyManager> identity;

  private final Optional<ReadyContext> context;

  private Tls(
      Source<X509ExtendedTrustManager> trust,
      boolean ownAuthorities,
      Source<X509ExtendedKeyManager> identity,
      Optional<ReadyContext> context,
      boolean ofSecret) {
    this.ofSecret = ofSecret;
    this.trust = trust;
    this.ownAuthorities = ownAuthorities;
    this.identity = identity;
    this.context = context;
  }

  private static Tls trusting(Source<X509ExtendedTrustManager> trust, boolean ownAuthorities) {
    return new Tls(trust, ownAuthorities, () -> null, Optional.empty(), false);
  }

  /**
   * Uses the join secret of a cluster, from a file like that of its members. The client then uses
   * TLS for all TCP endpoints, whatever their scheme, and accepts only members with that secret.
   *
   * <p>The client reads the file again for each new connection.
   */
  public static Tls secretFile(Path file) {
    return ofSecret(new SecretClient(() -> SharedSecrets.read(file)));
  }

  /**
   * Like {@link #secretFile}, with the content of the file.
   *
   * @throws IllegalArgumentException unless each line is blank, a {@code #} comment, or a secret of
   *     at least 32 characters of hex, base64 or base64url
   */
  public static Tls secret(String value) {
    SharedSecrets secrets = SharedSecrets.of(value);
    return ofSecret(new SecretClient(() -> secrets));
  }

  private static Tls ofSecret(SecretClient client) {
    return new Tls(client::trust, false, client::keys, Optional.empty(), true);
  }

  /** Trusts the default authorities of the Java runtime. */
  public static Tls system() {
    return trusting(() -> Authorities.read(null), false);
  }

  /** Trusts the certificate authorities in a PEM file. */
  public static Tls trusting(Path authorities) {
    if (authorities == null) {
      return trusting(() -> Authorities.read(null), true);
    }
    PemFile file = new PemFile(authorities);
    return trusting(
        () -> {
          X509ExtendedTrustManager read = Authorities.read(authorities);
          file.warnOfSkippedParts();
          return read;
        },
        true);
  }

  /** Trusts the certificate authorities in a key store. */
  public static Tls trusting(KeyStore authorities) {
    return trusting(() -> Authorities.in(authorities), true);
  }

  /**
   * Accepts every server, like etcdctl's {@code --insecure-skip-tls-verify}. Anyone on the network
   * path can then read and change the traffic.
   */
  public static Tls insecureSkipVerify() {
    return trusting(() -> null, false);
  }

  /** Uses the trusted authorities and the client certificate of an {@link SSLContext}. */
  public static Tls of(SSLContext context) {
    return of(() -> context, new SSLParameters());
  }

  /**
   * Uses the trusted authorities and the client certificate of the supplied {@link SSLContext}. The
   * supplier is called when the client is built and again before it reconnects after a failure.
   *
   * @param parameters the protocols and cipher suites to offer; those of the context if not set
   */
  public static Tls of(Supplier<SSLContext> context, SSLParameters parameters) {
    ReadyContext ready =
        new ReadyContext(context, parameters.getProtocols(), parameters.getCipherSuites());
    return new Tls(() -> null, false, () -> null, Optional.of(ready), false);
  }

  /** Authenticates with a client certificate from PEM files. */
  public Tls identity(Path certificateChain, Path privateKey) {
    List<PemFile> files =
        Stream.of(certificateChain, privateKey).distinct().map(PemFile::new).toList();
    return withIdentity(
        () -> {
          requirePlain(privateKey);
          KeyPairFiles own = KeyPairFiles.read(certificateChain, privateKey);
          for (PemFile file : files) {
            file.warnOfSkippedParts();
          }
          return new OwnKeys(() -> own);
        });
  }

  /** Rejects an encrypted key, because there is no way to ask for its password. */
  private static void requirePlain(Path privateKey) throws IOException {
    if (Files.exists(privateKey)
        && Files.readString(privateKey, StandardCharsets.ISO_8859_1).contains("ENCRYPTED")) {
      throw new IllegalArgumentException(
          "the private key in "
              + privateKey
              + " is encrypted: decrypt it (openssl pkey -in "
              + privateKey
              + "), or use a password-protected key store");
    }
  }

  /** Authenticates with a client certificate from a key store. */
  public Tls identity(KeyStore keys, char[] password) {
    char[] copy = password.clone();
    return withIdentity(
        () -> {
          KeyManagerFactory factory =
              KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
          factory.init(keys, copy);
          for (KeyManager manager : factory.getKeyManagers()) {
            if (manager instanceof X509ExtendedKeyManager found) {
              return found;
            }
          }
          throw new GeneralSecurityException("this Java runtime has no X.509 key manager");
        });
  }

  private Tls withIdentity(Source<X509ExtendedKeyManager> presented) {
    if (ofSecret) {
      throw new IllegalStateException("cannot combine a client certificate with a secret");
    } else if (context.isPresent()) {
      throw new IllegalStateException(
          "cannot combine a client certificate with an SSLContext: configure it in the"
              + " SSLContext");
    }
    return new Tls(trust, ownAuthorities, presented, context, false);
  }

  /** Returns these settings as the engine takes them. */
  Credentials forEngine() {
    return new Credentials() {
      @Override
      public ChannelCredentials read(Optional<OddServers> odd) {
        try {
          return context.isPresent() ? credentialsOf(context.get()) : credentials(odd);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
          throw new IllegalArgumentException("invalid keys or certificates", e);
        }
      }

      @Override
      public boolean isMandatory() {
        return ofSecret;
      }
    };
  }

  /**
   * Returns credentials for the client's own transport, or else some that work with every one.
   *
   * @param odd the servers that are known from earlier connections to need one TLS library; empty
   *     for another transport
   */
  private ChannelCredentials credentials(Optional<OddServers> odd)
      throws IOException, GeneralSecurityException {
    X509ExtendedTrustManager authorities = trust.read();
    X509ExtendedKeyManager keys = identity.read();
    OutgoingTrust checks =
        new OutgoingTrust(() -> authorities, server -> {}, odd.orElseGet(OddServers::new));
    if (odd.isEmpty()) {
      TlsChannelCredentials.Builder builder =
          TlsChannelCredentials.newBuilder().trustManager(checks);
      return (keys == null ? builder : builder.keyManager(keys)).build();
    }
    ContextRecipe recipe =
        new ContextRecipe(
            true,
            keys,
            checks,
            false,
            ContextRecipe.ALL_VERSIONS,
            ContextRecipe.suites(List.of()),
            List.of(HTTP_2));
    List<X509Certificate> examples =
        ownAuthorities ? List.of(authorities.getAcceptedIssuers()) : List.of();
    List<X509Certificate> own = keys instanceof OwnKeys files ? files.chain() : List.of();
    return NettySslContextChannelCredentials.create(
        new CallingContext(recipe, TlsLibrary.forPeersLike(own, examples), odd.get()));
  }

  private static ChannelCredentials credentialsOf(ReadyContext context) {
    return NettySslContextChannelCredentials.create(
        new JdkSslContext(
            context.latest().get(),
            true,
            context.cipherSuites() == null ? null : List.of(context.cipherSuites()),
            IdentityCipherSuiteFilter.INSTANCE,
            ContextRecipe.negotiation(List.of(HTTP_2)),
            ClientAuth.NONE,
            context.protocols(),
            false));
  }
}
