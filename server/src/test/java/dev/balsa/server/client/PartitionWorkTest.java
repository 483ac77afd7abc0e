package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Get;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.GroupStatus;
import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.PartitionGroups;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The work on partitions: how it learns of a loss, and what happens when it fails. */
@Timeout(120)
class PartitionWorkTest extends OnEachServer {

  private final Deque<PartitionGroup> opened = new ArrayDeque<>();

  @AfterEach
  void closeAll() {
    opened.forEach(PartitionGroup::shutdown);
    while (!opened.isEmpty()) {
      assertTrue(opened.pop().close(TIMEOUT));
    }
  }

  private PartitionGroup.Builder group(String name, int partitions, String instance) {
    return PartitionGroup.builder(client, name, partitions)
        .ttl(Duration.ofMinutes(10))
        .instance(instance);
  }

  private PartitionGroup keep(PartitionGroup group) {
    opened.push(group);
    group.ready().toCompletableFuture().join();
    return group;
  }

  private static void block(Partition partition) throws InterruptedException {
    new CountDownLatch(1).await();
  }

  private GroupStatus await(Predicate<GroupStatus> wanted) {
    return StoreChanges.await(
        client, "g/", () -> PartitionGroups.of(client).status("g").orElseThrow(), wanted);
  }

  private void revokeLease() {
    client.leases().revoke(client.kv().get(Get.prefix("g/#")).await().kvs().get(0).lease()).await();
  }

  @Test
  void interruptedWorkCanSaveItsPositionBeforeTheNextOwnerStarts() throws Exception {
    CountDownLatch working = new CountDownLatch(1);
    PartitionGroup first =
        keep(
            group("g", 1, "first")
                .run(
                    partition -> {
                      try {
                        working.countDown();
                        block(partition);
                      } finally {
                        Put save = Put.of("position", "7");
                        client.kv().commit(Txn.when(partition.held()).then(save)).await();
                      }
                    }));
    working.await();
    assertEquals(List.of(0), first.owned());
    assertEquals("[Instance[name=first, owned=[0], failing=[]]]", first.status().instances() + "");
    CompletableFuture<String> found = new CompletableFuture<>();
    first.shutdown();
    keep(
        group("g", 1, "second")
            .run(
                partition -> {
                  found.complete(client.kv().get("position").await().orElseThrow().valueText());
                  block(partition);
                }));
    assertEquals("7", found.get());
    assertTrue(first.close(TIMEOUT));
    assertEquals(List.of(0), first.status().idle());
  }

  @Test
  void allWorkIsInterruptedByALossAlthoughNoneOfItEnds() throws Exception {
    CountDownLatch started = new CountDownLatch(16);
    CountDownLatch told = new CountDownLatch(16);
    CompletableFuture<Void> end = new CompletableFuture<>();
    keep(
        group("g", 16, "a")
            .run(
                partition -> {
                  try {
                    started.countDown();
                    block(partition);
                  } finally {
                    if (!partition.isHeld()) {
                      told.countDown();
                    }
                    end.join();
                  }
                }));
    try {
      started.await();
      revokeLease();
      assertTrue(told.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS), told::toString);
    } finally {
      end.complete(null);
    }
  }

  /** Listeners rely on this for state without locks, and for locks that a thread holds. */
  @Test
  void aListenerHasOneThreadEvenAfterALossOfWhichItsWorkCanLearnAtOnce() throws Exception {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    BlockingQueue<Partition> started = new LinkedBlockingQueue<>();
    CountDownLatch stopping = new CountDownLatch(1);
    CompletableFuture<Void> end = new CompletableFuture<>();
    PartitionGroup group =
        keep(
            PartitionGroup.builder(client, "g", 3)
                .start(
                    new PartitionGroup.Listener() {
                      @Override
                      public void start(Partition partition) {
                        threads.add(Thread.currentThread());
                        started.add(partition);
                      }

                      @Override
                      public void stop(Partition partition) {
                        threads.add(Thread.currentThread());
                        stopping.countDown();
                        end.join();
                      }
                    }));
    try {
      List<Partition> all = List.of(started.take(), started.take(), started.take());
      revokeLease();
      stopping.await();
      assertEquals(List.of(), all.stream().filter(Partition::isHeld).toList());
    } finally {
      end.complete(null);
    }
    assertTrue(group.close(TIMEOUT));
    assertEquals(1, threads.size());
  }

  @Test
  @Tag("extended")
  void anInstanceThatCannotStartAnythingLeavesItsShareToAHealthyOne() throws Exception {
    PartitionOwners owners = new PartitionOwners();
    keep(
        PartitionGroup.builder(client, "g", 12)
            .start(
                new PartitionGroup.Listener() {
                  @Override
                  public void start(Partition partition) throws IOException {
                    throw new IOException("thrown by the test");
                  }

                  @Override
                  public void stop(Partition partition) {}
                }));
    keep(PartitionGroup.builder(client, "g", 12).start(owners.new Instance("healthy")));
    owners.awaitBalance(12, 1);
    assertEquals(12, owners.shareOf("healthy"));
  }

  @Test
  @Tag("extended")
  void aPartitionThatFailsEverywhereIsShownAndTheOthersStayBalanced() {
    for (String instance : List.of("a", "b")) {
      keep(
          group("g", 6, instance)
              .run(
                  partition -> {
                    if (partition.number() != 4) { // else it returns unasked
                      block(partition);
                    }
                  }));
    }
    GroupStatus status =
        await(
            found ->
                found.instances().stream()
                    .allMatch(each -> each.owned().size() == 3 && !each.failing().isEmpty()));
    assertEquals(List.of(4), status.idle());
  }

  @Test
  void groupsWithOnePartitionAreSharedAmongTheInstances() {
    for (String instance : List.of("old", "young")) {
      for (int i = 0; i < 24; i++) {
        keep(group("g/" + i, 1, instance).run(PartitionWorkTest::block));
      }
    }
    List<GroupStatus> all =
        StoreChanges.await(
            client,
            "g/",
            () -> PartitionGroups.of(client).list("g/"),
            found -> ownedBy("old", found) > 0 && ownedBy("young", found) > 0);
    assertEquals(24, all.size());
  }

  private static int ownedBy(String instance, List<GroupStatus> groups) {
    return groups.stream()
        .flatMap(group -> group.instances().stream())
        .filter(each -> each.name().equals(instance))
        .mapToInt(each -> each.owned().size())
        .sum();
  }
}
