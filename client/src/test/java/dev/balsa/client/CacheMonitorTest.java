package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a client warns of its caches, in a heap of 512 MiB. */
class CacheMonitorTest {

  private static final long MIB = 1 << 20;

  private final List<String> warnings = new ArrayList<>();
  private long usedMib = 100;
  private final CacheMonitor monitor =
      new CacheMonitor(512 * MIB, () -> usedMib * MIB, warnings::add);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private static void grow(CacheSize cache, int mib) {
    for (int i = 0; i < mib; i++) {
      cache.add(MIB);
    }
  }

  @Test
  void itNamesTheLargestWhenTheyTakeHalfOfTheHeapAndRarelyAgain() {
    CacheSize flags = monitor.add("flags/", ended);
    CacheSize users = monitor.add("users/", ended);
    grow(flags, 6);
    grow(users, 250);
    assertEquals(List.of(), warnings);
    grow(users, 60);
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("users/ with 251 MiB, flags/ with 6 MiB"));
    grow(users, 10);
    assertEquals(2, warnings.size());

    ended.complete(null);
    grow(monitor.add("next/", new CompletableFuture<>()), 257);
    assertTrue(warnings.getLast().contains("largest: next/ with 257 MiB. "), warnings.getLast());
  }

  @Test
  void itWarnsOfSmallerOnesOnlyIfNoCollectionFreesTheHeapWhileTheyGrow() {
    CacheSize users = monitor.add("users/", ended);
    for (int i = 0; i < 20; i++) {
      usedMib = i % 2 == 0 ? 480 : 300;
      grow(users, 5);
    }
    assertEquals(List.of(), warnings);
    usedMib = 480;
    grow(users, 10);
    assertEquals(1, warnings.size());
  }
}
