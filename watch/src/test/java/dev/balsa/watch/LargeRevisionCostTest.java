package dev.balsa.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.ApplyResult;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The watchers of a large revision share what is read from the store, in bounded memory. */
class LargeRevisionCostTest {
  private static final int KEYS = 4_000;
  private static final int WATCHERS = 20;
  private static final WatchConfig ONE_MEBIBYTE =
      new WatchConfig(0, 1024, 50_000, 600_000, 1000, 1 << 20, 128 << 10, 8192, 1 << 20);

  /** The records that were read, one by one or in scans. */
  private int reads;

  @AutoClose
  private final Store store =
      Store.open(
          new ForwardingBackend(new MemoryBackend()) {
            @Override
            public byte[] get(Space space, byte[] key) {
              reads++;
              return super.get(space, key);
            }

            @Override
            public void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
              super.scan(
                  space,
                  from,
                  to,
                  (key, value) -> {
                    reads++;
                    return visitor.visit(key, value);
                  });
            }
          },
          new StoreConfig(4, 1, records -> {}));

  private final List<RecordingSink> sinks = new ArrayList<>();
  private WatchHub hub;

  @Test
  void twentyWatchersCostOneReadOfEachEventAndPreviousValue() {
    fill(1);
    for (int i = 0; i < WATCHERS; i++) {
      watch("", 0, i % 2 == 0);
    }
    deleteAll();
    assertEquals(2, readsPerKeyToDeliver(KEYS), 0.1);
  }

  @Test
  void watchersThatCatchUpTogetherShareTheReads() {
    fill(1);
    deleteAll();
    for (int i = 0; i < WATCHERS; i++) {
      watch("", store.revision(), false);
    }
    assertEquals(2, readsPerKeyToDeliver(KEYS), 1);
  }

  @Test
  void watchersThatCatchUpOnDifferentPartsReadOnlyTheirOwn() {
    fill(1);
    deleteAll();
    for (int i = 0; i < WATCHERS; i++) {
      watch(i + "/", store.revision(), false);
    }
    assertEquals(1, readsPerKeyToDeliver(KEYS / WATCHERS), 1);
  }

  @Test
  void aRevisionThatExceedsTheMemoryIsNotKept() {
    fill(200);
    watch("", 0, false);
    deleteAll();
    assertTrue(readsPerKeyToDeliver(KEYS) >= 4, "read to be measured, and again to be sent");
  }

  @Test
  void aRevisionIsDroppedWhenNobodyHasReadItForAWhile() {
    fill(1);
    watch("", 0, false);
    deleteAll();
    double first = readsPerKeyToDeliver(KEYS);
    hub.tick(0);
    hub.tick(60_000);
    watch("", store.revision(), false);
    assertTrue(readsPerKeyToDeliver(KEYS) >= 2 * first);
  }

  private void fill(int valueBytes) {
    store.beginBatch();
    for (int i = 0; i < KEYS; i++) {
      var unused = store.apply(Op.Put.of(key(i % WATCHERS + "/" + i), new byte[valueBytes]));
    }
    store.commitBatch(1, 1);
    hub = new WatchHub(store::view, ONE_MEBIBYTE);
    hub.readInBackground(task -> false, () -> {});
  }

  private static byte[] key(String text) {
    return ("k" + text).getBytes(UTF_8);
  }

  private void watch(String prefix, long from, boolean fragments) {
    RecordingSink sink = new RecordingSink();
    sink.takesBursts = true;
    sinks.add(sink);
    hub.open(sink)
        .create(
            new WatchRequest(
                key(prefix), key(prefix + "~"), from, false, Set.of(), true, 0, fragments));
  }

  private void deleteAll() {
    store.beginBatch();
    ApplyResult applied = store.apply(new Op.Delete(KeyRange.from(key("")), false));
    store.commitBatch(2, 1);
    reads = 0;
    hub.publish(applied.events(), applied.revision());
  }

  private double readsPerKeyToDeliver(int eventsPerWatcher) {
    for (int steps = 0; hub.doWork() > 0; steps++) {
      assertTrue(steps < 10_000, "the hub does not come to rest");
    }
    for (RecordingSink sink : sinks) {
      assertEquals(
          eventsPerWatcher, sink.messages.stream().mapToInt(each -> each.batch().size()).sum());
    }
    return (double) reads / KEYS;
  }
}
