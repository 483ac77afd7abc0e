package dev.balsa.tools.days;

import java.time.Duration;
import java.util.List;

/**
 * The times of a slow day, which are the same for Balsa and etcd.
 *
 * @param delay that of a round trip or a sync
 */
record SlowTimeouts(Duration election, Duration delay) {

  List<String> flags() {
    return List.of(
        "--election-timeout=" + election.toMillis(),
        "--heartbeat-interval=" + election.toMillis() / 10);
  }

  /** For the Java client: its default, plus as much as the servers add to their own timeout. */
  Duration request() {
    return election.multipliedBy(2).plusSeconds(8);
  }

  /** How long the work waits for a call, which can consist of several requests. */
  Duration call() {
    return request().multipliedBy(3);
  }

  /** How long it may take to found a cluster, or to join it. A first start has dozens of syncs. */
  Duration start() {
    return election.multipliedBy(5).plus(delay.multipliedBy(50)).plusMinutes(2);
  }

  /** The shortest TTL that the servers grant, and at least 15 s. */
  int leaseSeconds() {
    return (int) Math.max(15, (election.toMillis() * 3 / 2 + 999) / 1_000);
  }

  /** The least duration of the work; a lease that is not renewed would end within it. */
  Duration work() {
    return Duration.ofSeconds(leaseSeconds() + 20L);
  }
}
