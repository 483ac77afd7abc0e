package dev.balsa.spring.embedded;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Describes the properties that are bound only when they are needed. Unlike those of {@link
 * EmbeddedProperties}, their placeholders need no values on an instance without a member.
 *
 * @param temporaryDirectory where the member keeps its data if they end with the instance, as in an
 *     emptyDir volume; it then leaves its cluster when it stops
 * @param leaderPriority the healthy voter with the highest priority leads the cluster, and one with
 *     0 only if no other can; by default 1. Also by member name or zone, such as east=2,backup=0
 * @param finishUpgrade whether to finish an upgrade as soon as all members run this release;
 *     afterwards you cannot roll back
 * @param snapshotDirectory where the Actuator endpoint balsa saves backups; without it, the
 *     endpoint takes none
 * @param restoreFrom a snapshot or a backup directory from which the cluster is founded if no
 *     member has data
 * @param backupIdentity a file with the age private key for restoring encrypted backups
 * @param prometheus whether /actuator/prometheus has the metrics of a server, which the alerts and
 *     the dashboard need
 */
@ConfigurationProperties(EmbeddedProperties.PREFIX)
record OperatorProperties(
    String temporaryDirectory,
    String leaderPriority,
    Boolean finishUpgrade,
    String snapshotDirectory,
    String restoreFrom,
    String backupIdentity,
    @DefaultValue("true") boolean prometheus) {

  /** Returns one of them, or null. The placeholders of the others may have no values yet. */
  static <T> T get(Binder binder, String name, Class<T> type) {
    return binder.bind(EmbeddedProperties.PREFIX + "." + name, type).orElse(null);
  }
}
