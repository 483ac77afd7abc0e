package dev.balsa.server.interop;

import dev.balsa.server.config.LimitSettings;
import java.time.Duration;

/**
 * Starts the two servers to compare, with equal timeouts, from which the minimum TTL of a lease
 * follows.
 */
public final class Subjects {
  /** Which server stands in Balsa's place; {@code etcd} puts these tests themselves to the test. */
  private static final String SUBJECT = System.getProperty("interop.subject", "balsa");

  static final Duration HEARTBEAT = Duration.ofMillis(10);
  static final Duration ELECTION_TIMEOUT = Duration.ofMillis(100);

  private Subjects() {}

  /** The server that is right by definition. */
  public static Subject etcd() {
    return EtcdProcess.start(
        "--heartbeat-interval=" + HEARTBEAT.toMillis(),
        "--election-timeout=" + ELECTION_TIMEOUT.toMillis());
  }

  /** The same with a limit to the size of its store, against which every write counts at once. */
  public static Subject etcdWithQuota(long bytes) {
    return EtcdProcess.start(
        "--heartbeat-interval=" + HEARTBEAT.toMillis(),
        "--election-timeout=" + ELECTION_TIMEOUT.toMillis(),
        "--quota-backend-bytes=" + bytes,
        "--backend-batch-limit=1");
  }

  /** Balsa with a limit to the size of its store. */
  static Subject balsaWithQuota(long bytes, boolean autoDisarm) {
    return BalsaSubject.start(
        HEARTBEAT,
        ELECTION_TIMEOUT,
        settings ->
            settings
                .set(LimitSettings.QUOTA_BACKEND_BYTES, bytes)
                .set(LimitSettings.AUTO_DISARM, autoDisarm));
  }

  /** The server that has to answer alike. */
  public static Subject balsa() {
    return SUBJECT.equals("etcd") ? etcd() : newest();
  }

  /** Balsa, whoever else may stand in its place elsewhere. */
  public static Subject newest() {
    return BalsaSubject.start(HEARTBEAT, ELECTION_TIMEOUT);
  }
}
