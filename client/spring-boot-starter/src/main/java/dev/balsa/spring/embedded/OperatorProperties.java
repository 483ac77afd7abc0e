package dev.balsa.spring.embedded;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Describes the properties that a member does not need to start, so their placeholders may get
 * their values from its store.
 *
 * @param snapshotDirectory where the Actuator endpoint balsa saves backups; without it, the
 *     endpoint takes none
 * @param prometheus whether /actuator/prometheus has the metrics of a server, which the alerts and
 *     the dashboard need
 */
@ConfigurationProperties(EmbeddedProperties.PREFIX)
record OperatorProperties(String snapshotDirectory, @DefaultValue("true") boolean prometheus) {

  /** Returns one of them, or null. The placeholders of the others may have no values yet. */
  static <T> T get(Binder binder, String name, Class<T> type) {
    return binder.bind(EmbeddedProperties.PREFIX + "." + name, type).orElse(null);
  }
}
