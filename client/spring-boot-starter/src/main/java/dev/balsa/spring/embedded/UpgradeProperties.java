package dev.balsa.spring.embedded;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * The properties under {@code balsa.embedded} that concern upgrades.
 *
 * @param finishUpgrade whether to finish an upgrade as soon as all members run this release;
 *     afterwards you cannot roll back
 */
@ConfigurationProperties(EmbeddedProperties.PREFIX)
record UpgradeProperties(Boolean finishUpgrade) {

  static UpgradeProperties from(Binder binder) {
    return binder.bindOrCreate(EmbeddedProperties.PREFIX, UpgradeProperties.class);
  }
}
