package dev.balsa.spring.embedded;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * The properties under {@code balsa.embedded} for storage that ends with the instance.
 *
 * @param temporaryDirectory where the member keeps its data if they end with the instance, as in an
 *     emptyDir volume; it then leaves its cluster when it stops
 */
@ConfigurationProperties(EmbeddedProperties.PREFIX)
record StorageProperties(String temporaryDirectory) {

  static StorageProperties from(Binder binder) {
    return binder.bindOrCreate(EmbeddedProperties.PREFIX, StorageProperties.class);
  }
}
