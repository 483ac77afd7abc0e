package dev.balsa.mvcc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares {@link LeaseRows} with a map of arrays. */
class LeaseRowsTest {

  static List<Long> seeds() {
    return new SplittableRandom(Long.getLong("balsa.seed", 71))
        .longs(Integer.getInteger("balsa.seeds", 40))
        .boxed()
        .toList();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void behavesLikeAMap(long seed) {
    Random random = new Random(seed);
    int numbers = 1 + random.nextInt(4);
    LeaseRows rows = new LeaseRows(numbers);
    TreeMap<Long, long[]> naive = new TreeMap<>();
    // A few ids recur often; many ids make parts grow; servers grant consecutive ids.
    int ids = 1 << random.nextInt(16);
    long first = random.nextLong();
    boolean neighbours = random.nextBoolean();
    int steps = 4 * ids + 100;
    int removals = 1 + random.nextInt(9);
    for (int step = 0; step < steps; step++) {
      long number = random.nextInt(ids);
      long id = neighbours ? first + number : new SplittableRandom(first ^ number).nextLong();
      if (id == 0) {
        continue;
      }
      if (random.nextInt(10) < removals) {
        assertEquals(naive.remove(id) != null, rows.remove(id));
        assertFalse(rows.find(id));
      } else {
        rows.add(id);
        long[] row = naive.computeIfAbsent(id, any -> new long[numbers]);
        for (int column = 0; column < numbers; column++) {
          assertEquals(row[column], rows.get(column));
          row[column] = random.nextLong();
          rows.set(column, row[column]);
        }
      }
      assertEquals(naive.size(), rows.size());
    }
    assertSame(naive, rows, numbers);
    while (naive.size() > ids / 100) { // parts shrink
      assertTrue(rows.remove(naive.pollFirstEntry().getKey()));
    }
    assertSame(naive, rows, numbers);
    rows.clear();
    assertSame(new TreeMap<>(), rows, numbers);
    assertTrue(naive.keySet().stream().noneMatch(rows::find));
  }

  private static void assertSame(Map<Long, long[]> naive, LeaseRows rows, int numbers) {
    naive.forEach(
        (id, row) -> {
          assertTrue(rows.find(id));
          for (int column = 0; column < numbers; column++) {
            assertEquals(row[column], rows.get(column));
          }
        });
    long[] ids = rows.ids();
    List<long[]> columns = new ArrayList<>();
    for (int column = 0; column < numbers; column++) {
      columns.add(rows.numbers(column));
    }
    for (int i = 0; i < ids.length; i++) {
      int at = i;
      assertArrayEquals(naive.get(ids[i]), columns.stream().mapToLong(all -> all[at]).toArray());
    }
    Arrays.sort(ids);
    assertArrayEquals(naive.keySet().stream().mapToLong(id -> id).sorted().toArray(), ids);
  }

  @Test
  void memoryDependsOnlyOnTheNumberOfLiveLeases() {
    LeaseRows rows = new LeaseRows(1);
    int live = 1_000;
    for (long id = 1; id <= 1_000_000; id++) {
      rows.add(id);
      if (id > live) {
        assertTrue(rows.remove(id - live));
      }
    }
    assertTrue(rows.capacity() < 10L * live, rows.capacity() + " rows");
  }

  @Test
  void hasNoRowForLeaseZero() {
    LeaseRows rows = new LeaseRows(1);
    assertThrows(IllegalArgumentException.class, () -> rows.add(0));
    rows.add(1);
    assertFalse(rows.find(0));
    assertFalse(rows.remove(0));
    assertEquals(1, rows.size());
  }
}
