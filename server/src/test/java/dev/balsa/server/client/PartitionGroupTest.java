package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.server.platform.logging.LogTap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Partitions follow the instances of a group. */
@Timeout(120)
class PartitionGroupTest extends OnEachServer {

  private final Deque<PartitionGroup> opened = new ArrayDeque<>();
  private PartitionOwners owners;

  @BeforeEach
  void reset() {
    owners = new PartitionOwners();
  }

  @AfterEach
  void closeAll() {
    while (!opened.isEmpty()) {
      assertTrue(opened.pop().close(TIMEOUT));
    }
  }

  private PartitionGroup join(int partitions, String name) {
    return join(client, partitions, owners.new Instance(name));
  }

  private PartitionGroup join(BalsaClient own, int partitions, PartitionGroup.Listener listener) {
    opened.push(
        PartitionGroup.builder(own, "größe", partitions)
            .ttl(Duration.ofMinutes(10))
            .start(listener));
    return opened.peek();
  }

  private boolean mayWrite(Partition partition) {
    return client
        .kv()
        .commit(Txn.when(partition.held()).then(Put.of("größe/0", "")))
        .await()
        .succeeded();
  }

  /** Instances of all releases must agree on the ranking, so this repeats its function. */
  private int shareOfNewest(int partitions) {
    Get instances = Get.prefix("größe/#group/instances/").descending(Get.SortBy.CREATE_REVISION);
    List<Long> weights =
        client.kv().get(instances).await().kvs().stream()
            .map(each -> splitMix(splitMix(each.lease()) + "größe".hashCode()))
            .toList();
    long rank = weights.stream().filter(each -> each > weights.get(0)).count();
    return partitions / weights.size() + (rank < partitions % weights.size() ? 1 : 0);
  }

  private static long splitMix(long value) {
    return new SplittableRandom(value - 0x9E3779B97F4A7C15L).nextLong();
  }

  @Test
  void aJoinOrLeaveMovesOnlyTheShareOfThatInstance() throws Exception {
    long seed = Long.getLong("fuzz.seed", System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    int partitions = 1 + random.nextInt(random.nextBoolean() ? 6 : 200);
    Map<String, PartitionGroup> live = new TreeMap<>();
    int moves = 0;
    for (int i = 0; i < (Boolean.getBoolean("test.all.variants") ? 60 : 10); i++) {
      if (live.size() < 2 || random.nextInt(5) < 3) {
        live.put("i" + i, join(partitions, "i" + i));
        live.get("i" + i).ready().toCompletableFuture().join();
        moves += shareOfNewest(partitions);
        owners.awaitStarts(moves);
      } else {
        String name = List.copyOf(live.keySet()).get(random.nextInt(live.size()));
        moves += owners.shareOf(name);
        live.remove(name).close();
        owners.awaitStarts(moves);
      }
      owners.awaitBalance(partitions, live.size());
      assertEquals(moves, owners.starts(), "seed " + seed);
    }
  }

  @Test
  void aHandOverWaitsUntilTheOldOwnerHasStoppedEvenAfterTheCloseHasTimedOut() throws Exception {
    CountDownLatch mayStop = new CountDownLatch(1);
    PartitionGroup old =
        join(
            client,
            1,
            owners.new Instance("old") {
              @Override
              public void stop(Partition partition) throws Exception {
                mayStop.await();
                super.stop(partition);
              }
            });
    owners.awaitBalance(1, 1);
    Partition first = owners.latest(0);
    assertFalse(old.close(Duration.ZERO));
    join(1, "new").ready().toCompletableFuture().join();
    assertTrue(mayWrite(first) && first.isHeld());
    mayStop.countDown();
    owners.awaitStarts(2);
    assertFalse(mayWrite(first) || first.isHeld());
    assertTrue(mayWrite(owners.latest(0)) && owners.latest(0).fence() > first.fence());
  }

  @Test
  void anInstanceRecoversFromDeletedKeysAndARevokedLease() throws Exception {
    join(3, "a");
    owners.awaitStarts(3);
    Partition first = owners.latest(1);
    client.kv().delete(Delete.prefix("größe/#group/1/")).await();
    owners.awaitStarts(4);
    assertFalse(first.isHeld() || mayWrite(first));
    client.kv().delete(Delete.prefix("größe/#group/instances/")).await();
    owners.awaitStarts(7);
    client
        .leases()
        .revoke(client.kv().get(Get.prefix("größe/#")).await().kvs().get(0).lease())
        .await();
    owners.awaitStarts(10);
    assertTrue(mayWrite(owners.latest(1)));
  }

  @Test
  void keysOfNoInstanceAreReportedAndTakeNoPartitionAway() throws Exception {
    join(4, "a");
    owners.awaitBalance(4, 1);
    CompletableFuture<String> logged = new CompletableFuture<>();
    Function<LogRecord, String> note =
        entry -> {
          logged.complete(entry.getMessage());
          return entry.getMessage();
        };
    try (LogTap log = new LogTap(PartitionGroup.class.getName(), note)) {
      client.kv().put("größe/#group/instances/abc", "4").await();
      String message = logged.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertTrue(message.contains("instances/abc belongs to no instance"), log.lines::toString);
      client.kv().put("größe/#group/0/abc", "4").await();
      client.kv().delete("größe/#group/0/abc").await();
      join(4, "b");
      owners.awaitBalance(4, 2);
      assertEquals(6, owners.starts());
    }
  }

  @Test
  void anInstanceThatRanksTheOthersDifferentlyIsReportedWithTheRemedy() throws Exception {
    join(4, "a");
    owners.awaitBalance(4, 1);
    CompletableFuture<String> logged = new CompletableFuture<>();
    Function<LogRecord, String> note =
        entry -> {
          logged.complete(entry.getMessage());
          return entry.getMessage();
        };
    try (LogTap log = new LogTap(PartitionGroup.class.getName(), note);
        Lease old = client.leases().grant(Duration.ofMinutes(1)).await()) {
      String key = "größe/#group/instances/" + Long.toHexString(old.id());
      client.kv().put(Put.of(key, "4").withLease(old)).await();
      String message = logged.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertTrue(message.contains("too old; stop all instances and upgrade"), log.lines::toString);
    }
    owners.awaitBalance(4, 1);
  }

  @Test
  void anInstanceIsReadyBeforeItsFirstPartitionStarts() throws Exception {
    CompletableFuture<PartitionGroup> group = new CompletableFuture<>();
    CompletableFuture<Boolean> wasReady = new CompletableFuture<>();
    group.complete(
        join(
            client,
            50,
            owners.new Instance("a") {
              @Override
              public void start(Partition partition) throws Exception {
                wasReady.complete(group.get().ready().toCompletableFuture().isDone());
                super.start(partition);
              }
            }));
    assertTrue(wasReady.get());
  }

  @Test
  void anInstanceWithAnotherNumberGetsAnErrorThatNamesBoth() throws Exception {
    join(4, "old");
    owners.awaitBalance(4, 1);
    var failure =
        assertThrows(CompletionException.class, join(6, "new").ready().toCompletableFuture()::join);
    assertInstanceOf(IllegalStateException.class, failure.getCause());
    assertTrue(failure.getMessage().contains("have 4 partitions, but this one has 6"));
    assertEquals(4, owners.starts());
  }

  @Test
  @Tag("extended")
  void ofInstancesThatStartTogetherWithDifferentNumbersOneJoinsAfterTheOther() throws Exception {
    PartitionGroup four = join(4, "four");
    PartitionGroup six = join(6, "six");
    owners.awaitStarts(4);
    boolean fourWon = owners.shareOf("four") > 0;
    assertThrows(
        CompletionException.class, (fourWon ? six : four).ready().toCompletableFuture()::join);
    (fourWon ? four : six).close();
    owners.awaitBalance(fourWon ? 6 : 4, 1);
  }

  @Test
  @Tag("extended")
  void aStartThatThrowsIsStoppedAndRepeatedAndAStopThatThrowsHandsOver() throws Exception {
    join(
        client,
        2,
        owners.new Instance("faulty") {
          @Override
          public void start(Partition partition) throws Exception {
            super.start(partition);
            if (owners.starts() == 1) {
              throw new StackOverflowError("thrown by the test");
            }
          }

          @Override
          public void stop(Partition partition) throws Exception {
            super.stop(partition);
            Thread.currentThread().interrupt();
            throw new IOException("thrown by the test");
          }
        });
    owners.awaitBalance(2, 1);
    join(2, "sound");
    owners.awaitBalance(2, 2);
    assertEquals(4, owners.starts());
  }

  @Test
  void aListenerMayCloseItsGroup() throws Exception {
    CompletableFuture<PartitionGroup> group = new CompletableFuture<>();
    group.complete(
        join(
            client,
            5,
            owners.new Instance("a") {
              @Override
              public void start(Partition partition) throws Exception {
                group.get().close();
                super.start(partition);
              }
            }));
    owners.awaitStarts(1);
    join(5, "b");
    owners.awaitBalance(5, 1);
    assertEquals(6, owners.starts());
  }

  @Test
  void closingTheClientInterruptsAStartAndStopsThePartition() throws Exception {
    PartitionGroup group;
    try (BalsaClient own = BalsaClient.connect(server.endpoints())) {
      group =
          join(
              own,
              2,
              owners.new Instance("a") {
                @Override
                public void start(Partition partition) throws Exception {
                  super.start(partition);
                  new CountDownLatch(1).await();
                }
              });
      owners.awaitStarts(1);
    }
    assertTrue(group.close(TIMEOUT));
    assertEquals(0, owners.shareOf("a"));
  }

  @Test
  @Tag("extended")
  void theLargestGroupWorksAndALargerOneIsRefused() throws Exception {
    assertThrows(IllegalArgumentException.class, () -> join(10_001, "a"));
    assertThrows(IllegalArgumentException.class, () -> join(0, "a"));
    PartitionGroup first = join(10_000, "a");
    owners.awaitBalance(10_000, 1);
    join(10_000, "b");
    owners.awaitBalance(10_000, 2);
    first.close();
    owners.awaitBalance(10_000, 1);
    assertEquals(20_000, owners.starts());
  }
}
