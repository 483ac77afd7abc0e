package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The instances and owners of a partition group as a cache reports them, and what follows for each
 * instance. All instances apply the same rule, so the group needs no coordinator. Thread-safe.
 *
 * <p>The instances are ranked, and the first ones get the larger shares. Thus no share grows when
 * an instance joins, and none shrinks when one leaves, so no partition moves between instances that
 * stay. Each group has a {@link Rendezvous} ranking of its own, which spreads small groups.
 */
final class GroupTable implements KeyRangeCache.Listener {

  private final String group;
  private final Set<Long> named = new HashSet<>();

  /** The partitions that keep failing, by the lease of the instance that says so. */
  private final Map<Long, Set<Integer>> failures = new HashMap<>();

  /** The leases of the instances, by the revision at which they joined. */
  private final NavigableMap<Long, Long> instances = new TreeMap<>();

  // By partition: the lease of the owner and the revision of its claim, or 0.
  private final long[] owners;
  private final long[] fences;

  private final Set<Bytes> strays = new TreeSet<>();
  private long checksum;

  /**
   * What an instance has and should have.
   *
   * @param joinedAt when the instance's own key was created; 0 without one, and so is its share
   * @param named whether the key with its name exists
   * @param owned the fencing tokens of its partitions
   * @param toClaim the free partitions that are meant for it
   * @param failed the partitions that it has marked as failing
   * @param substitute another instance that may succeed where this one fails; 0 if there is none
   */
  record Plan(
      long joinedAt,
      boolean named,
      int share,
      NavigableMap<Integer, Long> owned,
      List<Integer> toClaim,
      Set<Integer> failed,
      long substitute) {}

  GroupTable(GroupKeys keys) {
    group = keys.name();
    owners = new long[keys.partitions()];
    fences = new long[keys.partitions()];
  }

  @Override
  public synchronized void changed(Bytes key, Optional<KeyValue> before, Optional<KeyValue> after) {
    strays.remove(key);
    after.filter(GroupKeys::isStray).ifPresent(kv -> strays.add(key));
    Optional<KeyValue> was = before.filter(kv -> !GroupKeys.isStray(kv));
    Optional<KeyValue> is = after.filter(kv -> !GroupKeys.isStray(kv));
    if (was.isPresent() || is.isPresent()) {
      GroupKeys.meaningOf(group, key).ifPresent(meaning -> apply(meaning, was, is));
    }
    checksum += after.map(GroupTable::hash).orElse(0L) - before.map(GroupTable::hash).orElse(0L);
  }

  private void apply(GroupKeys.Meaning meaning, Optional<KeyValue> was, Optional<KeyValue> is) {
    switch (meaning.kind()) {
      case INSTANCE -> {
        was.ifPresent(kv -> instances.remove(kv.createRevision()));
        is.ifPresent(kv -> instances.put(kv.createRevision(), kv.lease()));
      }
      case OWNER -> setOwner(meaning.partition(), is);
      case NAME -> {
        was.ifPresent(kv -> named.remove(kv.lease()));
        is.ifPresent(kv -> named.add(kv.lease()));
      }
      case FAILURE -> {
        long lease = is.or(() -> was).orElseThrow().lease();
        Set<Integer> failed = failures.computeIfAbsent(lease, any -> new TreeSet<>());
        if (is.isPresent()) {
          failed.add(meaning.partition());
        } else if (failed.remove(meaning.partition()) && failed.isEmpty()) {
          failures.remove(lease);
        }
      }
    }
  }

  private Set<Integer> failedOn(long lease) {
    return failures.getOrDefault(lease, Set.of());
  }

  private List<Long> ranking() {
    List<Long> leases = new ArrayList<>(instances.values());
    leases.sort(
        Comparator.comparing(lease -> Rendezvous.weight(group, lease), Comparator.reverseOrder()));
    return leases;
  }

  private void setOwner(int partition, Optional<KeyValue> key) {
    if (partition < owners.length) { // else this instance has expired, and the number has changed
      owners[partition] = key.map(KeyValue::lease).orElse(0L);
      fences[partition] = key.map(KeyValue::createRevision).orElse(0L);
    }
  }

  private static long hash(KeyValue kv) {
    long mixed = ((kv.createRevision() << 32) + kv.key().hashCode()) * 0x9E3779B97F4A7C15L;
    return mixed ^ (mixed >>> 29);
  }

  /** The checksum of a table with exactly these keys. */
  static long checksumOf(List<KeyValue> keys) {
    return keys.stream().mapToLong(GroupTable::hash).sum();
  }

  synchronized long checksum() {
    return checksum;
  }

  /** Returns a key of no instance, which may keep a partition free or an instance from joining. */
  synchronized Optional<Bytes> stray() {
    return strays.stream().findFirst();
  }

  /** Returns the lease of an instance without a name: its build ranks the instances differently. */
  synchronized Optional<Long> unnamed() {
    return instances.values().stream().filter(lease -> !named.contains(lease)).findFirst();
  }

  synchronized boolean isOwner(int partition, long lease, long fence) {
    return owners[partition] == lease && fences[partition] == fence;
  }

  /**
   * Deals the free partitions out in order, so that instances rarely claim the same one.
   *
   * @param failing the partitions that this instance cannot run at present
   */
  synchronized Plan planFor(long lease, Set<Integer> failing) {
    NavigableMap<Integer, Long> owned = new TreeMap<>();
    Map<Long, Integer> counts = new TreeMap<>();
    List<Integer> free = new ArrayList<>();
    for (int partition = 0; partition < owners.length; partition++) {
      if (owners[partition] == 0) {
        free.add(partition);
      } else if (owners[partition] == lease) {
        owned.put(partition, fences[partition]);
      }
      counts.merge(owners[partition], 1, Integer::sum);
    }
    List<Long> ranking = ranking();
    int share = 0;
    int from = 0;
    int to = 0;
    for (int rank = 0; rank <= ranking.indexOf(lease); rank++) {
      share = owners.length / ranking.size() + (rank < owners.length % ranking.size() ? 1 : 0);
      from = to;
      int lacking = Math.max(0, share - counts.getOrDefault(ranking.get(rank), 0));
      to = Math.min(free.size(), from + lacking);
    }
    long joinedAt =
        instances.entrySet().stream()
            .filter(each -> each.getValue() == lease)
            .mapToLong(Map.Entry::getKey)
            .findFirst()
            .orElse(0);
    long substitute =
        ranking.stream()
            .filter(other -> other != lease && !failedOn(other).containsAll(failing))
            .findFirst()
            .orElse(0L);
    return new Plan(
        joinedAt,
        named.contains(lease),
        share,
        owned,
        free.subList(from, to),
        new TreeSet<>(failedOn(lease)),
        substitute);
  }
}
