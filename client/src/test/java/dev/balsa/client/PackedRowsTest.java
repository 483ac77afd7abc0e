package dev.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares the packed nodes of an index with lists of rows. */
class PackedRowsTest {

  private final long seed = Long.getLong("fuzz.seed", 173);
  private final Random random = new Random(seed);

  @BeforeEach
  void printTheSeed() {
    System.out.println("seed " + seed);
  }

  private static void assertPacks(long... numbers) {
    PackedLongs packed = PackedLongs.of(numbers);
    IntStream.range(0, numbers.length).forEach(i -> assertEquals(numbers[i], packed.get(i)));
  }

  @Test
  void numbersOfEverySpreadComeBackUnchanged() {
    assertPacks(Long.MAX_VALUE, Long.MIN_VALUE, 0, -1);
    for (int bit = 0; bit < Long.SIZE; bit++) {
      for (long least : List.of(0L, -1L, Long.MIN_VALUE, random.nextLong())) {
        assertPacks(least);
        assertPacks(least + (1L << bit), least, least + (1L << bit));
        assertPacks(least + (1L << bit) - 1, least, least + (1L << bit) - 1);
      }
    }
  }

  private IndexRow<KeyValue> row(Object key, Object field) {
    String id = "id" + random.nextInt();
    KeyValue stored = new KeyValue(Bytes.of(id), Bytes.EMPTY, 1, 1, 1, 0);
    return IndexRow.of(CacheEntry.of(id.getBytes(UTF_8), stored), key, field);
  }

  @Test
  void aLeafKeepsEachRowWhileItsColumnsChangeTheirForm() {
    List<Supplier<IndexRow<KeyValue>>> kinds =
        List.of(
            () -> row("key", null),
            () -> row(null, 0L),
            () -> row("key", random.nextLong() >> random.nextInt(Long.SIZE)),
            () -> row(new ArrayList<>(), "text" + random.nextInt(3)));
    List<IndexRow<KeyValue>> model = new ArrayList<>();
    Items<IndexRow<KeyValue>> leaf = PackedRows.none();
    for (int step = 0; step < 5_000; step++) {
      int from = random.nextInt(model.size() + 1);
      int to = random.nextInt(from, model.size() + 1);
      if (random.nextInt(5) == 0) {
        model = new ArrayList<>(model.subList(from, to));
        leaf = leaf.range(from, to);
      } else {
        List<IndexRow<KeyValue>> added =
            Stream.generate(kinds.get(random.nextInt(kinds.size())))
                .limit(random.nextInt(8))
                .toList();
        model.subList(from, to).clear();
        model.addAll(from, added);
        leaf = leaf.splice(from, to - from, added);
      }
      assertEquals(model.size(), leaf.size());
      for (int i = 0; i < model.size(); i++) {
        assertSame(model.get(i).entry(), leaf.get(i).entry());
        assertSame(model.get(i).keys, leaf.get(i).keys);
        assertEquals(model.get(i).field(), leaf.get(i).field());
      }
    }
  }
}
