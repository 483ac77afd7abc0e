package dev.balsa.spring.config.imports;

import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.springframework.boot.autoconfigure.ssl.JksSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslBundleProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.util.StringUtils;

/**
 * Creates one of the application's {@code spring.ssl.bundle}s before Spring Boot does: the store's
 * configuration is read when there are properties, but no beans.
 */
final class EarlyBundle {

  private static final String ALL = "spring.ssl.bundle.";

  private EarlyBundle() {}

  /**
   * The bundle with that name, if the properties that are already known define it.
   *
   * @param name null if no bundle is configured
   */
  static SslBundles of(Binder properties, String name) {
    DefaultSslBundleRegistry found = new DefaultSslBundleRegistry();
    if (StringUtils.hasText(name)) {
      properties
          .bind(ALL + "pem." + name, PemSslBundleProperties.class)
          .ifBound(
              pem -> found.registerBundle(name, bundle(pem, () -> PropertiesSslBundle.get(pem))));
      properties
          .bind(ALL + "jks." + name, JksSslBundleProperties.class)
          .ifBound(
              jks -> found.registerBundle(name, bundle(jks, () -> PropertiesSslBundle.get(jks))));
    }
    return found;
  }

  private static SslBundle bundle(SslBundleProperties properties, Supplier<SslBundle> files) {
    SslBundle first = files.get();
    SslManagerBundle managers =
        properties.isReloadOnUpdate() ? new Reloading(files) : first.getManagers();
    return SslBundle.of(null, null, first.getOptions(), first.getProtocol(), managers);
  }

  /** Reads its files on each use, because there is no file watcher at this point. */
  private record Reloading(Supplier<SslBundle> files) implements SslManagerBundle {
    @Override
    public KeyManagerFactory getKeyManagerFactory() {
      return files.get().getManagers().getKeyManagerFactory();
    }

    @Override
    public TrustManagerFactory getTrustManagerFactory() {
      return files.get().getManagers().getTrustManagerFactory();
    }
  }
}
