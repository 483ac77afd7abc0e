package dev.balsa.tools.days;

import static dev.balsa.tools.days.NetworkCluster.base64;
import static dev.balsa.tools.days.NetworkCluster.putRequest;
import static dev.balsa.tools.days.NetworkCluster.value;

import dev.balsa.tools.days.PacketNetwork.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Something that a member or a client does over a distant or narrow link. Each member's day has a
 * cluster of its own. The clients' days share one member, and each has its own link.
 */
enum NetworkDay {
  DISTANT_RECONNECT,
  DISTANT_RESTART,
  DISTANT_JOIN,
  SLOW_DNS,
  NARROW_SNAPSHOT,
  NARROW_ENTRY,
  DISTANT_CLIENT,
  CLIENT_PUT,
  CLIENT_GET,
  CLIENT_BACKUP,
  ETCDCTL_PUT,
  ETCDCTL_BACKUP,
  GATEWAY_PUT,
  GATEWAY_GET;

  private static final Duration DISTANT = Duration.ofMillis(1_300);
  private static final Duration NEAR = Duration.ofMillis(20);
  private static final Duration DNS_DELAY = Duration.ofMillis(1_500);
  private static final int MEMBER_KILOBITS = 200;
  private static final int CLIENT_KILOBITS = 160;
  private static final int MEMBER_BYTES = 1_000_000;
  private static final int CLIENT_BYTES = 600_000;

  /** More than a member keeps of its log. */
  private static final int SNAPSHOT_PUTS = 100;

  /** Long enough for the members to give up all connections. */
  private static final int PARTITION_SECONDS = 20;

  /** The member or client with the slow link. */
  private static final int SLOW = 3;

  /** The part of a day that is timed. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  boolean isOfClient() {
    return compareTo(DISTANT_CLIENT) >= 0;
  }

  static void prepareForClients(NetworkCluster cluster) throws IOException, InterruptedException {
    cluster.found(1);
    cluster.put("large", CLIENT_BYTES);
  }

  /** Brings about the day's situation, and returns the step. */
  Step prepare(NetworkCluster cluster) throws IOException, InterruptedException {
    return isOfClient() ? prepareClient(cluster) : prepareMember(cluster);
  }

  private Step prepareMember(NetworkCluster cluster) throws IOException, InterruptedException {
    Host slow = cluster.host(SLOW);
    if (this == DISTANT_JOIN) {
      cluster.found(1);
      cluster.host(2).link(DISTANT, 0);
      return () -> {
        cluster.join();
        cluster.awaitKey(2, "founded");
      };
    }
    Host names = this == SLOW_DNS ? cluster.useNames() : null;
    if (this == NARROW_SNAPSHOT) {
      cluster.keepShortLogs();
    }
    cluster.found(3);
    slow.cut();
    TimeUnit.SECONDS.sleep(PARTITION_SECONDS);
    for (int i = 0; this == NARROW_SNAPSHOT && i < SNAPSHOT_PUTS; i++) {
      cluster.put("key" + i, MEMBER_BYTES / SNAPSHOT_PUTS);
    }
    cluster.put("missed", this == NARROW_ENTRY ? MEMBER_BYTES : 1);
    switch (this) {
      case NARROW_SNAPSHOT, NARROW_ENTRY -> slow.link(NEAR, MEMBER_KILOBITS);
      case SLOW_DNS -> {
        names.link(DNS_DELAY, 0);
        slow.link(NEAR, 0);
      }
      case DISTANT_RESTART -> {
        cluster.kill(SLOW);
        slow.link(DISTANT, 0);
        cluster.launch(SLOW);
      }
      default -> slow.link(DISTANT, 0);
    }
    return () -> {
      cluster.awaitKey(SLOW, "missed");
      cluster.put("later", 1); // copies of what was missed must not block the link
      cluster.awaitKey(SLOW, "later");
    };
  }

  private Step prepareClient(NetworkCluster cluster) throws IOException {
    int from = SLOW + List.of(values()).indexOf(this);
    boolean isDistant = this == DISTANT_CLIENT;
    cluster.host(from).link(isDistant ? DISTANT : NEAR, isDistant ? 0 : CLIENT_KILOBITS);
    boolean own = this != ETCDCTL_PUT && this != ETCDCTL_BACKUP;
    String large = value("large", CLIENT_BYTES);
    String get = "{\"key\":\"" + base64("large") + "\"}";
    return switch (this) {
      case CLIENT_PUT, ETCDCTL_PUT ->
          () -> expect("OK", cluster.control(from, own, large, "put", toString()));
      case CLIENT_GET -> () -> expect(large, cluster.control(from, own, "", "get", "large"));
      case CLIENT_BACKUP, ETCDCTL_BACKUP ->
          () -> cluster.control(from, own, "", "snapshot", "save", cluster.file(toString()));
      case GATEWAY_PUT ->
          () -> expect("revision", cluster.gateway(from, "kv/put", putRequest("a", CLIENT_BYTES)));
      case GATEWAY_GET -> () -> expect(base64(large), cluster.gateway(from, "kv/range", get));
      default -> () -> expect("founded", cluster.control(from, own, "", "get", "founded"));
    };
  }

  private static void expect(String part, String output) {
    if (!output.contains(part)) {
      throw new WorkloadFailure("a wrong answer of " + output.length() + " characters");
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
