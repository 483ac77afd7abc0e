package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.client.env.KeyClaims;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/** Creates clients from the properties. */
public final class ClientFactory {

  private ClientFactory() {}

  /** Starts a client for the endpoints in the properties. */
  public static BalsaClient.Builder at(BalsaProperties properties) {
    BalsaClient.Builder client =
        BalsaClient.builder().endpoints(properties.endpoints().toArray(String[]::new));
    if (Stream.of(properties.secretFile(), properties.secret(), properties.ssl().bundle())
            .filter(StringUtils::hasText)
            .count()
        > 1) {
      throw new IllegalStateException(
          "set only one of balsa.secret-file, balsa.secret and balsa.ssl.bundle");
    } else if (StringUtils.hasText(properties.secretFile())) {
      client.tls(Tls.secretFile(Path.of(properties.secretFile())));
    } else if (StringUtils.hasText(properties.secret())) {
      client.tls(Tls.secret(properties.secret()));
    }
    return client;
  }

  /**
   * Applies all properties except the endpoints and their secret.
   *
   * @param bundles the application's SSL bundles, one of which {@code balsa.ssl.bundle} names
   */
  public static BalsaClient.Builder settings(
      BalsaClient.Builder client, BalsaProperties properties, SslBundles bundles) {
    client
        .namespaceWithoutSeparator(namespace(properties))
        .requestTimeout(properties.requestTimeout())
        .connectTimeout(properties.connectTimeout())
        .zone(properties.zone());
    if (StringUtils.hasText(properties.user())) {
      client.user(properties.user(), properties.password());
    }
    String bundle = properties.ssl().bundle();
    if (StringUtils.hasText(bundle)) {
      if (bundles == null) {
        throw new IllegalStateException(
            "balsa.ssl.bundle is " + bundle + ", but this application has no SSL bundles");
      }
      client.tls(following(bundles, bundle));
    }
    return client;
  }

  /** Applies the builder's rule here, so that the error names a property. */
  private static String namespace(BalsaProperties properties) {
    String existing = properties.namespaceWithoutSeparator();
    if (!existing.isEmpty() && !properties.namespace().isEmpty()) {
      throw new IllegalStateException(
          "set only one of balsa.namespace and balsa.namespace-without-separator");
    }
    KeyClaims.requireSeparator(
        "namespace",
        properties.namespace(),
        "keep keys that are stored already: rename balsa.namespace to balsa.namespace-without-separator");
    return existing.isEmpty() ? properties.namespace() : existing;
  }

  /** Builds the application's client, which leaves the prefixes of the imports to them. */
  public static BalsaClient build(
      BalsaClient.Builder builder, ConfigurableEnvironment environment) {
    BalsaClient client = builder.build();
    for (PropertySource<?> each : environment.getPropertySources()) {
      if (each.getSource() instanceof PrefixReader reader) {
        reader.claimIn(client);
      }
    }
    return client;
  }

  /** With {@code reload-on-update}, new connections use the current content of the bundle. */
  private static Tls following(SslBundles bundles, String name) {
    AtomicReference<SslBundle> latest = new AtomicReference<>(bundles.getBundle(name));
    bundles.addBundleUpdateHandler(name, latest::set);
    SslOptions options = latest.get().getOptions();
    return Tls.of(
        () -> latest.get().createSslContext(),
        new SSLParameters(options.getCiphers(), options.getEnabledProtocols()));
  }
}
