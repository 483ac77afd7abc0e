package dev.balsa.spring.embedded;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code balsa.embedded} that concern Actuator.
 *
 * @param snapshotDirectory where the Actuator endpoint balsa saves backups; without it, the
 *     endpoint takes none
 * @param prometheus whether /actuator/prometheus has the metrics of a server, which the alerts and
 *     the dashboard need
 */
@ConfigurationProperties(EmbeddedProperties.PREFIX)
record OperatorProperties(String snapshotDirectory, @DefaultValue("true") boolean prometheus) {

  static OperatorProperties from(Binder binder) {
    return binder.bindOrCreate(EmbeddedProperties.PREFIX, OperatorProperties.class);
  }
}
