package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.programs.cluster.LiveCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that catches up or replays its log gets hundreds of acquisitions in one batch. */
@Tag("extended")
@Timeout(900)
class LocksBesideValuesTest {
  private static final Path SERVER =
      Path.of(System.getProperty("live.server", "../server/bin/balsa")).toAbsolutePath();
  private static final List<Integer> ALL = List.of(0, 1, 2);
  private static final int ORDERS = 64;
  private static final int LOCKS = 300;
  private static final Duration TTL = Duration.ofMinutes(10);

  @Test
  void membersStartAfterHundredsOfLocksWhosePrefixHasLargeValues(@TempDir Path directory)
      throws Exception {
    try (LiveCluster cluster = LiveCluster.direct(launcherIn(directory), directory, ALL.size())) {
      cluster.start();
      int follower = followerOf(cluster);
      long revision;
      try (BalsaClient client =
          connect(cluster, ALL.stream().filter(member -> member != follower).toList())) {
        for (int i = 0; i < ORDERS; i++) {
          client.kv().put("orders/" + i, "x".repeat(20_000)).await();
        }
        cluster.process(follower).terminate();
        for (int i = 0; i < LOCKS; i++) {
          client.locks().lock("orders").acquire(TTL).await().unlock().await();
        }
        revision = lockAsEarlierClients(client);
      }
      cluster.process(follower).start();
      assertAllAgree(cluster, revision);

      ALL.forEach(member -> cluster.process(member).kill());
      cluster.start();
      assertAllAgree(cluster, revision);
    }
  }

  /** They read the queue with its values, in the transaction that joins it. */
  private static long lockAsEarlierClients(BalsaClient client) {
    Txn join =
        Txn.when(Compare.createRevision(KeyRange.key("orders/f")).equalTo(0))
            .then(Put.of("orders/f", ""), Get.prefix("orders/").limit(ORDERS));
    long revision = 0;
    for (int i = 0; i < LOCKS; i++) {
      assertEquals(ORDERS, client.kv().commit(join).await().get(1).kvs().size());
      revision = client.kv().delete(Delete.key("orders/f")).await().revision();
    }
    return revision;
  }

  private static void assertAllAgree(LiveCluster cluster, long revision) {
    Set<Integer> hashes = new HashSet<>();
    for (int member : ALL) {
      try (BalsaClient client = connect(cluster, List.of(member))) {
        assertEquals(ORDERS, client.kv().get(Get.prefix("orders/")).await().kvs().size());
        hashes.add(client.maintenance().hash(cluster.endpoint(member), revision).await().hash());
      }
    }
    assertEquals(1, hashes.size());
    ALL.forEach(member -> assertTrue(cluster.process(member).isAlive(), cluster.name(member)));
  }

  private static int followerOf(LiveCluster cluster) {
    try (BalsaClient client = connect(cluster, ALL)) {
      return IntStream.range(0, ALL.size())
          .filter(
              member -> {
                var status = client.maintenance().status(cluster.endpoint(member)).await();
                return status.leaderId() != status.header().memberId();
              })
          .findFirst()
          .orElseThrow();
    }
  }

  private static BalsaClient connect(LiveCluster cluster, List<Integer> members) {
    return BalsaClient.builder()
        .endpoints(members.stream().map(cluster::endpoint).toArray(String[]::new))
        .requestTimeout(Duration.ofMinutes(1))
        .silenceLimit(Duration.ofMinutes(1))
        .build();
  }

  private static Path launcherIn(Path directory) throws IOException {
    String script = "#!/bin/sh\nBALSA_JAVA_OPTS=-Xmx256m exec '" + SERVER + "' \"$@\"\n";
    return Files.setPosixFilePermissions(
        Files.writeString(directory.resolve("member"), script),
        PosixFilePermissions.fromString("rwx------"));
  }
}
