package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.recipes.Partition;
import dev.balsa.client.recipes.PartitionGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Records what the instances of a group are told, and notices a partition with two owners. */
final class PartitionOwners {

  private final Map<Integer, String> owners = new TreeMap<>();
  private final Map<Integer, Partition> latest = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();
  private final Map<String, Integer> shares = new TreeMap<>();
  private int starts;

  /** The listener of one instance. */
  class Instance implements PartitionGroup.Listener {
    private final String name;

    Instance(String name) {
      this.name = name;
    }

    @Override
    public void start(Partition partition) throws Exception {
      started(name, partition);
    }

    @Override
    public void stop(Partition partition) throws Exception {
      stopped(name, partition);
    }
  }

  private synchronized void started(String name, Partition partition) {
    String other = owners.put(partition.number(), name);
    Partition before = latest.put(partition.number(), partition);
    if (other != null || (before != null && before.fence() > partition.fence())) {
      violations.add(name + " starts " + partition + " of " + other);
    }
    shares.merge(name, 1, Integer::sum);
    starts++;
    notifyAll();
  }

  private synchronized void stopped(String name, Partition partition) {
    if (!owners.remove(partition.number(), name)) {
      violations.add(name + " stops " + partition + ", which it does not own");
    }
    shares.computeIfPresent(name, (any, share) -> share == 1 ? null : share - 1);
    notifyAll();
  }

  /** Waits until all partitions run, evenly spread over this many instances. */
  synchronized void awaitBalance(int partitions, int instances) throws InterruptedException {
    while (violations.isEmpty()
        && (owners.size() != partitions
            || shares.size() != Math.min(partitions, instances)
            || Collections.max(shares.values()) - Collections.min(shares.values()) > 1)) {
      wait();
    }
    assertEquals(List.of(), violations);
  }

  synchronized void awaitStarts(int count) throws InterruptedException {
    while (starts < count) {
      wait();
    }
    assertEquals(List.of(), violations);
  }

  synchronized int starts() {
    return starts;
  }

  synchronized int shareOf(String name) {
    return shares.getOrDefault(name, 0);
  }

  synchronized Partition latest(int number) {
    return latest.get(number);
  }
}
