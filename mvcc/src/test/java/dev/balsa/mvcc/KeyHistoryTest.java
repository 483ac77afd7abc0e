package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

class KeyHistoryTest {

  private record Entry(long main, int sub, boolean tombstone, long create, long version) {}

  @Property(tries = 30, shrinking = ShrinkingMode.OFF)
  void aHistoryEqualsAListOfItsEntries(@ForAll long seed) {
    Random random = new Random(seed);
    List<Entry> entries = new ArrayList<>();
    entries.add(new Entry(2, 0, false, 2, 1));
    KeyHistory history = KeyHistory.of(2, 0, false, 2, 1);
    long revision = 2;
    for (int i = 0; i < 120; i++) {
      if (random.nextInt(6) == 0) {
        int removable = history.removableAt(revision - random.nextInt(6));
        int cut = Math.min(removable, random.nextInt(8));
        if (cut < history.size()) {
          history = history.withoutOldest(cut);
          entries.subList(0, cut).clear();
        }
      }
      revision += 1 + random.nextInt(2);
      Entry next = next(entries.get(entries.size() - 1), revision, random);
      history = history.append(revision, next.sub, next.tombstone);
      entries.add(next);
      check(entries, history, revision);
      check(entries, encodedAndDecoded(history), revision);
    }
  }

  private static KeyHistory encodedAndDecoded(KeyHistory history) {
    IndexEncoder out = new IndexEncoder(0);
    out.history(history, history.size());
    return new IndexDecoder(out.bytes(), 0, out.length()).history();
  }

  private static Entry next(Entry last, long main, Random random) {
    int sub = random.nextInt(3);
    if (last.tombstone) {
      return new Entry(main, sub, false, main, 1);
    }
    boolean tombstone = random.nextInt(4) == 0;
    return new Entry(main, sub, tombstone, last.create, last.version + 1);
  }

  private static void check(List<Entry> entries, KeyHistory history, long revision) {
    assertEquals(entries.size(), history.size());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      assertEquals(entry.main, history.main(i));
      assertEquals(entry.sub, history.sub(i));
      assertEquals(entry.tombstone, history.isTombstone(i));
      if (!entry.tombstone) {
        assertEquals(entry.create, history.createRevision(i));
        assertEquals(entry.version, history.version(i));
      }
    }
    for (long at = 0; at <= revision + 1; at++) {
      int found = -1;
      for (int i = 0; i < entries.size(); i++) {
        found = entries.get(i).main <= at ? i : found;
      }
      assertEquals(found, history.find(at));
    }
  }
}
