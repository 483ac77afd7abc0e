package dev.balsa.mvcc;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Counts the keys of leases that fail some tests. With authentication, each put with a lease and
 * each renewal needs the permission for all its keys. Guarded by {@link Attachments}.
 */
final class LeaseMatchCache {

  /** Fewer keys are tested quickly, and would only displace the others. */
  private static final int MIN_KEYS = 8;

  /** A count with its places in both maps, if it is the only one of its lease. */
  private static final int COUNT_BYTES = 200;

  /** The keys of one lease that fail one test. */
  static final class Mismatches {
    int count;

    /** Whether it includes the keys that were attached before it was created. */
    boolean complete;
  }

  /** The least recently used lease comes first. */
  private final Map<LeaseKeys, Map<Predicate<byte[]>, Mismatches>> byLease =
      new LinkedHashMap<>(16, 0.75f, true);

  private final long maxCounts;
  private long counts;
  private long generation;

  LeaseMatchCache(long maxBytes) {
    maxCounts = maxBytes / COUNT_BYTES;
  }

  /** Returns a complete count, or else a new one to which the caller must add the current keys. */
  Mismatches get(LeaseKeys lease, Predicate<byte[]> test, long ofGeneration) {
    if (generation != ofGeneration) {
      generation = ofGeneration;
      byLease.clear();
      counts = 0;
    }
    if (lease.count < MIN_KEYS) {
      return new Mismatches();
    }
    var byTest = byLease.computeIfAbsent(lease, absent -> new HashMap<>(2));
    Mismatches known = byTest.get(test);
    if (known != null) {
      return known.complete ? known : new Mismatches(); // another thread is counting
    }
    Mismatches added = new Mismatches();
    byTest.put(test, added);
    counts++;
    while (counts > maxCounts) {
      remove(byLease.keySet().iterator().next());
    }
    return added;
  }

  /** Records that a key was attached (1) or detached (-1). */
  void changed(LeaseKeys lease, byte[] key, int difference) {
    var byTest = byLease.isEmpty() ? null : byLease.get(lease);
    if (byTest != null) {
      byTest.forEach((test, mismatches) -> mismatches.count += test.test(key) ? 0 : difference);
    }
  }

  void remove(LeaseKeys lease) {
    var byTest = byLease.remove(lease);
    counts -= byTest == null ? 0 : byTest.size();
  }
}
