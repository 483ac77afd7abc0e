package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Watch;
import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * 1,000 partitions on 50 instances, each with a client of its own. It prints how long each step
 * takes, and asserts only what does not depend on the machine.
 */
@Tag("extended")
@Timeout(300)
class LargeGroupTest extends OnEachServer {

  private static final int PARTITIONS = 1_000;
  private static final int INSTANCES = 50;

  @Test
  void itSettlesWithOneLeaseEachWritesNothingWhileIdleAndSurvivesACrash() throws Exception {
    PartitionOwners owners = new PartitionOwners();
    RequestTap tap = new RequestTap();
    Object crash = new Object();
    List<BalsaClient> clients = new ArrayList<>();
    List<PartitionGroup> groups = new ArrayList<>();
    try {
      for (int i = 0; i < INSTANCES; i++) {
        clients.add(BalsaClient.builder().endpoints(server.endpoints()).interceptors(tap).build());
      }
      IntFunction<PartitionGroup> join =
          i ->
              PartitionGroup.builder(clients.get(i), "g", PARTITIONS)
                  .start(
                      owners.new Instance("i" + i) {
                        @Override
                        public void stop(Partition partition) throws Exception {
                          synchronized (crash) {
                            super.stop(partition);
                          }
                        }
                      });
      long begin = System.nanoTime();
      IntStream.range(0, INSTANCES).mapToObj(join).forEach(groups::add);
      owners.awaitBalance(PARTITIONS, INSTANCES);
      print("all start", begin);
      awaitEveryMember();
      assertEquals(INSTANCES, client.leases().list().await().size());

      // Idle for longer than the time between two renewals.
      long revision = client.kv().put("timer", "", Duration.ofSeconds(4)).await().revision();
      tap.drain();
      try (var changes =
          client.watches().iterate(Watch.range(KeyRange.all()).fromRevision(revision + 1))) {
        assertEquals("timer", changes.next().events().get(0).kv().keyText());
      }
      assertEquals(List.of(), tap.drain().stream().filter(name -> !name.equals("Range")).toList());

      int starts = owners.starts();
      int share = PARTITIONS / INSTANCES;
      begin = System.nanoTime();
      groups.get(0).close();
      owners.awaitBalance(PARTITIONS, INSTANCES - 1);
      print("one leaves", begin);

      begin = System.nanoTime();
      groups.set(0, join.apply(0));
      owners.awaitBalance(PARTITIONS, INSTANCES);
      print("one joins", begin);

      // The worst case, because its lease is new. A closed client revokes nothing.
      begin = System.nanoTime();
      synchronized (crash) { // or the group may be quick enough to revoke its lease
        clients.get(0).close();
      }
      owners.awaitBalance(PARTITIONS, INSTANCES - 1);
      print("one crashes", begin);
      assertEquals(starts + 3 * share, owners.starts());
    } finally {
      clients.forEach(BalsaClient::close);
      groups.forEach(PartitionGroup::close);
    }
  }

  private void print(String event, long begin) {
    System.out.printf("=== %s, %s: %.2f s%n", kind, event, (System.nanoTime() - begin) / 1e9);
  }
}
