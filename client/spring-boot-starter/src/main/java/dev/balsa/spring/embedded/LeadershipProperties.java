package dev.balsa.spring.embedded;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * The properties under {@code balsa.embedded} that say which member should lead.
 *
 * @param leaderPriority the healthy voter with the highest priority leads the cluster, and one with
 *     0 only if no other can; by default 1. Also by member name or zone, such as east=2,backup=0
 */
@ConfigurationProperties(EmbeddedProperties.PREFIX)
record LeadershipProperties(String leaderPriority) {

  static LeadershipProperties from(Binder binder) {
    return binder.bindOrCreate(EmbeddedProperties.PREFIX, LeadershipProperties.class);
  }
}
