package dev.balsa.server.member.leases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.Lease;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares {@link LeaseExpiryTracker} with a naive model that checks every lease each time. */
class LeaseExpiryModelTest {

  private static final long SECOND = 1_000_000_000L;
  private static final long RETRY = 7 * SECOND;
  private static final int IDS = 60;

  static List<Long> seeds() {
    return new SplittableRandom(Long.getLong("balsa.seed", 72))
        .longs(Integer.getInteger("balsa.seeds", 60))
        .boxed()
        .toList();
  }

  /** A lease in the model: nothing is sorted or deferred. */
  private static final class Naive {
    private final long ttlSeconds;
    private long deadline;

    /** The earliest time at which its revocation is proposed again. */
    private long proposal = Long.MIN_VALUE;

    private final List<Long> waiting = new ArrayList<>();

    Naive(long ttlSeconds, long deadline) {
      this.ttlSeconds = ttlSeconds;
      this.deadline = deadline;
    }
  }

  private final TreeMap<Long, Naive> naive = new TreeMap<>();
  private final List<String> expected = new ArrayList<>();
  private final List<String> heard = new ArrayList<>();
  private final LeaseExpiryTracker keeper = new LeaseExpiryTracker(RETRY);
  private boolean primary;
  private long now = -5 * SECOND;
  private long leadingSince;
  private long calls;

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void keepsTimeAsOneDoesThatLooksAtAll(long seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 3_000; step++) {
      now += random.nextInt(4) == 0 ? random.nextLong(SECOND) : 0;
      queueInheritedIfDue();
      long id = 1L + random.nextInt(IDS);
      switch (random.nextInt(14)) {
        case 0, 1, 2, 3 -> grant(id, 1L + random.nextInt(20));
        case 4 -> revoke(id);
        case 5, 6, 7 -> renew(id, random.nextBoolean());
        case 8 -> assertEquals(remaining(id), keeper.remainingSeconds(id, now));
        case 9 -> assertEquals(listing(), keeper.listing().inOrder());
        case 10 -> {
          if (random.nextInt(20) == 0) {
            lead(random);
          }
        }
        case 11 -> {
          if (random.nextInt(60) == 0) {
            follow();
          }
        }
        case 12 -> {
          if (random.nextInt(60) == 0) {
            replace(random);
          }
        }
        default -> expire();
      }
      assertEquals(expected, heard);
    }
  }

  /** As late as possible: just before the first of them can expire. */
  private void queueInheritedIfDue() {
    if (now - leadingSince >= SECOND) {
      keeper.queueInherited(now);
    }
  }

  private void grant(long id, long ttlSeconds) {
    if (!naive.containsKey(id)) {
      naive.put(id, new Naive(ttlSeconds, now + ttlSeconds * SECOND));
      keeper.granted(id, ttlSeconds, now);
    }
  }

  private void revoke(long id) {
    Naive lease = naive.remove(id);
    if (lease != null) {
      keeper.removeRevoked(id);
      assertEquals(0, keeper.renewNow(id, clock()));
      assertEquals(expected, heard);
      lease.waiting.forEach(call -> expected.add(call + ": 0"));
      keeper.notifyRevoked(id);
    }
  }

  private void renew(long id, boolean atOnce) {
    Naive lease = naive.get(id);
    boolean alive = primary && lease != null && lease.deadline > now;
    if (alive) {
      lease.deadline = now + lease.ttlSeconds * SECOND;
    }
    if (atOnce) {
      keeper.queueInherited(now); // other threads do not renew a lease before that
      assertEquals(alive ? lease.ttlSeconds : 0, keeper.renewNow(id, clock()));
    } else if (primary) { // only the leader is asked
      long call = ++calls;
      if (alive || lease == null) {
        expected.add(call + ": " + (alive ? lease.ttlSeconds : 0));
      } else {
        lease.waiting.add(call);
      }
      keeper.renew(id, 1, now, new Asked(call), null);
    }
  }

  private void expire() {
    now += LeaseExpiryTracker.SCAN_INTERVAL_NANOS; // the interval between scans
    queueInheritedIfDue();
    List<Map.Entry<Long, Naive>> due = new ArrayList<>();
    if (primary) {
      for (Map.Entry<Long, Naive> each : naive.entrySet()) {
        Naive lease = each.getValue();
        if (lease.deadline <= now && lease.proposal <= now) {
          due.add(each);
        }
      }
    }
    List<Long> ids = due.stream().map(Map.Entry::getKey).toList();
    assertEquals(ids, keeper.expired(now).stream().sorted().toList());
    due.forEach(each -> each.getValue().proposal = now + RETRY);
  }

  private long remaining(long id) {
    Naive lease = naive.get(id);
    if (lease == null) {
      return -1;
    }
    return primary ? Math.max(0, Math.floorDiv(lease.deadline - now, SECOND)) : lease.ttlSeconds;
  }

  private List<Long> listing() {
    keeper.queueInherited(now); // until then, inherited leases are listed last
    Comparator<Long> byId = Comparator.naturalOrder();
    return naive.keySet().stream()
        .sorted(
            primary
                ? Comparator.<Long>comparingLong(id -> naive.get(id).deadline).thenComparing(byId)
                : byId)
        .toList();
  }

  private void lead(Random random) {
    long grace = random.nextLong(SECOND);
    Map<Long, Long> leftNanos = new TreeMap<>();
    naive.replaceAll(
        (id, old) -> {
          long left = random.nextBoolean() ? 0L : 1L + random.nextInt(5);
          long seconds = left == 0 ? old.ttlSeconds : left;
          leftNanos.put(id, seconds * SECOND + grace);
          Naive lease = new Naive(old.ttlSeconds, now + seconds * SECOND + grace);
          lease.waiting.addAll(old.waiting);
          return lease;
        });
    primary = true;
    leadingSince = now;
    keeper.promote(new FixedTerms(leftNanos::get), now, now, 2);
  }

  private void follow() {
    primary = false;
    naive
        .values()
        .forEach(lease -> lease.waiting.forEach(call -> expected.add(call + ": NO_LEADER")));
    naive.values().forEach(lease -> lease.waiting.clear());
    keeper.demote();
    expected.sort(null); // waiting clients are answered in any order
    heard.sort(null);
  }

  /** Some leases are gone, some are new, and some are different ones with the same id. */
  private void replace(Random random) {
    if (primary) {
      return; // a leader does not install snapshots
    }
    List<Lease> leases = new ArrayList<>();
    for (long id = 1; id <= IDS; id++) {
      if (random.nextBoolean()) {
        Naive old = naive.get(id);
        boolean stays = old != null && random.nextInt(4) > 0;
        long ttlSeconds = stays ? old.ttlSeconds : 1L + random.nextInt(20);
        leases.add(new Lease(id, ttlSeconds, 0));
        naive.put(id, new Naive(ttlSeconds, 0));
      } else {
        naive.remove(id);
      }
    }
    keeper.replaced(leases, now);
  }

  private Clock clock() {
    return new Clock() {
      @Override
      public long nanoTime() {
        return now;
      }

      @Override
      public long wallMillis() {
        return 0;
      }
    };
  }

  private final class Asked implements LeaseReply {
    private final long call;

    Asked(long call) {
      this.call = call;
    }

    @Override
    public void lease(long revision, long ttl, long granted, List<byte[]> keys) {
      heard.add(call + ": " + ttl);
    }

    @Override
    public void failed(EtcdError error) {
      heard.add(call + ": " + error.name());
    }
  }
}
