package dev.balsa.client.tls;

import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The settings of a TLS context, from which it can be created with either library.
 *
 * @param calls whether this is the client side
 * @param keys the own certificate and key; null for none
 * @param trust checks the peer's certificate
 * @param asks whether clients must present a certificate
 * @param versions in the JDK's notation
 * @param cipherSuites in the JDK's notation
 * @param inside the ALPN protocols, the preferred one first; empty to disable ALPN
 */
public record ContextRecipe(
    boolean calls,
    X509ExtendedKeyManager keys,
    X509ExtendedTrustManager trust,
    boolean asks,
    List<String> versions,
    List<String> cipherSuites,
    List<String> inside) {

  /** The versions that are enabled by default. */
  public static final List<String> ALL_VERSIONS = List.of("TLSv1.3", "TLSv1.2");

  /**
   * Returns the chosen suites and those of TLS 1.3, which are always enabled: only the version can
   * be configured.
   */
  public static List<String> suites(List<String> chosen) {
    Set<String> suites = new LinkedHashSet<>(CipherSuites.TLS_1_3);
    suites.addAll(chosen.isEmpty() ? CipherSuites.DEFAULTS : chosen);
    return List.copyOf(suites);
  }

  /** Returns a copy without ALPN. */
  public ContextRecipe sayingNothingOfProtocols() {
    return new ContextRecipe(calls, keys, trust, asks, versions, cipherSuites, List.of());
  }

  /** Returns the wanted library, or the JDK if only that can present the own certificate. */
  public TlsLibrary usable(TlsLibrary wanted) {
    if (wanted == TlsLibrary.JDK) {
      return wanted;
    }
    String[] aliases = keys == null ? null : keys.getClientAliases("EC", null);
    boolean capable =
        aliases == null
            || Arrays.stream(aliases)
                .map(keys::getCertificateChain)
                .allMatch(chain -> TlsLibrary.canBoringSslPresent(chain[0]));
    return capable ? TlsLibrary.fastest() : TlsLibrary.JDK;
  }

  /** Creates the context with a library. */
  public SslContext with(TlsLibrary library) throws IOException {
    return library == TlsLibrary.JDK ? withJdk() : withBoringSsl();
  }

  private SslContext withBoringSsl() throws IOException {
    SslContextBuilder builder =
        calls ? SslContextBuilder.forClient() : SslContextBuilder.forServer(keys);
    if (calls && keys != null) {
      builder.keyManager(keys);
    }
    SslContext context =
        builder
            .sslProvider(SslProvider.OPENSSL)
            .trustManager(trust)
            .clientAuth(clientAuth())
            .protocols(versions)
            .ciphers(cipherSuites, SupportedCipherSuiteFilter.INSTANCE)
            .applicationProtocolConfig(negotiation(inside))
            .build();
    minimizeSessionCache(context.sessionContext());
    return context;
  }

  /**
   * Does not use Netty's builder, which would load all of Bouncy Castle to find out what the JDK
   * supports.
   */
  private SslContext withJdk() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys == null ? null : new X509ExtendedKeyManager[] {keys},
          new X509ExtendedTrustManager[] {trust},
          null);
      minimizeSessionCache(
          calls ? context.getClientSessionContext() : context.getServerSessionContext());
      return new JdkSslContext(
          context,
          calls,
          cipherSuites,
          SupportedCipherSuiteFilter.INSTANCE,
          negotiation(inside),
          clientAuth(),
          versions.toArray(String[]::new),
          false);
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java runtime does not support TLS: " + e.getMessage(), e);
    }
  }

  /** This alone does not prevent resumption: tickets need no cache, and the JDK always has one. */
  private static void minimizeSessionCache(SSLSessionContext sessions) {
    if (sessions instanceof OpenSslSessionContext boring) {
      boring.setSessionCacheEnabled(false);
    } else {
      sessions.setSessionCacheSize(1);
      sessions.setSessionTimeout(1);
    }
  }

  private ClientAuth clientAuth() {
    return asks ? ClientAuth.REQUIRE : ClientAuth.NONE;
  }

  /** Returns the settings of ALPN for these protocols; none disable it. */
  public static ApplicationProtocolConfig negotiation(List<String> inside) {
    if (inside.isEmpty()) {
      return ApplicationProtocolConfig.DISABLED;
    }
    return new ApplicationProtocolConfig(
        Protocol.ALPN,
        SelectorFailureBehavior.NO_ADVERTISE,
        SelectedListenerFailureBehavior.ACCEPT,
        inside);
  }
}
