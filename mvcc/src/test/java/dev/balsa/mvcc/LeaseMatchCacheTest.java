package dev.balsa.mvcc;

import static dev.balsa.mvcc.Scenario.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.backend.MemoryBackend;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whether all keys of a lease pass a test is known without visiting them each time. */
class LeaseMatchCacheTest {

  /** Its cache has room for six counts. */
  @AutoClose
  private final Store store =
      Store.open(new MemoryBackend(), new StoreConfig(16, 64, 1024, 10_000, records -> {}));

  @BeforeEach
  void grant() {
    store.beginBatch();
    for (long lease = 1; lease <= 3; lease++) {
      store.grantLease(lease, 60);
    }
  }

  private void put(int key, long lease) {
    store.apply(new Op.Put(bytes("" + key), bytes(""), lease, false, false, false));
  }

  private static Predicate<byte[]> isNot(int key) {
    return other -> !Arrays.equals(other, bytes("" + key));
  }

  @Test
  void theAnswerIsThatOfTestingEveryKey() {
    long seed = Long.getLong("fuzz.seed", new Random().nextLong());
    Random random = new Random(seed);
    List<Predicate<byte[]>> tests = List.of(isNot(0), isNot(1).and(isNot(2)), key -> false);
    for (int step = 0; step < 10_000; step++) {
      long lease = 1L + random.nextInt(3);
      int key = random.nextInt(80);
      if (random.nextInt(200) == 0) {
        store.revokeLease(lease);
        store.grantLease(lease, 60);
      } else if (random.nextInt(8) == 0) {
        store.apply(new Op.Delete(KeyRange.prefix(bytes("" + key)), false));
      } else {
        put(key, random.nextInt(4));
      }
      Predicate<byte[]> test = tests.get(random.nextInt(tests.size()));
      assertEquals(
          store.leases().keysOf(lease).stream().allMatch(test),
          store.leases().allKeysMatch(lease, test, step / 1_000),
          "seed " + seed);
    }
  }

  @Test
  void fillingALeaseTestsEachKeyAboutOnce() {
    AtomicInteger calls = new AtomicInteger();
    Predicate<byte[]> counted = key -> calls.incrementAndGet() > 0;
    for (int key = 0; key < 2_000; key++) {
      assertTrue(store.leases().allKeysMatch(1, counted, 0));
      put(key, 1);
    }
    assertTrue(calls.get() < 2_100, calls::toString);
  }

  @Test
  void aKeyThatIsAttachedDuringTheFirstCountIsNotMissed() {
    for (int key = 1; key < 20; key++) {
      put(key, 1);
    }
    AtomicInteger calls = new AtomicInteger();
    Predicate<byte[]> overtaken =
        key -> {
          if (calls.incrementAndGet() == 1) {
            put(0, 1);
          }
          return isNot(0).test(key);
        };
    assertTrue(store.leases().allKeysMatch(1, overtaken, 0));
    assertFalse(store.leases().allKeysMatch(1, overtaken, 0));
  }
}
