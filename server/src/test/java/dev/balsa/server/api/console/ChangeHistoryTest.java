package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.MemoryBackend;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChangeHistoryTest {

  @Test
  void theNewestChangeComesFirstAndPagesAddUpToTheWholeHistory() {
    for (long seed = 1; seed <= 60; seed++) {
      Random random = new Random(seed);
      try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
        List<Event> all = live(store, random, 20 + random.nextInt(1_500));
        long mark = random.nextBoolean() ? 0 : 1 + random.nextInt((int) store.view().revision());
        if (mark > 0) {
          store.beginBatch();
          store.compact(mark);
          store.commitBatch(100_000, 1);
        }
        for (KeyRange range :
            List.of(
                KeyRange.prefix(bytes("k")),
                KeyRange.prefix(bytes("k1")),
                KeyRange.single(bytes("k3")))) {
          List<String> expected = new ArrayList<>();
          for (Event event : all) {
            if (range.contains(event.kv().key()) && event.revision() >= mark) {
              expected.add(
                  text(event.type() == Event.Type.DELETE, event.kv().key(), event.revision()));
            }
          }
          Collections.reverse(expected);
          if (range.isSingle() && mark > 0) {
            store.view().range(Op.Range.of(range, mark)).kvs().stream()
                .filter(kv -> kv.modRevision() < mark)
                .forEach(kv -> expected.add(text(false, kv.key(), kv.modRevision())));
          }
          assertEquals(
              expected, pages(store, range, 1 + random.nextInt(60)), "seed " + seed + ", " + range);
        }
      }
    }
  }

  private static List<String> pages(Store store, KeyRange range, int limit) {
    List<String> found = new ArrayList<>();
    long before = 0;
    do {
      ChangeHistory.Part part = new ChangeHistory(store.view(), range).read(before, limit);
      part.changes()
          .forEach(
              change ->
                  found.add(text(change.deletion(), change.kv().key(), change.kv().modRevision())));
      before = part.next();
    } while (before > 0);
    return found;
  }

  /**
   * Random puts, deletions and transactions, with more keys than the history's fast path handles.
   */
  private static List<Event> live(Store store, Random random, int operations) {
    List<Event> events = new ArrayList<>();
    store.beginBatch();
    for (int i = 0; i < operations; i++) {
      byte[] key = bytes((random.nextInt(4) == 0 ? "x" : "k") + random.nextInt(300));
      Op op =
          switch (random.nextInt(5)) {
            case 0 -> new Op.Delete(KeyRange.single(key), false);
            case 1 ->
                new Op.Txn(
                    List.of(),
                    List.of(Op.Put.of(key, key), Op.Put.of(bytes("k3"), key)),
                    List.of());
            default -> Op.Put.of(key, key);
          };
      try {
        events.addAll(store.apply(op).events());
      } catch (dev.balsa.mvcc.MvccException twice) {
        // A transaction that puts one key twice is refused and changes nothing.
      }
    }
    store.commitBatch(operations, 1);
    return events;
  }

  private static String text(boolean deletion, byte[] key, long revision) {
    return revision + (deletion ? " - " : " + ") + new String(key, StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
