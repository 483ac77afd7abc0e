package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the cache of recent versions keeps and evicts, and that it never confuses versions. */
final class RecentValuesTest {

  private static byte[] key(int number) {
    return ("key" + number).getBytes(StandardCharsets.US_ASCII);
  }

  private static KeyValue version(int key, long revision, int valueBytes) {
    return KeyValue.of(key(key), 1, revision, revision, new byte[valueBytes], 0);
  }

  @Test
  void aNewVersionReplacesTheOldOneButNotViceVersa() {
    RecentValues recent = new RecentValues(4, 100, 1_000);
    KeyValue old = version(1, 5, 10);
    KeyValue young = version(1, 9, 10);
    recent.put(0, old);
    assertSame(old, recent.get(key(1), 5, 0));
    recent.put(0, young);
    recent.put(0, old);
    assertSame(young, recent.get(key(1), 9, 0));
    assertNull(recent.get(key(1), 5, 0));
    assertEquals(young.wire().length, recent.bytes());
  }

  @Test
  void aRolledBackRevisionIsReplacedByItsSuccessor() {
    RecentValues recent = new RecentValues(4, 100, 1_000);
    recent.put(0, version(1, 5, 10));
    KeyValue instead = version(1, 5, 20);
    recent.put(0, instead);
    assertSame(instead, recent.get(key(1), 5, 0));
  }

  @Test
  void versionsOfAKeyFromOneTransactionAreDistinguished() {
    RecentValues recent = new RecentValues(4, 100, 1_000);
    KeyValue last = version(1, 5, 20);
    recent.put(0, version(1, 5, 10));
    recent.put(3, last);
    assertSame(last, recent.get(key(1), 5, 3));
    assertNull(recent.get(key(1), 5, 0));
  }

  @Test
  void writesAreCachedOnlyForKeysThatWereRead() {
    RecentValues recent = new RecentValues(4, 100, 1_000);
    recent.refresh(0, version(1, 5, 10));
    assertNull(recent.get(key(1), 5, 0));
    assertEquals(0, recent.bytes());
    recent.put(0, version(1, 5, 10));
    KeyValue next = version(1, 6, 20);
    recent.refresh(2, next);
    assertSame(next, recent.get(key(1), 6, 2));
    assertEquals(next.wire().length, recent.bytes());
  }

  @Test
  void aBusyKeyStaysWhileItIsReadAndLeavesWhenItIsOnlyWritten() {
    RecentValues recent = new RecentValues(4, 100, 1_000);
    long revision = 1;
    recent.put(0, version(1, revision, 10));
    for (int read = 0; read < 3; read++) {
      for (int write = 0; write < RecentValues.MAX_UNREAD_VERSIONS; write++) {
        recent.refresh(0, version(1, ++revision, 10));
      }
      assertEquals(revision, recent.get(key(1), revision, 0).modRevision());
    }
    for (int write = 0; write <= RecentValues.MAX_UNREAD_VERSIONS; write++) {
      recent.refresh(0, version(1, ++revision, 10));
    }
    assertNull(recent.get(key(1), revision, 0));
    assertEquals(0, recent.bytes());
  }

  @Test
  void anOversizedValueEvictsTheOldVersion() {
    RecentValues recent = new RecentValues(4, 100, 1_000);
    recent.put(0, version(1, 5, 10));
    recent.refresh(0, version(1, 6, 100));
    assertNull(recent.get(key(1), 6, 0));
    assertNull(recent.get(key(1), 5, 0));
    assertEquals(0, recent.bytes());
  }

  @Test
  void anOversizedValueIsNotCached() {
    RecentValues recent = new RecentValues(4, 100, 1_000);
    recent.put(0, version(1, 5, 100));
    assertNull(recent.get(key(1), 5, 0));
    assertEquals(0, recent.bytes());
  }

  @Test
  void theCacheStaysWithinItsByteLimitAndKeepsTheNewestValue() {
    RecentValues recent = new RecentValues(1 << 10, 500, 20_000);
    long seed = Long.getLong("fuzz.seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    for (int revision = 1; revision < 20_000; revision++) {
      recent.put(0, version(random.nextInt(3_000), revision, random.nextInt(400)));
      assertTrue(recent.bytes() <= 20_000, "seed " + seed + ", revision " + revision);
    }
    int kept = 0;
    for (int key = 0; key < 3_000; key++) {
      for (int revision = 19_000; revision < 20_000; revision++) {
        KeyValue kv = recent.get(key(key), revision, 0);
        if (kv != null) {
          kept++;
          assertTrue(kv.keyEquals(key(key)) && kv.modRevision() == revision, "seed " + seed);
        }
      }
    }
    assertTrue(kept > 20, "seed " + seed + ": " + kept);
  }

  @Test
  void nearlyAllKeysStayCachedIfTheyFit() {
    int kept = cachedOf(12_000, new RecentValues(1 << 14, 500, Long.MAX_VALUE));
    assertTrue(kept > 11_600, kept + " of 12,000");
  }

  @Test
  void noMoreVersionsAreCachedThanTheLimitAllows() {
    assertEquals(1 << 10, cachedOf(12_000, new RecentValues(1 << 10, 500, Long.MAX_VALUE)));
  }

  @Test
  void aFullCacheKeepsMostOfItsContentDuringAScanButTakesAKeyThatIsReadOften() {
    RecentValues recent = new RecentValues(1 << 10, 500, Long.MAX_VALUE);
    for (int key = 0; key < 4_000; key++) {
      recent.offer(0, version(key, 7, 10));
    }
    long kept = IntStream.range(0, 1_000).filter(key -> recent.get(key(key), 7, 0) != null).count();
    assertTrue(kept > 700, kept + " of the first 1,000");
    for (int read = 0; read < 16; read++) {
      recent.offer(0, version(5_000, 7, 10));
    }
    assertNotNull(recent.get(key(5_000), 7, 0));
  }

  /** Reads each of so many keys once; returns how many of them are cached afterwards. */
  private static int cachedOf(int keys, RecentValues recent) {
    for (int key = 0; key < keys; key++) {
      recent.put(0, version(key, 7, 10));
    }
    return (int) IntStream.range(0, keys).filter(key -> recent.get(key(key), 7, 0) != null).count();
  }

  @Test
  void concurrentWritersNeverMixUpVersions() throws InterruptedException {
    RecentValues recent = new RecentValues(64, 500, 4_000);
    List<Thread> threads = new ArrayList<>();
    List<Throwable> failures = java.util.Collections.synchronizedList(new ArrayList<>());
    for (int t = 0; t < 3; t++) {
      int thread = t;
      Thread writer =
          new Thread(
              () -> {
                for (int i = 1; i < 20_000; i++) {
                  int key = (i * 7 + thread) % 200;
                  recent.put(0, version(key, i, i % 50));
                  KeyValue kv = recent.get(key(key), i, 0);
                  assertTrue(kv == null || (kv.keyEquals(key(key)) && kv.modRevision() == i));
                }
              });
      writer.setUncaughtExceptionHandler((where, failure) -> failures.add(failure));
      threads.add(writer);
      writer.start();
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertEquals(List.of(), failures);
    assertTrue(recent.bytes() <= 4_000);
    KeyValue last = version(1, 30_000, 1);
    recent.put(0, last);
    assertNotNull(recent.get(key(1), 30_000, 0));
  }
}
