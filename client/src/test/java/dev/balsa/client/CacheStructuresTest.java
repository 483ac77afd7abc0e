package dev.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares the tree and the hash table of a cache with the JDK's collections. */
class CacheStructuresTest {

  private final long seed = Long.getLong("fuzz.seed", 173);
  private final Random random = new Random(seed);

  @BeforeEach
  void printTheSeed() {
    System.out.println("seed " + seed);
  }

  private static SortedTree.Position<Integer> at(int number) {
    return each -> Integer.compare(number, each);
  }

  private static <E> SortedTree<E> treeOf(List<E> sorted) {
    return SortedTree.<E>empty().withLast(sorted);
  }

  private static CacheEntry<KeyValue> entry(String id) {
    return CacheEntry.of(id.getBytes(UTF_8), new KeyValue(Bytes.of(id), Bytes.EMPTY, 1, 1, 1, 0));
  }

  @Test
  void aTreeThatGrowsAndShrinksAgreesWithASetAndLeavesItsOldVersionsAlone() {
    int numbers = 12_000; // for three levels
    TreeSet<Integer> model = new TreeSet<>();
    SortedTree<Integer> tree = SortedTree.empty();
    for (int percentOfPuts : List.of(90, 50, 2, 70, 0)) {
      SortedTree<Integer> old = tree;
      List<Integer> oldElements = List.copyOf(model);
      for (int i = 0; i < 3 * numbers; i++) {
        int number = percentOfPuts == 0 ? i : random.nextInt(numbers);
        assertEquals(model.contains(number), tree.find(at(number)) != null);
        boolean puts = random.nextInt(100) < percentOfPuts;
        boolean unused = puts ? model.add(number) : model.remove(number);
        tree = tree.with(at(number), puts ? Integer.valueOf(number) : null);
        assertEquals(model.size(), tree.size());
        if (i % 500 == 0 && !model.isEmpty()) {
          int end = number + random.nextInt(300);
          assertEquals(
              List.copyOf(model.subSet(number, end)),
              tree.slice(tree.countBefore(at(number)), tree.countBefore(at(end))));
          assertEquals(model.first(), tree.first());
          assertEquals(model.last(), tree.get(tree.size() - 1));
        }
      }
      assertEquals(List.copyOf(model), tree.slice(0, tree.size()));
      assertEquals(oldElements, old.slice(0, old.size()));
      List<Integer> all = List.copyOf(model);
      int first = random.nextInt(all.size() + 1);
      tree = treeOf(all.subList(0, first)).withLast(all.subList(first, all.size()));
    }
  }

  @Test
  void anElementThatIsReplacedByItsIndexIsGoneFromEveryLevel() {
    List<Integer> numbers = IntStream.range(0, 5_000).boxed().toList();
    SortedTree<Number> tree = treeOf(List.<Number>copyOf(numbers));
    for (int each : numbers) {
      assertEquals(each, tree.get(each));
      tree = tree.withAt(each, (long) each);
    }
    for (long each : numbers) {
      assertEquals(each, tree.find(other -> Long.compare(each, other.longValue())));
    }
  }

  /** "Aa" and "BB" have the same hash code. */
  private static String colliding(int number) {
    return Integer.toBinaryString(1_024 + number).replace("0", "Aa").replace("1", "BB");
  }

  @Test
  void aTableFindsWhatItHasAndAdmitsWhatItHasLeftOut() {
    for (int collisions : List.of(0, 20, 700)) {
      SortedTree<CacheEntry<KeyValue>> tree = SortedTree.empty();
      Map<String, CacheEntry<KeyValue>> model = new HashMap<>();
      for (int i = 0; i < 600; i++) {
        CacheEntry<KeyValue> first = entry("id" + i);
        model.put("id" + i, first);
        tree = tree.with(CacheEntry.at(first.id), first);
      }
      EntryTable<CacheEntry<KeyValue>> table = new EntryTable<>(tree);
      for (int i = 0; i < 20_000; i++) {
        int number = random.nextInt(1_500);
        String id =
            number < collisions ? colliding(number) : (number % 7 == 0 ? "é" : "id") + number;
        CacheEntry<KeyValue> next = entry(id);
        CacheEntry<KeyValue> found = table.find(Bytes.of(id));
        if (found != null || table.isComplete()) {
          assertSame(model.get(id), found);
        }
        assertSame(id.startsWith("é") ? null : found, table.findPlain(id));
        if (random.nextBoolean()) {
          model.put(id, next);
          table.put(next);
        } else {
          model.remove(id);
          table.remove(next);
          assertNull(table.find(Bytes.of(id)));
        }
      }
      assertEquals(collisions < 256, table.isComplete());
    }
  }

  @Test
  void textIsNotTakenForTheBytesOfAnotherId() {
    // Latin-1 writes a question mark for each of these letters, and the hash codes are equal.
    String alias = new String(new char[] {4707, 262, 272, 266, 284});
    assertEquals("?????".hashCode(), alias.hashCode());
    assertNull(new EntryTable<>(treeOf(List.of(entry("?????")))).findPlain(alias));
    assertNull(new EntryTable<>(treeOf(List.of(entry("é")))).findPlain("Ã©"));
  }
}
