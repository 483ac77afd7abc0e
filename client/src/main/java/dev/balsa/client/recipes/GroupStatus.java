package dev.balsa.client.recipes;

import dev.balsa.client.KeyValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The status of a {@link PartitionGroup} at one moment. Immutable. */
public final class GroupStatus {

  /**
   * A live instance of a group.
   *
   * @param name the lease, if the key with the instance's name is missing
   * @param owned its partitions, in ascending order
   * @param failing the partitions that keep failing on it, whichever instance owns them now
   */
  public record Instance(String name, List<Integer> owned, List<Integer> failing) {}

  private final String name;
  private final int partitions;
  private final List<Instance> instances;

  private GroupStatus(String name, int partitions, List<Instance> instances) {
    this.name = name;
    this.partitions = partitions;
    this.instances = instances;
  }

  static GroupStatus withoutInstances(String name, int partitions) {
    return new GroupStatus(name, partitions, List.of());
  }

  /** Returns empty if none of the keys belongs to an instance. */
  static Optional<GroupStatus> of(String name, Collection<KeyValue> keys) {
    Map<Long, Draft> drafts = new TreeMap<>();
    int partitions = 0;
    for (KeyValue each : keys) {
      if (!GroupKeys.isStray(each) && each.valueText().matches("\\d{1,5}")) {
        partitions = Integer.parseInt(each.valueText());
        GroupKeys.meaningOf(name, each.key())
            .ifPresent(meaning -> drafts.computeIfAbsent(each.lease(), Draft::new).add(meaning));
      }
    }
    List<Instance> instances =
        drafts.values().stream()
            .map(Draft::instance)
            .sorted(Comparator.comparing(Instance::name))
            .toList();
    return instances.isEmpty()
        ? Optional.empty()
        : Optional.of(new GroupStatus(name, partitions, instances));
  }

  private static final class Draft {
    private final List<Integer> owned = new ArrayList<>();
    private final List<Integer> failing = new ArrayList<>();
    private String name;

    Draft(long lease) {
      name = "lease " + Long.toHexString(lease);
    }

    void add(GroupKeys.Meaning meaning) {
      switch (meaning.kind()) {
        case NAME -> name = meaning.detail();
        case OWNER -> owned.add(meaning.partition());
        case FAILURE -> failing.add(meaning.partition());
        case INSTANCE -> {}
      }
    }

    Instance instance() {
      return new Instance(
          name, owned.stream().sorted().toList(), failing.stream().sorted().toList());
    }
  }

  /** Returns the name of the group. */
  public String name() {
    return name;
  }

  /** Returns the number of partitions. */
  public int partitions() {
    return partitions;
  }

  /** Returns the live instances, in the order of their names. */
  public List<Instance> instances() {
    return instances;
  }

  /** Returns the partitions that run nowhere: they have no owner, or keep failing on it. */
  public List<Integer> idle() {
    BitSet running = new BitSet();
    for (Instance each : instances) {
      BitSet own = new BitSet();
      each.owned().forEach(own::set);
      each.failing().forEach(own::clear);
      running.or(own);
    }
    return IntStream.range(0, partitions).filter(each -> !running.get(each)).boxed().toList();
  }

  @Override
  public String toString() {
    return "group " + name + ": " + instances + ", idle " + idle();
  }
}
