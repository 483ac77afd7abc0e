package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The instances and owners of a partition group as a cache reports them, and what follows for each
 * instance. All instances apply the same rule, so the group needs no coordinator. Thread-safe.
 *
 * <p>The oldest instances get the larger shares. Thus no share grows when an instance joins, and
 * none shrinks when one leaves, so no partition moves between instances that stay. Instances of
 * different releases share a group, so this rule must not change.
 */
final class GroupTable implements KeyRangeCache.Listener {

  private static final Pattern KEY =
      Pattern.compile("(?:" + GroupKeys.INSTANCES + "|(\\d{1,9}))/\\p{XDigit}+");

  private final int prefixBytes;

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
   * @param joined whether the instance's own key exists; if not, its share is 0
   * @param owned the fencing tokens of its partitions
   * @param toClaim the free partitions that are meant for it
   */
  record Plan(
      boolean joined, int share, NavigableMap<Integer, Long> owned, List<Integer> toClaim) {}

  GroupTable(GroupKeys keys) {
    prefixBytes = Bytes.of(keys.prefix()).size();
    owners = new long[keys.partitions()];
    fences = new long[keys.partitions()];
  }

  @Override
  public synchronized void changed(Bytes key, Optional<KeyValue> before, Optional<KeyValue> after) {
    strays.remove(key);
    after.filter(GroupKeys::isStray).ifPresent(kv -> strays.add(key));
    Optional<KeyValue> was = before.filter(kv -> !GroupKeys.isStray(kv));
    Optional<KeyValue> is = after.filter(kv -> !GroupKeys.isStray(kv));
    Matcher parts = KEY.matcher(key.from(prefixBytes).utf8());
    if (parts.matches() && (was.isPresent() || is.isPresent())) {
      if (parts.group(1) == null) {
        was.ifPresent(kv -> instances.remove(kv.createRevision()));
        is.ifPresent(kv -> instances.put(kv.createRevision(), kv.lease()));
      } else {
        setOwner(Integer.parseInt(parts.group(1)), is);
      }
    }
    checksum += after.map(GroupTable::hash).orElse(0L) - before.map(GroupTable::hash).orElse(0L);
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

  synchronized boolean isOwner(int partition, long lease, long fence) {
    return owners[partition] == lease && fences[partition] == fence;
  }

  /** Deals the free partitions out in order, so that instances rarely claim the same one. */
  synchronized Plan planFor(long lease) {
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
    int rank = 0;
    int dealt = 0;
    for (long instance : instances.values()) {
      int share =
          owners.length / instances.size() + (rank++ < owners.length % instances.size() ? 1 : 0);
      int end =
          Math.min(free.size(), dealt + Math.max(0, share - counts.getOrDefault(instance, 0)));
      if (instance == lease) {
        return new Plan(true, share, owned, free.subList(dealt, end));
      }
      dealt = end;
    }
    return new Plan(false, 0, owned, List.of());
  }
}
