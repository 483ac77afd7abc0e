package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

  @Test
  void aPageOfLargeValuesStaysSmallAndSaysWhichRevisionItCannotHold() {
    try (Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT)) {
      List<Op> puts = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        puts.add(Op.Put.of(bytes("k" + i), new byte[100_000]));
      }
      store.beginBatch();
      puts.forEach(store::apply);
      long together = store.apply(new Op.Txn(List.of(), puts, List.of())).revision();
      store.commitBatch(1, 1);
      KeyRange all = KeyRange.prefix(bytes("k"));

      ChangeHistory.Part previews = new ChangeHistory(store.view(), all, 8, 1 << 20).read(0, 40);
      assertEquals(List.of(40, 0L), List.of(previews.changes().size(), previews.incomplete()));
      assertEquals(8, previews.changes().get(0).kv().valueLength());
      assertEquals(100_000, previews.changes().get(0).valueLength());

      ChangeHistory.Part cut = new ChangeHistory(store.view(), all, 100_000, 1 << 20).read(0, 100);
      assertEquals(10, cut.changes().size());
      assertEquals(List.of(together, together), List.of(cut.incomplete(), cut.next()));

      ChangeHistory.Part older =
          new ChangeHistory(store.view(), all, 100_000, 16 << 20).read(together, 100);
      assertTrue(older.changes().size() <= 12, older.changes().size() + " values");
      assertEquals(together - older.changes().size(), older.next());
    }
  }

  private static List<String> pages(Store store, KeyRange range, int limit) {
    List<String> found = new ArrayList<>();
    long before = 0;
    do {
      ChangeHistory.Part part =
          new ChangeHistory(store.view(), range, 1, 16 << 20).read(before, limit);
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
